import assert from 'node:assert/strict'
import { chmodSync, statSync } from 'node:fs'
import { Certificate, CertificateStore } from 'czmq'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { invoke, Nameserver, TokenAuthenticator } from '../../src/index.ts'
import { PyroClient } from '../../src/pyro.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { RunningCommand } from './running-command.ts'

const ANY_PORT = 'tcp://127.0.0.1:*'
const key = 'a key of some length'

describe('the access flags of czmq-remote', () => {
  const { also, context, daemon } = useFixtures()
  const folder = freshFolder()

  /** Starts a command, and resolves to its first output or error. */
  async function start(...args: string[]): Promise<string> {
    const command = new RunningCommand(args, {})
    also({ close: () => command.stop() })
    await until(() => command.out + command.err !== '')
    return command.out || command.err
  }
  const serve = async (...args: string[]): Promise<string> => {
    const text = await start(...args)
    return / at (\S*[^\s,:])/.exec(text)?.[1] ?? assert.fail(text)
  }

  it("set a service's authenticator and rules, and then require tokens", async () => {
    const people = new TokenAuthenticator({ verify: (name) => ({ name, roles: [] }) })
    const { token } = await people.authenticate('ada', '')
    const authenticator = await daemon()
    authenticator.provide(people)
    const rules = JSON.stringify([{ allow: 'call', names: ['*.who'] }])
    const address = await serve('echo', '--authenticator', authenticator.address, '--rules', rules)
    const echo = context().connect(address, 'org.czmq.echo')
    await invoke(echo, 'who', [], { token })
    await assert.rejects(invoke(echo, 'who'), /needs a token/)
    await assert.rejects(invoke(echo, 'who', [], { token: 'wrong' }), { name: 'AccessDenied' })
    await assert.rejects(invoke(echo, 'nan', [], { token }), /may not call/)
  })

  it("set a nameserver's clients and rules, and protect its secret key", async () => {
    const [file, clients, ada] = [`${folder()}/names`, `${folder()}/clients`, Certificate.generate()]
    await new CertificateStore(clients).add(ada)
    await start('keygen', file)
    assert.match(await start('keygen', file), /exists already/)
    assert.equal(statSync(`${file}_secret`).mode & 0o777, 0o600)
    chmodSync(`${file}_secret`, 0o444)
    const args = [
      'ns',
      '-a',
      ANY_PORT,
      '--certificate',
      file,
      '--clients',
      clients,
      '--rules',
      '[{"allow":"lookup"}]',
    ]
    assert.match(await start(...args), /--allow-exposed/)
    const address = await serve(...args, '--allow-exposed')
    const nameserver = `${address}#${file}`
    await assert.rejects(context({ nameserver }).list(), /rejected this client's key/)
    await assert.rejects(
      context({ nameserver, certificate: ada }).nameserver().register(address, [], '/a'),
      /may not register/,
    )
  })

  it('are needed beside a certificate if other machines can connect', async () => {
    const file = `${folder()}/service`
    await start('keygen', file)
    for (const command of ['echo', 'ns']) {
      const args = [command, '-a', 'tcp://0.0.0.0:*', '--certificate', file]
      assert.match(await start(...args), /knows the public key.*\(use --clients or --rules\)$/m)
      await serve(...args, '--clients', '*')
    }
  })

  it('set the key and the names of both gateways', async () => {
    const { address: nameserver } = also(await Nameserver.start({ address: ANY_PORT }))
    const service = await daemon({ nameserver })
    for (const name of ['shop', 'hidden']) service.provide(name, { run: () => 1 })
    await service.registered
    const gateway = (kind: string) =>
      serve(kind, '-n', nameserver, `--${kind}-port=0`, `--${kind}-key=${key}`, `--${kind}-names=shop`)
    const [url, uri] = [await gateway('http'), await gateway('pyro')]
    const list = async (given: string) =>
      (await fetch(`${url}services`, { headers: { 'x-czmq-key': given } })).text()
    assert.match(await list('wrong'), /key is missing or wrong/)
    assert.deepEqual((await list(key)).match(/"shop"|"hidden"/g), ['"shop"'])
    const run = (name: string, data: object) =>
      invoke(
        also(new PyroClient({ handshake: { data }, connectTimeout: 60_000 })).proxy(
          uri.replace('Pyro.NameServer', name),
        ),
        'run',
      )
    await assert.rejects(run('shop', {}), /key is missing or wrong/)
    await assert.rejects(run('hidden', { key }), /no service provides/)
    assert.equal(await run('shop', { key }), 1)
  })

  it('are hidden in the effective settings if they are secret', async () => {
    const env = { CZMQ_REMOTE_HTTP_KEY: key, CZMQ_REMOTE_PYRO_KEY: key, CZMQ_REMOTE_TOKEN: key }
    const { code, out } = await new RunningCommand(['config'], { env }).ended
    assert.deepEqual([code, out.includes(key)], [0, false])
  })
})
