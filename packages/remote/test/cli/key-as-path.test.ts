import { equal, match, ok, throws } from 'node:assert/strict'
import { PassThrough, Readable } from 'node:stream'
import { Certificate } from 'czmq'
import { assertHidden, listCurveTexts, listPemTexts } from '../../../../test/helpers/key-texts.ts'
import { execute } from '../../src/cli/execute.ts'
import { Context, Daemon } from '../../src/index.ts'

/** Runs `czmq-remote config`, and resolves to all that it prints. */
async function printConfig(env: Record<string, string>, ...args: string[]): Promise<string> {
  const output = new PassThrough()
  const { signal } = new AbortController()
  await execute(['config', ...args], {
    stdin: Readable.from([]),
    stdout: output,
    stderr: output,
    env,
    signal,
  })
  return String(output.read())
}

describe('a key in place of its path', () => {
  const keys = [...listCurveTexts(), ...listPemTexts()]

  it('is not shown by a daemon', async () => {
    const options = { address: 'tcp://127.0.0.1:*', certificate: Certificate.generate() }
    for (const name of ['certificate', 'clients'])
      await assertHidden(keys, (text) => Daemon.start({ ...options, [name]: text }), /looks like a key/)
  })

  it('is not shown in the error for an address', async () => {
    const invalidKeys = keys.filter(([text]) => text.length !== 40)
    await assertHidden(invalidKeys, (text) => new Context({ nameserver: `tcp://127.0.0.1:1#${text}` }), /Z85/)
  })

  it('is not shown by the config command', async () => {
    for (const name of ['CERTIFICATE', 'CLIENTS', 'CONFIG'])
      for (const [text, secret] of [...keys, ['{ "token": "sesame" }', 'sesame']]) {
        const output = await printConfig({ [`CZMQ_REMOTE_${name}`]: text })
        match(output, /\(set\)|not shown/)
        ok(!output.includes(secret), output)
      }
    const { certificate } = JSON.parse(await printConfig({ CZMQ_REMOTE_CERTIFICATE: 'keys/missing' }))
    equal(certificate.value, 'keys/missing')
  })

  it("is not shown by the config command in a nameserver's address", async () => {
    const print = (key: string) => printConfig({}, '--nameserver', `tcp://127.0.0.1:1#${key}`)
    for (const [text, secret] of keys.filter(([each]) => each.trim().length > 40))
      ok(!(await print(text)).includes(secret))
    const { publicKey } = Certificate.generate()
    ok((await print(publicKey)).includes(publicKey))
  })

  it('is told from a missing path of about the same length', async () => {
    for (const path of ['config/production-nameserver-eu1.json', 'C:/Users/ada/My Projects/shop/server']) {
      throws(() => new Context({ nameserver: `tcp://127.0.0.1:1#${path}` }), /no certificate file/)
      for (const name of ['CERTIFICATE', 'CONFIG'])
        ok((await printConfig({ [`CZMQ_REMOTE_${name}`]: path })).includes(path))
    }
  })
})
