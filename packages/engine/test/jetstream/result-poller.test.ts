import { deepEqual } from 'node:assert/strict'
import { createPendingItem } from '../../src/jetstream/pending-item.ts'
import { ResultPoller } from '../../src/jetstream/result-poller.ts'
import { range } from '../items.ts'

/** Polls once for each list of result sizes. Returns the sizes of the groups that were requested at once. */
async function listGroups(...polls: number[][]): Promise<number[]> {
  const groups = new Map<number, number>()
  const sizes = polls.flat()
  let readCount = 0
  const poller = new ResultPoller({
    isPending: () => false,
    getMaxReads: () => 32,
    read(item, expectedBytes) {
      if (expectedBytes !== undefined) groups.set(readCount, (groups.get(readCount) ?? 0) + 1)
      item.step = item.step.then(() => poller.recordResult(sizes[readCount++] ?? 0))
    },
  })
  for (const poll of polls)
    await poller.poll(
      poll.map((_, index) => createPendingItem('a', index, null)),
      2,
    )
  return [...groups.values()]
}

describe('ResultPoller', () => {
  const small = (count: number) => range(count).map(() => 50)

  it('needs one round trip for 32 results once results have proved small', async () => {
    deepEqual(await listGroups(small(40), small(70)), [32, 32, 6])
  })

  it('expects no size after a large result', async () => {
    deepEqual(await listGroups([...small(39), 200_000], small(40)), [])
  })
})
