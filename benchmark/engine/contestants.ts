// A measurement does its work once, and returns a rate per second or a duration in milliseconds.

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { pathToFileURL } from 'node:url'
import * as own from '@czmq/engine'
import { median } from '../measure.ts'

export type Measurement = () => Promise<number>

/** Measurements by name, and a function that stops their processes and threads. */
export interface Contestants {
  measurements: Map<string, Measurement>
  end(): Promise<unknown>
}

type Package = typeof own
type Engines = own.Engines

interface Mathematics {
  sqrt(value: number): number
}

const ARRAY_OF_32_MB = new Float64Array(4_000_000).fill(1.5)
const ROWS = 1_000_000

export async function measureRate(count: number, work: () => Promise<unknown>): Promise<number> {
  const start = performance.now()
  await work()
  return (count / (performance.now() - start)) * 1000
}

async function measureTime(work: () => unknown): Promise<number> {
  const start = performance.now()
  await work()
  return performance.now() - start
}

const numbers = (count: number) => Array.from({ length: count }, (_, index) => index)

/** A Python program that runs its benchmark once for each line on stdin. */
class Peer {
  readonly #process: ChildProcess
  readonly #lines: AsyncIterator<string>

  constructor(name: string) {
    const file = new URL('peers.py', import.meta.url).pathname
    this.#process = spawn('/usr/bin/python3', [file, name], { stdio: ['pipe', 'pipe', 'inherit'] })
    const lines = createInterface({ input: this.#process.stdout as NodeJS.ReadableStream })
    this.#lines = lines[Symbol.asyncIterator]()
  }

  async ready(): Promise<boolean> {
    return (await this.#lines.next()).done !== true
  }

  async run(count: number): Promise<number> {
    this.#process.stdin?.write(`${count}\n`)
    return Number((await this.#lines.next()).value)
  }

  async end(): Promise<void> {
    this.#process.stdin?.end()
    if (this.#process.exitCode === null) await once(this.#process, 'exit')
  }
}

/** @param base - The path of another built checkout to measure instead of this one. */
export async function engineContestants(base?: string): Promise<Contestants> {
  const entry = base && pathToFileURL(resolve(base, 'packages/engine/dist/index.js')).href
  const chosen = entry ? await importUntyped<Package>(entry) : own
  const { Engines, module, python } = chosen
  const node = await Engines.start({ count: 2 })
  const pythons = await Engines.start({ language: 'python', count: 2, command: '/usr/bin/python3' })
  const one = pythons.slice(0, 1)
  const spinning = {
    node: await Engines.start({ count: 2, spin: 200 }),
    python: await Engines.start({ language: 'python', count: 1, command: '/usr/bin/python3', spin: 200 }),
  }
  const { sqrt } = module<Mathematics>('math')
  const twice = (value: number) => value * 2
  const twicePython = python<(value: number) => number>('lambda value: value * 2')
  const sum = python<(values: Float64Array) => number>('lambda values: float(values.sum())')
  // Warm these engines up; the first row does the same for the other engines and piscina
  await Promise.all(numbers(15_000).map((each) => spinning.node.run(twice, each)))

  const measurements = new Map<string, Measurement>([
    ['node runs', () => measureConcurrent(15_000, (each) => node.run(twice, each))],
    ['python runs', () => measureConcurrent(15_000, (each) => pythons.run(twicePython, each))],
    ['node map', () => measureRate(300_000, () => node.map(twice, numbers(300_000)).toArray())],
    ['python map', () => measureRate(300_000, () => pythons.map(twicePython, numbers(300_000)).toArray())],
    ['node calls', () => measureSequential(2000, (each) => node.run(twice, each))],
    ['node spin', () => measureSequential(2000, (each) => spinning.node.run(twice, each))],
    ['python calls', () => measureSequential(2000, (each) => one.run(sqrt, each))],
    ['python spin', () => measureSequential(2000, (each) => spinning.python.run(sqrt, each))],
    ['python together', () => measureConcurrent(1500, (each) => one.run(sqrt, each))],
    ['array', () => measureTime(() => one.run(sum, ARRAY_OF_32_MB))],
    ['interrupt', () => measureInterrupts(node)],
    ...tableMeasurements(one, chosen),
  ])
  const all = [node, pythons, spinning.node, spinning.python]
  return { measurements, end: () => Promise.all(all.map((engines) => engines.close())) }
}

export async function otherContestants(): Promise<Contestants> {
  const { Piscina } = await importUntyped<{ Piscina: PiscinaClass }>('piscina')
  const pool = new Piscina({
    filename: new URL('twice.mjs', import.meta.url).href,
    name: 'twice',
    minThreads: 2,
    maxThreads: 2,
  })
  const [executor, joblib] = [new Peer('executor'), new Peer('joblib')]
  const peers = { executor: await executor.ready(), joblib: await joblib.ready() }
  const { python: load } = await importUntyped<{ python: PythonOfPythonia }>('pythonia')
  const theirs = (await load('math')) as { sqrt(value: number): Promise<number> }
  const measurements = new Map<string, Measurement>([
    ['piscina', () => measureConcurrent(15_000, (each) => pool.run(each))],
    ['piscina calls', () => measureSequential(2000, (each) => pool.run(each))],
    ['pythonia calls', () => measureSequential(2000, (each) => theirs.sqrt(each))],
    ['pythonia together', () => measureConcurrent(1500, (each) => theirs.sqrt(each))],
    ['json', () => measureTime(() => JSON.parse(JSON.stringify(Array.from(ARRAY_OF_32_MB))))],
  ])
  if (peers.executor) measurements.set('executor', () => executor.run(4000))
  if (peers.joblib) measurements.set('joblib', () => joblib.run(20_000))
  const end = () => {
    load.exit()
    return Promise.all([pool.destroy(), executor.end(), joblib.end()])
  }
  return { measurements, end }
}

/**
 * Sends five numeric columns to pandas and back. The JSON is also organised by column, which is its fastest
 * form.
 */
function tableMeasurements(engines: Engines, { python, Table }: Package): [string, Measurement][] {
  const column = (divisor: number) => numbers(ROWS).map((row) => ((row * 7919) % 100_003) / divisor)
  const columns = { id: numbers(ROWS), count: column(1), price: column(100), x: column(7), y: column(13) }
  const table = Table.from(
    numbers(ROWS).map((row) =>
      Object.fromEntries(Object.entries(columns).map(([name, values]) => [name, values[row]])),
    ),
  )
  const same = python<(table: own.Table) => own.Table>('lambda table: table')
  const byJson = python<(text: string) => string>(`
import json, pandas
def by_json(text):
    return json.dumps(pandas.DataFrame(json.loads(text)).to_dict('list'))`)
  return [
    ['table', () => measureTime(() => engines.run(same, table))],
    [
      'table json',
      () => measureTime(async () => JSON.parse(await engines.run(byJson, JSON.stringify(columns)))),
    ],
  ]
}

/** Imports a package that only this benchmark installs, and whose types are therefore unavailable. */
export function importUntyped<T>(name: string): Promise<T> {
  return import(name) as Promise<T>
}

type PiscinaClass = new (
  options: object,
) => { run(task: unknown): Promise<unknown>; destroy(): Promise<void> }

interface PythonOfPythonia {
  (module: string): Promise<unknown>
  exit(): void
}

function measureSequential(count: number, call: (value: number) => unknown): Promise<number> {
  return measureRate(count, async () => {
    for (const each of numbers(count)) await call(each)
  })
}

function measureConcurrent(count: number, call: (value: number) => unknown): Promise<number> {
  return measureRate(count, () => Promise.all(numbers(count).map((each) => call(each))))
}

/** Returns the median of several interrupts, because a single one is shorter than a garbage collection. */
async function measureInterrupts(engines: Engines): Promise<number> {
  const times: number[] = []
  while (times.length < 21) times.push(await measureInterrupt(engines))
  return median(times)
}

/** Returns the milliseconds from interrupting an endless task until the task rejects. */
async function measureInterrupt(engines: Engines): Promise<number> {
  const [engine] = engines
  if (engine === undefined) return Number.NaN
  let loop: Promise<unknown> = Promise.resolve()
  await new Promise<void>((begun) => {
    loop = engine.with({ report: () => begun() }).evaluate('task().report(1); while (true);')
    loop.catch(() => {})
  })
  return measureTime(async () => {
    await engine.interrupt()
    await loop.catch(() => {})
  })
}
