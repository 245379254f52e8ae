import { rejects } from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { itWith } from '../../../../test/helpers/describe-with.ts'
import { assertHidden, listEncodings, listPemTexts } from '../../../../test/helpers/key-texts.ts'
import { Engines } from '../../src/index.ts'
import { JetStreamQueue } from '../../src/jetstream.ts'

describe('a key in place of its path', () => {
  it('is not shown by a queue', async () => {
    const open = (options: object) => JetStreamQueue.open({ name: 'a', servers: '127.0.0.1:1', ...options })
    const seed = `SU${'AB27'.repeat(14)}`
    const creds = `-----BEGIN USER NKEY SEED-----\n${seed}\n------END USER NKEY SEED------\n`
    const texts = [[seed, seed] as const, ...listEncodings(creds, seed)]
    await assertHidden(texts, (text) => open({ creds: text }), /^creds must be the path/)
    await assertHidden(texts, (text) => open({ creds: Buffer.from(text) }), /^creds must be the path/)
    for (const name of ['keyFile', 'certFile', 'caFile'])
      await assertHidden(listPemTexts(), (text) => open({ tls: { [name]: text } }), /File must be the path/)
    await rejects(open({ creds: 'missing.creds' }), { code: 'ENOENT', path: 'missing.creds' })
  })

  itWith('ssh', spawnSync('ssh', ['-V']).status === 0)('is not shown with the output of ssh', async () => {
    const connect = (text: string) =>
      Engines.ssh(['127.0.0.1'], {
        count: 1,
        ssh: { args: ['-F', 'none', '-o', 'ProxyCommand=false', '-i', text] },
      })
    await assertHidden(listPemTexts(), connect, /ssh\.args has a key's content/)
  })
})
