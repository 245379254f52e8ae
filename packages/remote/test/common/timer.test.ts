import assert from 'node:assert/strict'
import { setLongTimeout } from '../../src/common/timer.ts'
import { MemoryStore } from '../../src/index.ts'
import { record } from '../helpers/records.ts'

const DAY_MS = 24 * 3_600_000

describe('a long timeout', () => {
  const real = globalThis.setTimeout
  /** The delays of the timers that have fired, in milliseconds. */
  let waited: number[]
  let fire: () => void

  /** Replaces `setTimeout` with timers that the test fires, and that enforce Node's maximum delay. */
  beforeEach(() => {
    waited = []
    fire = () => undefined
    const fake = (action: () => void, delay: number): object => {
      assert(delay <= 2 ** 31 - 1, `Node fires at once after ${delay} ms`)
      const timer = { refresh: () => timer, unref: () => timer }
      fire = () => {
        waited.push(delay)
        action()
      }
      return timer
    }
    globalThis.setTimeout = fake as never
  })
  afterEach(() => {
    globalThis.setTimeout = real
  })

  it('is split into several timers, and never fires if the delay is Infinity', () => {
    for (const time of [0, 5, 2 ** 31 - 1, 2 ** 31, 100 * DAY_MS]) {
      let done = false
      waited = []
      setLongTimeout(time, () => {
        done = true
      })
      while (!done) fire()
      assert.equal(Math.round(waited.reduce((sum, each) => sum + each)), time)
    }
    setLongTimeout(Number.POSITIVE_INFINITY, () => assert.fail('it has ended'))
    for (let step = 0; step < 100; step++) fire()
  })

  it('of 100 days on a record does not make MemoryStore busy-loop', async () => {
    const store = new MemoryStore()
    await store.put(record('a', { expires: Date.now() + 100 * DAY_MS }))
    fire()
    assert.deepEqual(waited, [2 ** 31 - 1])
    assert.equal(store.get('a')?.service, 'a')
    await store.close()
  })
})
