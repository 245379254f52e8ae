import { equal, ok } from 'node:assert/strict'
import { collectGarbage } from '../../../../test/helpers/gc.ts'
import { Engines, python } from '../../src/index.ts'
import { describeBoth } from './tasks.ts'

const MB = 2 ** 20

/** Tracks the peak growth of this process's memory. */
class PeakMemory {
  bytes = 0
  readonly #before = process.memoryUsage.rss()
  readonly #timer = setInterval(() => this.sample(), 5)

  sample(): void {
    this.bytes = Math.max(this.bytes, process.memoryUsage.rss() - this.#before)
  }

  end(): number {
    clearInterval(this.#timer)
    this.sample()
    return Math.round(this.bytes / MB)
  }
}

/** Returns the megabytes in reachable arrays. The second collection waits until the first has freed its arrays. */
function measureArrays(): number {
  collectGarbage()
  collectGarbage()
  return Math.round(process.memoryUsage().arrayBuffers / MB)
}

describeBoth('large arrays', (language) => {
  const same =
    language === 'node'
      ? (array: Float64Array) => array
      : python<(array: Float64Array) => Float64Array>('lambda array: array')
  let engines: Engines
  before(async () => {
    engines = await Engines.start({ language, count: 2 })
  })
  after(() => engines.close())

  it('need memory and time in proportion to their size', async () => {
    const send = async (megabytes: number) => {
      const array = new Float64Array((megabytes * MB) / 8).fill(1)
      // Measure CPU time, because wall-clock time depends on other processes
      const start = process.cpuUsage()
      equal((await engines.run(same, array)).length, array.length)
      const { user, system } = process.cpuUsage(start)
      return user + system
    }
    // Take the best of several runs, because other processes also slow down memory access
    const small = Math.min(await send(8), await send(8), await send(8))
    const peak = new PeakMemory()
    await send(48)
    const most = peak.end()
    ok(most < 5 * 48, `${most} MB`)
    const large = Math.min(await send(48), await send(48))
    // With 6 times the data, copying all of it for each chunk would take seconds longer. Garbage collection
    // can take up to a second if the heap is large
    ok(large < 20 * small + 1_000_000, `${large} µs beside ${small} µs`)
  })

  it('do not pile up in the program while results are not read', async () => {
    let taken = 0
    function* arrays(): Generator<Float64Array> {
      for (; taken < 24; taken++) yield new Float64Array((16 * MB) / 8).fill(taken)
    }
    const before = measureArrays()
    let most = 0
    let read = 0
    for await (const array of engines.map(same, arrays())) {
      equal(array[5], read++)
      if (read === 5) {
        await Promise.all([...engines].map((engine) => engine.idle()))
        ok(taken <= 12, `${taken} were taken`)
      }
      if (read === 5 || read === 24) most = Math.max(most, measureArrays() - before)
    }
    equal(read, 24)
    ok(most < 300, `${most} MB`)
  })
})
