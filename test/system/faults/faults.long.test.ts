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
