import { equal, ok } from 'node:assert/strict'
import { Engines, python } from '../../src/index.ts'
import { describeBoth } from './tasks.ts'

const MB = 2 ** 20

/** Bytes that this process has more than before, at most. */
class Peak {
  bytes = 0
  readonly #before = process.memoryUsage.rss()
  readonly #timer = setInterval(() => this.look(), 5)

  look(): void {
    this.bytes = Math.max(this.bytes, process.memoryUsage.rss() - this.#before)
  }

  end(): number {
    clearInterval(this.#timer)
    this.look()
    return Math.round(this.bytes / MB)
  }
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
      // Not the time on the clock, for which other processes count
      const start = process.cpuUsage()
      equal((await engines.run(same, array)).length, array.length)
      const { user, system } = process.cpuUsage(start)
      return user + system
    }
    // The best of several: others slow down memory, too
    const small = Math.min(await send(8), await send(8), await send(8))
    const peak = new Peak()
    await send(48)
    const most = peak.end()
    ok(most < 5 * 48, `${most} MB`)
    const large = Math.min(await send(48), await send(48))
    // 6 times the data; were all of it copied for each piece that arrives, it would take seconds more. Less than one can go to the
    // garbage collector, if the process has much else
    ok(large < 20 * small + 1_000_000, `${large} µs beside ${small} µs`)
  })

  it('do not pile up in the program while results are not read', async () => {
    let taken = 0
    function* arrays(): Generator<Float64Array> {
      for (; taken < 24; taken++) yield new Float64Array((16 * MB) / 8).fill(taken)
    }
    const peak = new Peak()
    let read = 0
    for await (const array of engines.map(same, arrays())) {
      equal(array[5], read++)
      if (read === 5) {
        await Promise.all([...engines].map((engine) => engine.idle()))
        ok(taken <= 12, `${taken} were taken`)
      }
    }
    equal(read, 24)
    const most = peak.end()
    ok(most < 300, `${most} MB`)
  })
})
