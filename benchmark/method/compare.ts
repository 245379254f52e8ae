// The method of all benchmarks. "Method" in ../README.md describes it.

import { selectContestants, settings } from './settings.ts'
import { readCpuTime } from './usage.ts'

/** The values that one run has measured, by name. */
export type Sample = Readonly<Record<string, number>>

/** The samples of each contestant, in the order of the runs. */
export type Results = Record<string, Sample[]>

/** A started contestant. */
export interface Runner {
  /** Does `count` operations. Must throw or reject if a result is wrong or missing. */
  run(count: number): unknown
  /** The processes whose CPU time counts. */
  readonly pids?: readonly number[]
  stop?(): unknown
}

/** Starts a contestant for one run. Returns null if the contestant lacks the measured feature. */
export type Starter = () => Promise<Runner | null> | Runner | null

/** The amounts of work in a row. They apply to all its contestants. */
export interface Plan {
  /** The minimum number of warm-up operations. The default is 10,000, so that V8 has optimised the code. */
  readonly warmUp?: number
  /** The minimum duration of the warm-up in milliseconds. The default is 0. */
  readonly warmUpMs?: number
  /** The number of operations in a turn (one call of `run`) is a multiple of `step`. The default is 1. */
  readonly step?: number
  /** The intended duration of a turn in milliseconds. The default is 150. */
  readonly turnMs?: number
}

const DEFAULT_PLAN = { warmUp: 10_000, warmUpMs: 0, step: 1, turnMs: 150 }
const TURNS_PER_RUN = 4
const MIN_WARM_UP_TURNS = 4
/**
 * A rate is steady if the best rate of the last two turns is at most this factor times the best rate of the
 * two turns before them.
 */
const STEADY_FACTOR = 1.05
/** Limits the growth of the count from turn to turn, because a very short turn predicts little. */
const MAX_GROWTH = 10

/** Returns the median, or NaN for an empty list. */
export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b)
  const middle = (sorted.length - 1) / 2
  return ((sorted[Math.floor(middle)] ?? Number.NaN) + (sorted[Math.ceil(middle)] ?? Number.NaN)) / 2
}

/** Returns the milliseconds that `work` takes. */
export async function measureTime(work: () => unknown): Promise<number> {
  const start = performance.now()
  await work()
  return performance.now() - start
}

/** Reverses the order in every second round, so that no contestant always follows the same one. */
function alternate<Item>(items: Item[], round: number): Item[] {
  return round % 2 === 0 ? items : items.toReversed()
}

function isSteady(rates: number[]): boolean {
  if (rates.length < MIN_WARM_UP_TURNS) return false
  return Math.max(...rates.slice(-2)) <= STEADY_FACTOR * Math.max(...rates.slice(-MIN_WARM_UP_TURNS, -2))
}

/**
 * Runs a contestant until it has had the plan's minimal warm-up, and its rate is steady. Returns the number of
 * operations for each measured turn.
 */
export async function warmUp(runner: Runner, plan: Plan = {}): Promise<number> {
  const { warmUp: minimum, warmUpMs, step, turnMs } = { ...DEFAULT_PLAN, ...plan }
  if (settings.smoke) return step
  const roundToSteps = (count: number) => step * Math.max(1, Math.round(count / step))
  const rates: number[] = []
  let [count, done] = [step, 0]
  const end = performance.now() + warmUpMs
  while (done < minimum || performance.now() < end || !isSteady(rates)) {
    const time = await measureTime(() => runner.run(count))
    // Ignore very short turns, and the first turn, which can include the start of the processes
    if (done > 0 && time >= turnMs / 2) rates.push(count / time)
    done += count
    count = roundToSteps(count * Math.min(MAX_GROWTH, turnMs / time))
  }
  // With the median, one stalled turn does not shorten all measured turns
  return roundToSteps(turnMs * median(rates.slice(-MIN_WARM_UP_TURNS)))
}

async function measureTurns(runners: Map<string, Runner>, plan: Plan): Promise<[string, Sample][]> {
  const totals = []
  for (const [name, runner] of runners)
    totals.push({ name, runner, count: await warmUp(runner, plan), done: 0, time: 0, cpu: 0 })
  for (let turn = 0; turn < (settings.smoke ? 2 : TURNS_PER_RUN); turn++)
    for (const total of alternate(totals, turn)) {
      const { runner, count } = total
      const cpuBefore = readCpuTime(runner.pids ?? [])
      total.time += await measureTime(() => runner.run(count))
      total.cpu += readCpuTime(runner.pids ?? []) - cpuBefore
      total.done += count
    }
  return totals.map(({ name, done, time, cpu }) => [name, { rate: (1000 * done) / time, cpu: cpu / done }])
}

/**
 * Compares steady rates. Each run starts all contestants, warms them up, and lets them take turns. A sample has
 * `rate`, in operations per second, and `cpu`, in microseconds per operation.
 */
export async function compareRates(starters: Record<string, Starter>, plan: Plan = {}): Promise<Results> {
  const selected = selectContestants(starters)
  const results: Results = Object.fromEntries(selected.map(([name]) => [name, []]))
  for (let run = 0; run < settings.runs; run++) {
    const runners = new Map<string, Runner>()
    try {
      for (const [name, start] of alternate(selected, run)) {
        const runner = await start()
        if (runner) runners.set(name, runner)
      }
      for (const [name, sample] of await measureTurns(runners, plan)) results[name]?.push(sample)
    } finally {
      for (const runner of runners.values()) await runner.stop?.()
    }
  }
  return results
}

/**
 * Compares jobs that are measured whole, such as the start of a program. Each job first runs once unmeasured,
 * which fills the system's caches. A job must throw or reject if its work was not done.
 *
 * @param repeats - How often each job is executed per run. The run's sample holds the medians.
 */
export async function compareJobs(
  jobs: Record<string, () => Promise<Sample> | Sample>,
  repeats = 1,
): Promise<Results> {
  const selected = selectContestants(jobs).map(([name, job]) => ({ name, job, samples: [] as Sample[] }))
  const perRun = settings.smoke ? 1 : repeats
  if (!settings.smoke) for (const { job } of selected) await job()
  for (let round = 0; round < settings.runs * perRun; round++)
    for (const { job, samples } of alternate(selected, round)) samples.push(await job())
  const groupByRun = (samples: Sample[]) =>
    Array.from({ length: settings.runs }, (_, run) =>
      medianSample(samples.slice(run * perRun, (run + 1) * perRun)),
    )
  return Object.fromEntries(selected.map(({ name, samples }) => [name, groupByRun(samples)]))
}

function medianSample(samples: Sample[]): Sample {
  return mapValues(samples[0] ?? {}, (_, key) => median(samples.map((each) => each[key] ?? Number.NaN)))
}

/** Returns an object with the same keys and converted values. */
export function mapValues<From, To>(
  object: Readonly<Record<string, From>>,
  convert: (value: From, key: string) => To,
): Record<string, To> {
  return Object.fromEntries(Object.entries(object).map(([key, value]) => [key, convert(value, key)]))
}
