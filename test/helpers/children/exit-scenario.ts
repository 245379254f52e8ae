// Runs a child program that leaves objects open and then exits. Its arguments are the situation (what stays
// open), the ending (how the process exits) and the place (which thread creates the objects).
import { writeSync } from 'node:fs'
import { isMainThread, parentPort, Worker } from 'node:worker_threads'

export type Library = typeof import('../../../src/index.ts')

/** Functions that create objects, by name. The return value is kept reachable. */
export type Situations = Record<string, (library: Library) => unknown>

const [situation = '', ending = '', place = ''] = process.argv.slice(2)
let retainedObjects: unknown
const keepAlive = setInterval(() => retainedObjects, 2 ** 30)

const endings: Record<string, () => void> = {
  'a normal end': () => clearInterval(keepAlive),
  'process.exit': () => process.exit(7),
  'an uncaught exception': () => {
    throw new Error('boom')
  },
}

/** Reports that the objects exist. A situation whose name begins with "blocked" must call this itself. */
export function announceReady(): void {
  if (isMainThread) writeSync(1, 'ready\n')
  else parentPort?.postMessage('ready')
}

/** @param programUrl - The calling program, which a worker runs again. */
export async function runExitScenario(programUrl: string, situations: Situations): Promise<void> {
  if (process.env.LISTENER) process.on('SIGINT', () => process.exit(5))
  if (isMainThread && place !== 'the main thread') return runInWorker(programUrl)
  retainedObjects = situations[situation]?.(await import('../../../src/index.ts'))
  if (!situation.startsWith('blocked')) announceReady()
  if (isMainThread) end()
}

/** Ends the main thread when the worker is ready, or has been terminated. */
function runInWorker(programUrl: string): void {
  const worker = new Worker(new URL(programUrl), { argv: process.argv.slice(2) })
  const proceed = () => {
    announceReady()
    end()
  }
  worker.once('message', () => {
    if (place === 'a terminated worker') void worker.terminate().then(proceed)
    else proceed()
  })
  worker.unref()
}

function end(): void {
  setImmediate(endings[ending] ?? (() => {}))
}
