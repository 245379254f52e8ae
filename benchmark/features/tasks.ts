// Jobs of a Dispatcher, with two workers in the same process.

import assert from 'node:assert/strict'
import type { Dispatcher, RunOptions } from 'czmq'
import { ANY_PORT, type Job, load, range } from './job.ts'

const CALLERS = 100

function negate(number: number): number {
  if (number < 0) throw Object.assign(new RangeError('it is negative'), { number })
  return 0 - number
}

/** Returns a job that measures `submit`, which must resolve to the number of its finished tasks. */
function dispatch(
  large: number,
  submit: (dispatcher: Dispatcher<number, number>, items: number[]) => Promise<number>,
): Job {
  return {
    sizes: [CALLERS, large],
    async run({ root, size, measure }) {
      const { Dispatcher, TaskWorker } = await load(root, 'dist/index.js')
      using dispatcher = new Dispatcher<number, number>()
      const address = await dispatcher.bind(ANY_PORT)
      const stop = new AbortController()
      const serving = range(2).map(() => {
        const worker = new TaskWorker<number, number>()
        worker.connect(address)
        return worker.serve(negate, { signal: stop.signal })
      })
      await dispatcher.run(0)

      await measure(async () => assert.equal(await submit(dispatcher, range(size)), size))
      stop.abort()
      await Promise.all(serving)
    },
  }
}

function callConcurrently(large: number, options: RunOptions): Job {
  return dispatch(large, async (dispatcher, items) => {
    const queue = items.values()
    let count = 0
    const call = async () => {
      for (const item of queue) if ((await dispatcher.run(item, options)) === negate(item)) count++
    }
    await Promise.all(range(CALLERS).map(call))
    return count
  })
}

export const TASK_JOBS: Record<string, Job> = {
  "a Dispatcher's `map`, tasks": dispatch(
    200_000,
    async (dispatcher, items) => (await Array.fromAsync(dispatcher.map(items))).length,
  ),
  'a `map` in which every tenth task fails, tasks': dispatch(10_000, async (dispatcher, items) => {
    const inputs = items.map((item) => (item % 10 === 1 ? -item : item))
    return (await Array.fromAsync(dispatcher.map(inputs).settled())).length
  }),
  '`run` from 100 callers, tasks': callConcurrently(30_000, {}),
  '`run` with `timeout` from 100 callers, tasks': callConcurrently(3000, { timeout: 60_000 }),
}
