import { deepEqual } from 'node:assert/strict'
import { describeEngines } from '../started.ts'

describeEngines('a map with an ahead of 0', { count: 1 }, (engines) => {
  it('finishes if a coarse clock measures 0 ms for its calls', async () => {
    await engines().each.execute('performance.now = () => 0')
    const results = engines().map((value: number) => 2 * value, [1, 2, 3], { ahead: 0 })
    deepEqual(await results.toArray(), [2, 4, 6])
  })
})
