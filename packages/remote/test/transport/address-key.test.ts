import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Certificate } from 'czmq'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { connectToInstance } from '../../src/http/probe.ts'
import { Context, Daemon, type NameRecord, Nameserver, uriOf } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

const ENDPOINT = 'tcp://127.0.0.1:1'
const KEY = 'rq:rM>}U?@Lns47E1%kR.o@n%FcmmsL/@{H8]yf7'

describe('the key in an address', () => {
  const { daemon: start, context, also } = useFixtures()
  const folder = freshFolder()

  it('can be surrounded by whitespace, or be the path of a certificate or key file', async () => {
    const certificate = Certificate.generate()
    const [path, alone] = [join(folder(), 'names'), join(folder(), 'names.key')]
    await certificate.save(path)
    writeFileSync(alone, `${certificate.publicKey}\n`)
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', certificate, grace: 100 }))
    const daemon = await start({ nameserver: `${names.address}#${path}`, certificate })
    daemon.provide('com.foo.x', { run: () => 1 })
    await daemon.registered
    for (const key of [` ${certificate.publicKey}\r\n`, path, alone]) {
      const com = context({ nameserver: ` ${names.address}#${key}` })
      assert.deepEqual(com.nameservers, [`${names.address}#${certificate.publicKey}`])
      const proxy = com.connect(`${daemon.address}#${key}`, 'com.foo.x')
      assert.equal(uriOf(proxy), `com.foo.x@${daemon.address}#${certificate.publicKey}`)
    }
    assert.equal(await context().proxy<{ run(): 1 }>(`name:com.foo.x@${names.address}#${path}`).run(), 1)
  })

  it('is rejected if invalid, by every API that takes an address, and the error message does not reveal the key', async () => {
    writeFileSync(join(folder(), 'other'), 'not a certificate')
    const cases = [
      [KEY.slice(0, 37), /not 40 characters of Z85: it has 37/],
      [`${KEY.slice(0, 39)}"`, /not 40 characters of Z85: it has invalid characters/],
      ['<key>', /not 40 characters of Z85/],
      ['', /is missing/],
      ['keys/names', /no certificate file 'keys\/names'/],
      [join(folder(), 'other'), /is not a certificate/],
    ] as const
    for (const [key, expected] of cases) {
      const [address, own] = [`${ENDPOINT}#${key}`, 'tcp://127.0.0.1:*']
      const uses = [
        () => new Context({ nameserver: address }),
        () => new Context({ nameserver: `lan#${key}` }),
        () => context().connect(address, 'com.foo.x'),
        () => context().proxy(`name:com.foo.x@${address}`),
        () => Daemon.start({ address: own, nameserver: [address] }),
        () => Nameserver.start({ address: own, peers: [address] }),
      ]
      for (const use of uses)
        await assert.rejects(
          async () => use(),
          ({ name, message }: Error) =>
            name === 'ConfigurationError' && expected.test(message) && !message.includes('Lns47'),
        )
    }
  })

  it("is not confused with a '#' that is part of an inproc name", () => {
    assert.equal(uriOf(context().connect('inproc://a#1', 'com.foo.x')), 'com.foo.x@inproc://a#1')
  })

  it('is not read from a file if the address was received from a peer', async () => {
    const path = join(folder(), 'names')
    await Certificate.generate().save(path)
    const uri = `com.foo.x@inproc://a#${path}`
    assert.notEqual(uriOf(context().proxy(uri)), uri)
    // This kind of context creates the proxies that peers send
    assert.equal(uriOf(context({ reach: 'process' }).proxy(uri)), uri)
    // The gateway connects to nameserver records in this way
    const record = { service: '/x', address: [`inproc://a#${path}`], key: null } as unknown as NameRecord
    assert.equal(uriOf(await connectToInstance(context(), record, 'com.foo.x')), uri)
  })
})
