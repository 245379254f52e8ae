import { writeFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import threads, { type WorkerOptions } from 'node:worker_threads'
import { temporaryFolder } from '../../helpers/folder.ts'

/** Makes timers of 1 s, the limit of an authenticator's startup, take ten minutes. */
const PRELOAD = `const { setTimeout } = globalThis
  globalThis.setTimeout = (callback, delay, ...args) => setTimeout(callback, delay === 1000 ? 600_000 : delay, ...args)`

/**
 * Lets later authenticators hold their clients without a time limit, which a busy machine would exceed. Their
 * thread does not inherit the preloads of the process, so this adds one to each new worker.
 */
export function liftStartupLimit(): void {
  const file = join(temporaryFolder(), 'preload.cjs')
  writeFileSync(file, PRELOAD)
  threads.Worker = class extends threads.Worker {
    constructor(program: string | URL, options?: WorkerOptions) {
      super(program, { ...options, execArgv: ['--require', file] })
    }
  }
  syncBuiltinESMExports()
}
