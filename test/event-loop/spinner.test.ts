import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { setImmediate as turn } from 'node:timers/promises'
import { Spinner } from '../../src/event-loop/spinner.ts'

const LIMIT = 100

describe('a spinner', () => {
  /** In microseconds. Only yielding and the tests advance it, so that a busy machine changes nothing. */
  let now = 0
  let arrivesAt = Number.POSITIVE_INFINITY
  let yields = 0
  let isLoopIdle = true
  let spinner: Spinner

  beforeEach(() => {
    ;[now, arrivesAt, yields, isLoopIdle] = [0, Number.POSITIVE_INFINITY, 0, true]
    mock.method(process, 'uptime', () => now / 1e6)
    spinner = new Spinner(LIMIT, { poll, yieldCore })
  })
  afterEach(() => mock.restoreAll())

  function poll(): boolean {
    if (now < arrivesAt) return true
    arrivesAt = Number.POSITIVE_INFINITY
    spinner.arrived()
    return false
  }

  function yieldCore(): boolean {
    if (!isLoopIdle) return false
    yields++
    now += 7
    return true
  }

  /** Waits for a message that takes so many microseconds. Returns how long the spinner has spun. */
  async function wait(duration: number): Promise<number> {
    const start = now
    arrivesAt = now + duration
    spinner.begin()
    await turn()
    const spun = now - start
    if (arrivesAt === Number.POSITIVE_INFINITY) return spun
    now = arrivesAt
    poll()
    return spun
  }

  async function waits(count: number, duration: number): Promise<number[]> {
    const times: number[] = []
    while (times.length < count) times.push(await wait(duration))
    return times
  }

  it('spins until the message arrives, and at most for its limit', async () => {
    assert.deepEqual([await wait(21), await wait(5000), await wait(0)], [21, 105, 0])
  })

  it("does not spin before the caller's code has run", () => {
    spinner.begin()
    assert.equal(yields, 0)
    spinner.arrived()
  })

  it('stops after four slow messages, and tries again with every 32nd', async () => {
    const spun = (await waits(70, 5000)).flatMap((time, index) => (time > 0 ? [index] : []))
    assert.deepEqual(spun, [0, 1, 2, 3, 32, 64])
  })

  it('resumes after one quick message', async () => {
    await waits(10, 5000)
    assert.deepEqual(await waits(3, 21), [0, 21, 21])
  })

  it('makes way for events of the loop, and then continues', async () => {
    isLoopIdle = false
    spinner.begin()
    await turn()
    assert.equal(yields, 0)
    isLoopIdle = true
    await turn()
    assert.equal(now, 105)
  })

  it('lets the loop iterate between two waits', async () => {
    let messages = 0
    const next = (): boolean => {
      now++
      flooded.arrived()
      if (++messages < 3) flooded.begin()
      return messages < 3
    }
    const flooded: Spinner = new Spinner(LIMIT, { poll: next, yieldCore })
    flooded.begin()
    for (const expected of [1, 2, 3, 3]) assert.equal(await turn().then(() => messages), expected)
  })
})
