import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { describeOnLinux } from '../../helpers/linux.ts'
import { skipWithout } from '../../helpers/skip.ts'
import { faults } from './all.ts'
import { UnsupportedFault } from './fault.ts'
import { endPeers } from './peer.ts'

describeOnLinux('the guarantees hold when', function () {
  this.timeout(180_000)
  afterEach(endPeers)

  for (const { name, run } of faults) {
    it(name, async function () {
      try {
        await run({ long: false })
      } catch (error) {
        if (!(error instanceof UnsupportedFault)) throw error
        skipWithout(this, `a way to cause the fault (${error.message})`)
      }
    })
  }
})

describeOnLinux('npm test -- faults', function () {
  this.timeout(180_000)

  it('loads the faults without mocha, and prints its table', () => {
    const command = ['scripts/test.mjs', '--no-build', 'faults', '--minutes', '0', '--only', 'no-such-fault']
    const { status, stdout, stderr } = spawnSync(process.execPath, command, { encoding: 'utf8' })
    assert.equal(status, 0, stderr)
    assert.match(stdout, /^\| fault \| promised \|/m)
  })
})
