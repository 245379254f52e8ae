import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '../../helpers/folder.ts'
import { describeOnLinux } from '../../helpers/linux.ts'
import { Random } from '../../helpers/random.ts'
import { trendOf } from './judge.mjs'
import { judgeResult, type Result } from './run.mjs'

/** Returns a seeded source of numbers from -1 to 1. */
function noise(seed: number): () => number {
  const random = new Random(seed)
  return () => 2 * random.fraction() - 1
}

function series(count: number, value: (second: number) => number): { x: number; y: number }[] {
  return Array.from({ length: count }, (_, x) => ({ x, y: value(x) }))
}

describe('the trend analysis of soak runs', () => {
  it('detects slow growth despite strong noise, and estimates the slope', () => {
    const random = noise(1)
    const trend = trendOf(
      series(60, (second) => 1e6 + 100 * second + 500 * random()),
      20,
    )
    assert.equal(trend.verdict, 'grows')
    assert.ok(trend.lower < 100 && trend.upper > 100, JSON.stringify(trend))
    assert.ok(Math.abs(trend.slope - 100) < 20)
  })

  it('reports constant, noisy and shrinking series as flat', () => {
    const random = noise(2)
    const flat = [
      series(60, () => 7),
      series(60, () => 1e6 + 500 * random()),
      series(60, (second) => 1e6 - 100 * second + 500 * random()),
    ]
    for (const each of flat) assert.equal(trendOf(each, 20).verdict, 'flat')
  })

  it('ignores a single jump and outliers', () => {
    const random = noise(3)
    const outliers = series(60, (second) => (second % 20 === 19 ? 5e6 : 1e6 + 500 * random()))
    assert.equal(trendOf(outliers, 20).verdict, 'flat')
    const jump = series(60, (second) => (second < 50 ? 1e6 : 2e6) + 500 * random())
    assert.notEqual(trendOf(jump, 200).verdict, 'grows')
  })

  it('rarely mistakes a random walk for growth', () => {
    let [level, wrong] = [0, 0]
    for (let seed = 1; seed <= 50; seed++) {
      const random = noise(seed * 7919)
      level = 0
      const walk = series(60, () => {
        level = level * 0.9 + 1000 * random()
        return level
      })
      if (trendOf(walk, 5).verdict === 'grows') wrong++
    }
    assert.ok(wrong <= 2, `${wrong} of 50`)
  })

  it('reports too few samples as unclear', () => {
    assert.equal(
      trendOf(
        series(5, (second) => 1e6 * second),
        20,
      ).verdict,
      'unclear',
    )
  })

  it('handles thousands of samples', () => {
    const random = noise(4)
    const points = series(10_000, (second) => 1e6 + second + 500 * random())
    assert.equal(trendOf(points, 0.5).verdict, 'grows')
    assert.equal(trendOf(points, 2).verdict, 'flat')
  })
})

describeOnLinux('the memory baseline for worker threads', function () {
  this.timeout(180_000)
  /** Returns a fake run of one minute in which each round leaks `kept` bytes of malloc memory. */
  function run(name: string, kept: number, rounds: number): Result {
    const samples = Array.from({ length: 60 }, (_, index) => {
      const done = ((index + 1) * rounds) / 60
      const rest = { rss: 1e8, heap: 0, external: 0, buffers: 0, descriptors: 9, threads: 9, handles: 0 }
      return { ...rest, seconds: index + 1, rounds: done, native: 1e7 + done * kept }
    })
    return { name, samples, failure: '', trends: {} }
  }

  function verdict(result: Result, baseline?: Result): string | undefined {
    return judgeResult(result, baseline && judgeResult(baseline)).trends.native?.verdict
  }

  it('allows only as much growth per thread as empty workers show', () => {
    const bare = run('bare-workers', 20_000, 1200)
    assert.equal(verdict(run('workers', 20_000, 600), bare), 'flat')
    assert.equal(verdict(run('gossip', 40_000, 300), bare), 'flat')
    assert.equal(verdict(run('workers', 40_000, 600), bare), 'grows')
    assert.equal(verdict(run('agents', 40_000, 600), bare), 'grows')
  })

  it('allows no growth in scenarios without threads', () => {
    const bare = run('bare-workers', 20_000, 1200)
    assert.equal(verdict(run('messages', 20_000, 600), bare), 'grows')
    assert.equal(verdict(run('messages', 0, 600), bare), 'flat')
  })
})

describeOnLinux('a short soak', function () {
  this.timeout(180_000)
  let folder: string
  before(() => {
    folder = temporaryFolder()
  })

  async function soak(only: string, samples: number): Promise<{ code: number; output: string }> {
    const short = ['--minutes', '0.005', '--interval', '30', '--samples', String(samples)]
    const args = ['--only', only, '--out', folder, ...short]
    return new Promise((resolve) => {
      execFile(
        process.execPath,
        ['test/system/soak/main.mjs', ...args, '--jobs', '2'],
        (error, out, errors) => resolve({ code: Number(error?.code ?? 0), output: out + errors }),
      )
    })
  }

  function resultOf(name: string): Result {
    return JSON.parse(readFileSync(join(folder, `${name}.json`), 'utf8')) as Result
  }

  it('detects deliberate leaks of C memory, objects, buffers, handles and descriptors', async () => {
    const planted = {
      'planted-native': 'native',
      'planted-heap': 'heap',
      'planted-buffers': 'buffers',
      'planted-handles': 'handles',
      'planted-descriptors': 'descriptors',
    } as const
    const { code, output } = await soak(Object.keys(planted).join(','), 16)
    assert.equal(code, 1, output)
    for (const [name, column] of Object.entries(planted)) {
      const { failure, trends } = resultOf(name)
      assert.deepEqual([name, failure, trends[column]?.verdict], [name, '', 'grows'], output)
    }
  })

  it('runs scenarios that leak no handles, and plots the samples', async () => {
    const names = ['messages', 'sockets-dropped', 'authenticators', 'workers', 'loops', 'certificates']
    const { output } = await soak(names.join(','), 3)
    for (const name of names) {
      const { failure, samples } = resultOf(name)
      assert.equal(failure, '', output)
      assert.ok(samples.length >= 3 && (samples.at(-1)?.rounds ?? 0) >= 3, output)
      assert.match(
        readFileSync(join(folder, `${name}.svg`), 'utf8'),
        /^<svg .*<polyline points="[\d., ]+".*<\/svg>\s*$/s,
      )
    }
  })

  it('fails for an unknown scenario', async () => {
    const { code, output } = await soak('nothing', 1)
    assert.equal(code, 2)
    assert.match(output, /usage: npm test -- soak/)
  })
})
