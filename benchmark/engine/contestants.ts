// The contestants that run in Node.js. Each loads only its own library.

import type { Engines } from '@czmq/engine'
import { check } from '../method/turns.ts'
import { startBullMq, startQueue } from './queues.ts'
import { importEngines, importUntyped, numbers, PYTHON, twice, type Work } from './work.ts'

type PiscinaClass = new (
  options: object,
) => { run(task: unknown): Promise<unknown>; destroy(): Promise<void> }

interface Pythonia {
  (module: string): Promise<{ sqrt(value: number): Promise<number> }>
  exit(): void
}

const PYTHON_OPTIONS = { language: 'python', command: PYTHON } as const

function checkAll(results: unknown[], count: number, expected = twice): void {
  for (let index = 0; index < count; index++) check(results[index], expected(index))
}

/** Returns a function that makes one call for each task. */
export function callEach(call: (value: number) => unknown, expected = twice): Work['run'] {
  return async (count) => {
    if (count === 1) return check(await call(4), expected(4))
    checkAll(await Promise.all(numbers(count).map((each) => call(each))), count, expected)
  }
}

async function startEngines(
  options: Parameters<typeof Engines.start>[0],
  method: 'run' | 'map',
): Promise<Work> {
  const { Engines, python } = await importEngines()
  const engines = await Engines.start({ count: 2, ...options })
  const task = options?.language === 'python' ? python<typeof twice>('lambda value: value * 2') : twice
  const map = async (count: number) => checkAll(await engines.map(task, numbers(count)).toArray(), count)
  return {
    run: method === 'map' ? map : callEach((each) => engines.run(task, each)),
    close: () => engines.close(),
  }
}

async function startPiscina(options: object): Promise<Work> {
  const { Piscina } = await importUntyped<{ Piscina: PiscinaClass }>('piscina')
  const filename = new URL('twice.mjs', import.meta.url).href
  const pool = new Piscina({ filename, name: 'twice', minThreads: 2, maxThreads: 2, ...options })
  return { run: callEach((each) => pool.run(each)), close: () => pool.destroy() }
}

/** Functions that start a contestant, by name. The queues get the port of their server. */
export const CONTESTANTS = {
  node: () => startEngines({}, 'run'),
  'node spin': () => startEngines({ spin: 200 }, 'run'),
  python: () => startEngines(PYTHON_OPTIONS, 'run'),
  'python map': () => startEngines(PYTHON_OPTIONS, 'map'),
  async 'python sqrt'() {
    const { Engines, module } = await importEngines()
    const engines = await Engines.start({ ...PYTHON_OPTIONS, count: 1 })
    const { sqrt } = module<{ sqrt(value: number): number }>('math')
    return { run: callEach((each) => engines.run(sqrt, each), Math.sqrt), close: () => engines.close() }
  },
  queue: (port: string) => startQueue(port),
  'python queue': (port: string) => startQueue(port, 'python'),
  piscina: () => startPiscina({}),
  'piscina concurrent': () => startPiscina({ concurrentTasksPerWorker: 64 }),
  async pythonia() {
    process.env.PYTHON_BIN = PYTHON
    const { python } = await importUntyped<{ python: Pythonia }>('pythonia')
    const math = await python('math')
    return { run: callEach((each) => math.sqrt(each), Math.sqrt), close: () => python.exit() }
  },
  bullmq: startBullMq,
} satisfies Record<string, (port: string) => Promise<Work>>
