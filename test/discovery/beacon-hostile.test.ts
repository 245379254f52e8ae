import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'

describe('Beacon with hostile arguments', () => {
  it('throws typed errors, whatever it is given', async () => {
    const { stdout, stderr, code } = await runCode(`import '$test/discovery/attack-beacon.ts'`)
    assert.match(stdout, /\nsurvived/, `${stdout.slice(-500)} ${stderr}`)
    assert.equal(code, 0, stderr)
  })
})
