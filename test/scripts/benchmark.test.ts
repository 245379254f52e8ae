import assert from 'node:assert/strict'
import { compareJobs, compareRates, type Runner, warmUp } from '../../benchmark/method/compare.ts'
import { createRunner, start } from '../../benchmark/method/programs.ts'
import { formatRatio, formatValue, pick } from '../../benchmark/method/tables.ts'
import { findResults, replaceResults } from '../../benchmark/pages/results.ts'

describe('the method of the benchmarks', () => {
  describe('with a simulated clock', () => {
    let now = 0
    beforeEach(() => Object.defineProperty(performance, 'now', { value: () => now, configurable: true }))
    afterEach(() => Reflect.deleteProperty(performance, 'now'))

    /**
     * Returns a simulated runner. `cost` maps the number of completed operations to the next one's duration
     * in ms.
     */
    function simulate(cost: (done: number) => number): Runner {
      let done = 0
      return {
        run(count) {
          for (const end = done + count; done < end; done++) now += cost(done)
        },
      }
    }

    it('gives a slow contestant the same minimum warm-up, and does not time it', async () => {
      const starter = (cost: number) => () => simulate((done) => (done < 9000 ? 4 * cost : cost))
      const { fast, slow } = await compareRates({ fast: starter(1), slow: starter(10) })
      assert.deepEqual(pick(fast, 'rate'), [1000, 1000, 1000])
      assert.deepEqual(pick(slow, 'rate'), [100, 100, 100])
    })

    for (const [title, costs, minimum] of [
      ['continues the warm-up while the rate rises', [128, 64, 32, 16, 8, 4, 2], 1],
      ['notices a rising rate after early fast turns', [2, 2, 2, 2, 32, 32, 16, 8, 4, 2], 400],
      ['does not shorten the turns after one stall', [1, 1, 1, 1, 1, 1, 50], 1],
    ] as const)
      it(title, async () => {
        let turn = 0
        const run = (count: number) => (now += count * (costs[turn++] ?? 1))
        assert.equal(await warmUp({ run }, { warmUp: minimum, turnMs: 256 }), 256)
      })
  })

  it('discards the first execution of each job, and alternates the order', async () => {
    let position = 0
    const job = () => ({ position: position++ })
    const { first, second } = await compareJobs({ first: job, second: job })
    assert.deepEqual(pick(first, 'position'), [2, 5, 6])
    assert.deepEqual(pick(second, 'position'), [3, 4, 7])
  })

  for (const [code, error] of [
    ['console.log(0)', /printed "0" after 1 op/],
    ['process.exit(3)', /ended early, with 3/],
  ] as const)
    it(`fails if a contestant runs ${code} instead of its work`, async () => {
      const broken = () => createRunner([start({ command: process.execPath, args: ['-e', code] })])
      await assert.rejects(compareRates({ broken }), error)
    })

  it('prints no more digits than the spread allows', () => {
    assert.equal(formatValue([624_303, 620_000, 630_000]), '624,000 ±1%')
    assert.equal(formatValue([624_303, 550_000, 700_000]), '620,000 ±13%')
    assert.equal(formatRatio([57, 104, 61], [10, 20, 10]), '5.7 (5.2–6.1)')
    assert.equal(formatRatio([57], []), '—')
  })

  it('replaces only the named results of a page', () => {
    const page = '<!-- results: a -->\nold\n<!-- end -->\n<!-- results: b -->\nkept\n<!-- end -->'
    assert.deepEqual(
      [...findResults(replaceResults(page, 'a', '$& new')).values()],
      ['\n$& new\n\n', 'kept\n'],
    )
    assert.throws(() => replaceResults(page, 'c', ''), /no marker/)
  })
})
