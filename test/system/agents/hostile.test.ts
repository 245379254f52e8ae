import assert from 'node:assert/strict'
import { runCode } from '../../helpers/child.ts'

describe('zproxy, zgossip, zmonitor and zactor with hostile arguments', () => {
  it('throw typed errors, whatever they are given', async () => {
    const { stdout, stderr, code } = await runCode(`import '$test/system/agents/attack-agents.ts'`, {})
    assert.match(stdout, /\nsurvived/, `${stdout.slice(-800)} ${stderr}`)
    assert.equal(code, 0, stderr)
  })
})
