import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Context, Daemon, JournalStore, Nameserver, type Rule } from '@czmq/remote'
import { Certificate } from 'czmq'

const [one, two, stock] = [Certificate.generate(), Certificate.generate(), Certificate.generate()]
const folder = await mkdtemp(join(tmpdir(), 'names-'))
const nameserver = [`ipc://${folder}/1#${one.publicKey}`, `ipc://${folder}/2#${two.publicKey}`]
const rules: Rule<'register' | 'lookup'>[] = [
  { allow: 'register', keys: [stock.publicKey], names: ['/com/stock/*', 'com.stock'] },
  { allow: 'lookup' },
]
const start = async (number: number, certificate: Certificate): Promise<Nameserver> =>
  Nameserver.start({
    address: `ipc://${folder}/${number}`,
    certificate,
    peers: nameserver.filter((each) => !each.endsWith(certificate.publicKey)),
    store: await JournalStore.open(`${folder}/${number}.journal`),
    rules,
  })
const [first, second] = await Promise.all([start(1, one), start(2, two)])

const daemon = await Daemon.start({
  address: `ipc://${folder}/stock`,
  service: '/com/stock/1',
  certificate: stock,
  nameserver,
})
daemon.provide('com.stock', { price: () => 42 })
// Resolves when both nameservers have the name
await daemon.registered
const com = new Context({ nameserver })
for await (const { type, record } of com.watch({ prefix: '/com/stock' })) {
  console.log(type, record.service)
  break
}

await first.close()
console.log(await (await com.locate<{ price(): number }>('com.stock')).price())
for (const each of [com, daemon, second]) await each.close()
await rm(folder, { recursive: true })
