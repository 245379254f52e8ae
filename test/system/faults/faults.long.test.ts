import { faults } from './all.ts'
import { Impossible } from './fault.ts'
import { endPeers } from './peer.ts'

describe('what is promised holds when', () => {
  afterEach(endPeers)

  for (const { name, run } of faults) {
    it(name, async function () {
      try {
        await run({ long: false })
      } catch (error) {
        if (!(error instanceof Impossible)) throw error
        if (this.test) this.test.title = `${name} (not made: ${error.message})`
        this.skip()
      }
    })
  }
})
