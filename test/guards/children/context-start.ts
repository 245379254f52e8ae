// A worker configures and starts the shared context. The main thread then prints what becomes of its own settings.

import { once } from 'node:events'
import { isMainThread, Worker } from 'node:worker_threads'
import { type ContextOptions, type CzmqError, context, Push } from '../../../src/index.ts'

const SETTINGS: ContextOptions = { ioThreads: 2, maxSockets: 2000, threadSchedulingPolicy: 0 }

function trySettings(options: ContextOptions): string[] {
  return Object.entries(options).map(([name, value]) => {
    try {
      Reflect.set(context, name, value)
      return 'set'
    } catch (error) {
      return (error as CzmqError).code
    }
  })
}

if (isMainThread) {
  await once(new Worker(new URL(import.meta.url)), 'exit')
  const changed = trySettings({
    ioThreads: 3,
    maxSockets: 3000,
    threadPriority: 1,
    threadSchedulingPolicy: 3,
  })
  console.log(JSON.stringify([changed, trySettings(SETTINGS)]))
} else {
  Object.assign(context, SETTINGS)
  new Push().close()
}
