// The rows that compare the engines with another library. Each contestant has its own process.

import { join } from 'node:path'
import { compareRates, type Plan, type Runner } from '../method/compare.ts'
import { baseLibraryEnv } from '../method/library.ts'
import {
  createRunner,
  findPythonVersion,
  type Program,
  start,
  typeScriptProgram,
  withArguments,
} from '../method/programs.ts'
import { reportMissing, settings } from '../method/settings.ts'
import { tabulate } from '../method/tables.ts'
import type { CONTESTANTS } from './contestants.ts'
import { type Server, startNats, startRedis } from './servers.ts'
import { PYTHON } from './work.ts'

interface Contestant extends Program {
  startServer?: () => Promise<Server | null>
  /** A Python module that the contestant needs, and that might not be installed. */
  module?: string
}

interface Row extends Plan {
  readonly own: Contestant
  readonly other: Contestant
  /** The number of tasks that are submitted at once. */
  readonly step: number
}

const node = (name: keyof typeof CONTESTANTS) =>
  withArguments(typeScriptProgram(join(import.meta.dirname, 'peer.ts')), name)
const python = (name: string) => ({ command: PYTHON, args: [join(import.meta.dirname, 'peers.py'), name] })

const MANY_AT_ONCE = { own: node('node'), step: 5000, warmUp: 30_000 }

export const NODE_ROWS: Record<string, Row> = {
  '`run`, many at once, beside piscina': { ...MANY_AT_ONCE, other: node('piscina') },
  'the same with `concurrentTasksPerWorker: 64`': { ...MANY_AT_ONCE, other: node('piscina concurrent') },
  '`run`, sequential, beside piscina': { own: node('node'), other: node('piscina'), step: 1 },
  'the same with `spin: 200`': { own: node('node spin'), other: node('piscina'), step: 1 },
}

export const PYTHON_ROWS: Record<string, Row> = {
  '`run`, many at once, beside ProcessPoolExecutor': {
    own: node('python'),
    other: python('executor'),
    step: 2000,
  },
  '`map`, beside ProcessPoolExecutor with `chunksize=1000`': {
    own: node('python map'),
    other: python('chunks'),
    step: 50_000,
  },
  '`map`, beside joblib': {
    own: node('python map'),
    other: { ...python('joblib'), module: 'joblib' },
    step: 50_000,
  },
  '`math.sqrt`, sequential, beside pythonia': { own: node('python sqrt'), other: node('pythonia'), step: 1 },
}

const BESIDE_BULLMQ = { other: { ...node('bullmq'), startServer: startRedis }, step: 5000 }

export const QUEUE_ROWS: Record<string, Row> = {
  'a durable queue, beside BullMQ': { ...BESIDE_BULLMQ, own: { ...node('queue'), startServer: startNats } },
  'the same with Python engines': {
    ...BESIDE_BULLMQ,
    own: { ...node('python queue'), startServer: startNats },
  },
}

async function startContestant(contestant: Contestant, step: number): Promise<Runner | null> {
  if (contestant.module && !findPythonVersion(PYTHON, contestant.module)) {
    reportMissing(contestant.module)
    return null
  }
  const server = await contestant.startServer?.()
  if (server === null) return null
  const program = start(contestant, step, server?.port ?? '')
  await program.line().catch(async (error: unknown) => {
    await server?.stop()
    throw error
  })
  // The program is not killed, because it has to stop its workers
  return { run: createRunner([program]).run, stop: () => program.finish().finally(() => server?.stop()) }
}

/** Returns a table of the rows' rates. */
export function measureRows(rows: Record<string, Row>): Promise<string> {
  const env = settings.base && { CZMQ_ENGINE_CHECKOUT: settings.base, ...baseLibraryEnv() }
  return tabulate({ title: 'tasks per second', peers: ['other'] }, rows, (row) => {
    const step = settings.smoke ? Math.min(row.step, 10) : row.step
    const starters = {
      engines: () => startContestant(row.own, step),
      other: () => startContestant(row.other, step),
      ...(env && { base: () => startContestant({ ...row.own, env }, step) }),
    }
    return compareRates(starters, { ...row, step })
  })
}
