import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'
import { describeNetwork, useNetwork } from './network.ts'

describeNetwork('zbeacon with hostile arguments', () => {
  useNetwork()

  it('throws typed errors, whatever it is given', async () => {
    const { stdout, stderr, code } = await runCode(`import '$test/zbeacon/attack-zbeacon.ts'`)
    assert.match(stdout, /\nsurvived/, `${stdout.slice(-500)} ${stderr}`)
    assert.equal(code, 0, stderr)
  })
})
