// Benchmarks Dispatcher and TaskWorker: `npm run benchmark -- tasks`.

import { join } from 'node:path'
import { describeServers, startRedis } from '../engine/servers.ts'
import { runCommand } from '../method/command.ts'
import { compareRates, measureTime, type Plan, type Results, type Runner } from '../method/compare.ts'
import { createRunner, describePackage, installPeers, start, typeScriptProgram } from '../method/programs.ts'
import { selectContestants, selectRows, settings } from '../method/settings.ts'
import { formatRatio, formatTable, formatValue, pick } from '../method/tables.ts'
import { ROOT } from '../pages/results.ts'
import { CONTESTANTS, type ContestantName } from './contestants.ts'
import { chooseWaitMs, LOADS, type LoadName, UNEVEN_TASKS } from './loads.ts'

const PEER = typeScriptProgram(join(import.meta.dirname, 'peer.ts'))
const PEERS_FOLDER = join(import.meta.dirname, '../engine')
const TURN_MS = 400
/** V8 needs thousands of tasks to optimise the workers. BullMQ would take minutes for as many large ones. */
const LONG_WARM_UP = 6000
const JOB_TASKS = 100_000
const PUSH_PULL = ['czmq PUSH/PULL', 'zeromq.js PUSH/PULL'] as const
const UNBATCHED = ['Dispatcher, with timeLimit', 'Dispatcher, run with timeout'] as const
const POOLS = ['piscina', 'BullMQ'] as const

/** One load, and the columns that show its results. */
interface Measurement {
  measure(): Promise<Results>
  /** The titles of the columns, by the name of the value in the samples. */
  readonly columns: Readonly<Record<string, string>>
  /** The value that the last row compares, and the contestant with which it is compared. */
  readonly yardstick?: readonly [key: string, name: ContestantName]
}

/** Resolves to null if the contestant's server is not installed. */
async function startContestant(name: ContestantName, load: LoadName): Promise<Runner | null> {
  const server = name === 'BullMQ' ? await startRedis() : undefined
  if (server === null) return null
  const source = start(PEER, 'source', name, load, server?.port ?? '')
  const address = await source.line()
  const count = CONTESTANTS[name].serve ? LOADS[load].workers : 0
  const workers = Array.from({ length: count }, () => start(PEER, 'worker', name, load, address))
  await Promise.all(workers.map((worker) => worker.line()))

  const { run, pids, stop } = createRunner([source], workers)
  return {
    run,
    pids: server ? [...pids, server.pid] : pids,
    async stop() {
      await stop()
      await server?.stop()
    },
  }
}

async function measureRates(load: LoadName, names: ContestantName[], plan: Plan): Promise<Results> {
  const starters = Object.fromEntries(names.map((name) => [name, () => startContestant(name, load)]))
  const results = await compareRates(starters, { turnMs: TURN_MS, ...plan })
  for (const [name, samples] of Object.entries(results))
    results[name] = samples.map((sample) => ({ ...sample, time: 1e6 / (sample.rate ?? Number.NaN) }))
  return results
}

/** Divides the duration by that with perfectly shared work. */
async function measureUneven(names: ContestantName[]): Promise<Results> {
  const count = settings.smoke ? 8 : UNEVEN_TASKS
  const workMs = Array.from({ length: count }, (_, n) => chooseWaitMs(n)).reduce((sum, each) => sum + each)
  const results: Results = {}
  for (const [name] of selectContestants(Object.fromEntries(names.map((each) => [each, each])))) {
    const runner = await startContestant(name as ContestantName, 'uneven')
    if (!runner) continue
    await runner.run(Math.ceil(count / 10))
    const samples = []
    for (let run = 0; run < settings.runs; run++)
      samples.push({ ratio: ((await measureTime(() => runner.run(count))) * LOADS.uneven.workers) / workMs })
    results[name] = samples
    await runner.stop?.()
  }
  return results
}

