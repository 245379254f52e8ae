import { deepEqual } from 'node:assert/strict'
import { Engines } from '../../src/index.ts'
import { collect, range } from '../items.ts'
import { describeNats } from '../jetstream/nats.ts'

/** Item 1 kills its engine. The others finish only after a pause, in which item 1 could start beside them. */
async function work(value: number): Promise<number> {
  await new Promise((resolve) => setTimeout(resolve, value === 1 ? 50 : 200))
  if (value === 1) process.kill(process.pid, 'SIGKILL')
  return value
}

const EXPECTED = ['fulfilled', 'rejected', 'fulfilled', 'fulfilled', 'fulfilled', 'fulfilled']
const toStatuses = (outcomes: { status: string }[]) => outcomes.map(({ status }) => status)
const start = () => Engines.start({ count: 1, concurrency: 4, output: 'ignore' })

for (const retries of [1, 3]) {
  describe(`with concurrency and retries: ${retries}, a task that kills its engine`, () => {
    it('fails alone in a map', async () => {
      await using engines = await start()
      deepEqual(toStatuses(await collect(engines.map(work, range(6), { retries }).settled())), EXPECTED)
    })

    it('fails alone among single tasks', async () => {
      await using engines = await start()
      const runs = range(6).map((value) => engines.with({ retries }).run(work, value))
      deepEqual(toStatuses(await Promise.allSettled(runs)), EXPECTED)
    })
  })

  describeNats(`with concurrency and retries: ${retries}, a queued task that kills its engine`, (nats) => {
    it('fails alone', async () => {
      await using engines = await start()
      await using queue = await nats().open()
      void queue.serve(engines)
      const options = { id: 'a', retries }
      deepEqual(toStatuses(await collect(queue.map(work, range(6), options).settled())), EXPECTED)
    })
  })
}

describeNats('a queued task that kills its engine among short tasks', (nats) => {
  it('fails alone without retries, although the others were sent in advance', async () => {
    await using engines = await Engines.start({ count: 1, output: 'ignore' })
    await using queue = await nats().open()
    void queue.serve(engines)
    const short = (item: number) => (item % 300 === 299 ? process.kill(process.pid, 'SIGKILL') : item)
    const outcomes = await collect(queue.map(short, range(700), { id: 'a', retries: 0 }).settled())
    deepEqual(
      outcomes.filter(({ status }) => status === 'rejected').map(({ index }) => index),
      [299, 599],
    )
  })
})
