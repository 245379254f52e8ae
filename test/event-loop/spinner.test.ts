import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { setImmediate as turn } from 'node:timers/promises'
import { Spinner } from '../../src/event-loop/spinner.ts'

const LIMIT = 100

describe('Spinner', () => {
  /**
   * A fake clock in microseconds. Only yielding and the tests advance it, so that machine load has no effect.
   */
  let now = 0
  let arrivesAt = Number.POSITIVE_INFINITY
  let yields = 0
  let yieldTime = 7
  let isLoopIdle = true
  let spinner: Spinner

  beforeEach(() => {
    ;[now, arrivesAt, yields, yieldTime, isLoopIdle] = [0, Number.POSITIVE_INFINITY, 0, 7, true]
    mock.method(process, 'uptime', () => now / 1e6)
    spinner = new Spinner(LIMIT, { poll, yieldCore })
  })
  afterEach(() => mock.restoreAll())

  function poll(): boolean {
    if (now < arrivesAt) return true
    arrivesAt = Number.POSITIVE_INFINITY
    spinner.onMessage()
    return false
  }

  function yieldCore(): boolean {
    if (!isLoopIdle) return false
    yields++
    now += yieldTime
    return true
  }

  /**
   * Waits for a message that arrives after `duration` microseconds. Returns how long the spinner has spun.
   */
  async function wait(duration: number): Promise<number> {
    const start = now
    arrivesAt = now + duration
    spinner.begin()
    await turn()
    const spun = now - start
    if (arrivesAt === Number.POSITIVE_INFINITY) return spun
    now = Math.max(now, arrivesAt)
    poll()
    return spun
  }

  async function waits(count: number, duration: number): Promise<number[]> {
    const times: number[] = []
    while (times.length < count) times.push(await wait(duration))
    return times
  }

  it('spins until a message arrives or the time limit is reached', async () => {
    assert.deepEqual([await wait(21), await wait(5000), await wait(0)], [21, 105, 0])
  })

  it('does not spin synchronously in begin()', () => {
    spinner.begin()
    assert.equal(yields, 0)
    spinner.onMessage()
  })

  it('pauses after three slow messages, each time for twice as many, up to 8,192', async () => {
    const spun = (await waits(25_000, 1000)).flatMap((time, index) => (time > 0 ? [index] : []))
    assert.deepEqual(spun.slice(0, 4), [0, 1, 2, 34])
    const pauses = spun.map((each, index) => each - (spun[index - 1] ?? 0)).filter((gap) => gap > 1)
    assert.deepEqual(pauses, [32, 64, 128, 256, 512, 1024, 2048, 4096, 8192, 8192])
  })

  it('pauses longer after it has lost a time slice', async () => {
    yieldTime = 3000
    const spun = (await waits(1000, 21)).flatMap((time, index) => (time > 0 ? [index] : []))
    assert.deepEqual(spun, [0, 960])
  })

  it('keeps spinning after one slow yield that follows many quick messages', async () => {
    await waits(150, 21)
    yieldTime = 3000
    await wait(21)
    yieldTime = 7
    assert.equal(await wait(21), 21)
  })

  it('spins again after a pause, and has short pauses again once spinning has paid', async () => {
    await waits(98, 1000)
    assert.deepEqual(await waits(4, 21), [0, 0, 21, 21])
    await waits(400, 21)
    const slow = await waits(200, 1000)
    const pauseStart = slow.indexOf(0)
    assert.equal(slow.slice(pauseStart).findIndex(Boolean), 31)
  })

  it('pauses if messages keep arriving before it spins', async () => {
    await waits(90, 0)
    assert.equal(await wait(21), 0)
  })

  it('pauses if every second message is slow', async () => {
    let spun = 0
    for (let count = 0; count < 100; count++) spun += (await wait(21)) + (await wait(500))
    assert.ok(spun < now / 10, `${spun} of ${now} µs`)
  })

  it('stays paused however often begin() is called', async () => {
    await waits(4, 1000)
    const before = yields
    for (let count = 0; count < 100; count++) spinner.begin()
    await turn()
    assert.equal(yields, before)
  })

  it('pauses after three slow yields, even if they are within the time limit', async () => {
    spinner = new Spinner(10_000, { poll, yieldCore })
    yieldTime = 3000
    assert.deepEqual(await waits(5, 21), [3000, 3000, 3000, 0, 0])
  })

  it('yields to pending event loop work, and then continues', async () => {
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
      flooded.onMessage()
      if (++messages < 3) flooded.begin()
      return messages < 3
    }
    const flooded: Spinner = new Spinner(LIMIT, { poll: next, yieldCore })
    flooded.begin()
    for (const expected of [1, 2, 3, 3]) assert.equal(await turn().then(() => messages), expected)
  })
})
