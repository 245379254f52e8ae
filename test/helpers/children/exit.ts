/**
 * The arguments are the situation (what stays open), the ending (how the process exits) and the place (which
 * thread creates the objects). With LISTENER in the environment, the program listens for signals. It prints
 * `ready` when it is about to exit, or can be ended.
 */

import { writeSync } from 'node:fs'
import { isMainThread, Worker } from 'node:worker_threads'
import { threadIds } from '../system.ts'
import { announce, situations } from './exit-situations.ts'

const [situation = '', ending = '', place = ''] = process.argv.slice(2)
let retainedObjects: unknown
const keepAlive = setInterval(() => retainedObjects, 2 ** 30)

async function leaveBehind(): Promise<void> {
  if (situation !== 'nothing')
    retainedObjects = situations[situation]?.(await import('../../../src/index.ts'))
  if (!situation.startsWith('blocked')) announce()
}

const endings: Record<string, () => void> = {
  'a normal end': () => clearInterval(keepAlive),
  'process.exit': () => process.exit(7),
  'an uncaught exception': () => {
    throw new Error('boom')
  },
  'an unhandled rejection': () => void Promise.reject(new Error('boom')),
  'a signal': () => {},
}

function end(): void {
  setImmediate(endings[ending] ?? (() => {}))
}

async function runWorker(): Promise<void> {
  await leaveBehind()
  if (place === 'a worker that exits') process.exit(3)
  if (ending === 'a normal end') clearInterval(keepAlive)
}

/** Ends the main thread when its worker is ready, has been terminated, or has exited. */
function runMainThread(): void {
  const worker = new Worker(new URL(import.meta.url), { argv: process.argv.slice(2) })
  const proceed = () => {
    announce()
    end()
  }
  if (place === 'a worker that exits') {
    worker.once('exit', proceed)
    return
  }
  const go = (before: string[]): void => {
    if (before.length > 0 && threadIds().every((each) => before.includes(each))) setImmediate(go, before)
    else if (place === 'a terminated worker') void worker.terminate().then(proceed)
    else proceed()
  }
  worker.once('message', go)
  worker.unref()
}

function listen(): void {
  const stop = () => {
    writeSync(1, 'listener\n')
    process.exit(5)
  }
  process.on('SIGINT', stop).on('SIGTERM', stop)
}

if (!isMainThread) {
  await runWorker()
} else {
  if (process.env.LISTENER) listen()
  if (place === 'the main thread') await leaveBehind().then(end)
  else runMainThread()
}
