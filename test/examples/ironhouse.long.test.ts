import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import { temporaryFolder } from '../helpers/folder.ts'
import { runExample } from './pipeline-process.ts'

describe('the ironhouse example', () => {
  it('accepts a client until its certificate is revoked', async () => {
    const { code, stdout, stderr } = await runExample('ironhouse/main.ts')
    assert.deepEqual({ code, stderr }, { code: 0, stderr: '' })
    const lines = stdout.trim().split('\n')
    const said = lines.filter((each) => !each.startsWith('service:'))
    assert.deepEqual(said, [
      'Ada: hello, Ada',
      'Bob: hello, Bob',
      'Mallory: rejected (400)',
      "Bob's certificate was revoked",
      'Bob: rejected (400)',
      'Ada: hello, Ada',
    ])
    assert.deepEqual(
      lines.filter((each) => each.startsWith('service:')),
      ['service: rejected a client from 127.0.0.1', 'service: rejected a client from 127.0.0.1'],
    )
  })

  it('removes its temporary key directory', async () => {
    // Other runs of the example may use the shared temporary directory at the same time
    const folder = temporaryFolder()
    const { code } = await runExample('ironhouse/main.ts', [], { env: { TMPDIR: folder } })
    assert.equal(code, 0)
    const left = readdirSync(folder).filter((each) => each.startsWith('ironhouse-'))
    assert.deepEqual(left, [])
  })
})
