import { deepEqual, ok } from 'node:assert/strict'
import { until } from '../../../../test/helpers/until.ts'
import { describeEngines } from '../started.ts'

describeEngines(
  'a map with concurrency and maxMemory',
  { count: 1, concurrency: 2, maxMemory: 4e9 },
  (engines) => {
    it('runs several items at once', async () => {
      const meet = (item: number) =>
        new Promise((resolve) => {
          process.emit('message', item, undefined)
          if (item === 0) process.once('message', resolve)
          else resolve(item)
        })
      deepEqual(await engines().map(meet, [0, 1]).toArray(), [1, 1])
    })

    it('takes fewer than 64 items in advance if they are large', async () => {
      let taken = 0
      function* items() {
        for (; ; taken++) yield Buffer.alloc(4_000_000)
      }
      for await (const _ of engines().map(({ length }: Buffer) => length, items())) {
        await until(() => engines().at(0)?.busy === false)
        ok(taken <= 17, `${taken} items were taken`)
        break
      }
    })
  },
)