const MEASUREMENTS: Record<string, Measurement> = {
  tiny: {
    measure: () =>
      measureRates(
        'tiny',
        ['Dispatcher', ...UNBATCHED, ...PUSH_PULL, 'czmq PUSH/PULL, batches of 1,000', ...POOLS],
        {
          warmUp: 5000,
        },
      ),
    columns: { rate: 'tiny, per second', cpu: 'tiny, µs of CPU' },
    yardstick: ['cpu', 'zeromq.js PUSH/PULL'],
  },
  '1 MiB': {
    measure: () => measureRates('large', ['Dispatcher', ...PUSH_PULL, ...POOLS], { warmUp: 100 }),
    columns: { cpu: '1 MiB, µs of CPU' },
    yardstick: ['cpu', 'zeromq.js PUSH/PULL'],
  },
  '1 MiB, warm': {
    measure: () => measureRates('large', ['Dispatcher', ...PUSH_PULL, 'piscina'], { warmUp: LONG_WARM_UP }),
    columns: { cpu: 'the same after 6,000 tasks' },
    yardstick: ['cpu', 'zeromq.js PUSH/PULL'],
  },
  'one after another': {
    measure: () => measureRates('serial', ['Dispatcher', 'czmq REQ/REP', ...POOLS], { warmUp: 5000 }),
    columns: { time: 'one after another, µs' },
    yardstick: ['time', 'czmq REQ/REP'],
  },
  uneven: {
    measure: () => measureUneven(['Dispatcher', ...PUSH_PULL, ...POOLS]),
    columns: { ratio: 'uneven, × ideal duration' },
  },
}

async function measureAll(): Promise<string> {
  const columns: { title: string; key: string; results: Results; ratio: string }[] = []
  for (const [, { measure, columns: titles, yardstick }] of selectRows(MEASUREMENTS)) {
    const results = await measure()
    for (const [key, title] of Object.entries(titles)) {
      const other = yardstick?.[0] === key ? results[yardstick[1]] : undefined
      const ratio = other ? formatRatio(pick(results.Dispatcher, key), pick(other, key)) : ''
      columns.push({ title, key, results, ratio })
    }
  }

  const rows = Object.keys(CONTESTANTS).map((name) => [
    name,
    ...columns.map(({ key, results }) => formatValue(pick(results[name], key))),
  ])
  const ratios = ['Dispatcher ÷ zeromq.js, or ÷ REQ/REP', ...columns.map(({ ratio }) => ratio || '—')]
  return formatTable(['', ...columns.map(({ title }) => title)], [...rows, ratios])
}

/** Runs jobs of a fixed size, so that each has the same share of the small batches at its start and end. */
async function startJobs(load: LoadName, size: number): Promise<Runner> {
  const runner = (await startContestant('Dispatcher', load)) as Runner
  return {
    ...runner,
    async run(count) {
      for (let left = count; left > 0; left -= size) await runner.run(Math.min(left, size))
    },
  }
}

async function measureScale(): Promise<string> {
  const size = settings.smoke ? 1000 : JOB_TASKS
  const first = '2 workers'
  const starters = {
    [first]: () => startJobs('tiny', size),
    '200 workers': () => startJobs('crowd', size),
    '2 workers, ten times the tasks': () => startJobs('tiny', 10 * size),
    '200 workers, ten times the tasks': () => startJobs('crowd', 10 * size),
  }
  const results = await compareRates(starters, { step: 10 * size })
  const rows = Object.entries(results).map(([name, samples]) => [
    name,
    formatValue(pick(samples, 'cpu')),
    formatRatio(pick(samples, 'cpu'), pick(results[first], 'cpu')),
  ])
  return formatTable(['tiny tasks', 'µs of CPU', `÷ ${first}`], rows)
}

installPeers(PEERS_FOLDER)
await runCommand({
  page: 'benchmark/tasks/README.md',
  benchmarks: { tasks: measureAll, scale: measureScale },
  describePeers: () => [
    describePackage(ROOT, 'zeromq'),
    ...['piscina', 'bullmq'].map((name) => describePackage(PEERS_FOLDER, name)),
    ...describeServers().filter((server) => server.startsWith('redis')),
  ],
})
