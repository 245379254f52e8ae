import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { chmodSync, statSync } from 'node:fs'
import { Certificate } from 'czmq'
import type { FindOptions } from '../../src/index.ts'
import { useMachines } from './machines.ts'

const TCP = 'tcp://127.0.0.1:*'

describe('A host of engines', () => {
  const { nameserver, host, find, folder, command } = useMachines()

  it('refuses to start on a public address without authentication', async () => {
    const certificate = Certificate.generate()
    await rejects(
      host({ address: TCP }),
      /anybody could connect and run code.*--certificate.*--clients.*czmq-remote keygen/,
    )
    await rejects(host({ address: [`ipc://${folder()}/host`, TCP] }), /anybody could connect/)
    await rejects(host({ address: 'ipc://@host' }), /anybody could connect/)
    await rejects(host({ address: TCP, certificate }), /anybody who knows the public key.*--clients/)
    await rejects(host({ address: TCP, certificate, clients: '*' }), /anybody who knows the public key/)
    const open = await host({ address: 'tcp://localhost:*', insecure: true })
    match(String(open.addresses), /^tcp:\/\/(?:127\.0\.0\.1|\[::1\]):\d+$/)
  })

  it('needs authentication on the command line too, with a private secret key', async () => {
    const file = `${folder()}/key`
    await Certificate.generate().save(file)
    chmodSync(`${file}_secret`, 0o444)
    const args = ['--nameserver', (await nameserver()).address, '--address', TCP]
    await rejects(command(...args).ready(), /anybody could connect/)
    await rejects(command(...args, '--certificate', file, '--clients', folder()).ready(), /--allow-exposed/)
  })

  it('creates an IPC socket that only its user can access', async () => {
    const path = `${folder()}/host`
    await host({ address: `ipc://${path}` })
    equal(statSync(path).mode & 0o077, 0)
  })

  it('shares an engine only within a session, and lets no program end private engines', async () => {
    const { address } = await nameserver()
    const served = await host({ nameserver: address })
    const pids = await Promise.all(
      [{ session: 'a' }, { session: 'a' }, { session: 'b' }, {}, {}].map(async (options) =>
        (await find({ nameserver: address, ...options })).run(() => process.pid),
      ),
    )
    deepEqual(
      pids.map((each) => pids.indexOf(each)),
      [0, 0, 2, 3, 4],
    )
    equal(await served.endSession(''), false)
  })

  it('serves only programs with known keys', async () => {
    const [root, own, ada, eve] = [1, 2, 3, 4].map(() => Certificate.generate()) as [
      Certificate,
      Certificate,
      Certificate,
      Certificate,
    ]
    const names = await nameserver({ address: TCP, certificate: root })
    const address = `${names.address}#${root.publicKey}`
    await host({ address: TCP, nameserver: address, certificate: own, clients: [ada.toPublic()] })
    const engines = await find({ nameserver: address, certificate: ada })
    deepEqual(await engines.map((value: number) => value + 1, [1, 2]).toArray(), [2, 3])

    // Long enough for the reason to be known, even on a busy machine
    const fails = (options: Partial<FindOptions>, reason: RegExp) =>
      rejects(find({ nameserver: address, connectTimeout: 4000, ...options }), reason)
    await Promise.all([
      fails({ certificate: eve }, /\/host\/\d+: it rejected this program.*--clients/),
      fails({}, /\/host\/\d+: it rejected this program/),
      fails({ nameserver: names.address }, /nameserver tcp:.* its key is needed/),
      fails({ nameserver: `${names.address}#${eve.publicKey}` }, /Check the public key after "#"/),
    ])
  })
})
