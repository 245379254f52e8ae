// The environment variables of an engine.

import { inheritNodeOptions } from './node-flags.ts'
import type { EngineOptions } from './options.ts'

/** The variables that limit the threads of numeric libraries, which otherwise start one thread per core. */
const THREAD_LIMIT_VARIABLES = [
  ...['OMP', 'OPENBLAS', 'MKL', 'BLIS', 'NUMBA', 'NUMEXPR'].map((library) => `${library}_NUM_THREADS`),
  ...['VECLIB_MAXIMUM_THREADS', 'POLARS_MAX_THREADS'],
]

/** Returns the thread limit for each of `count` engines, or undefined if there should be no limit. */
export function computeThreadLimit(processors: number, count: number): number | undefined {
  return count > 1 && Number.isFinite(count) ? Math.max(1, Math.floor(processors / count)) : undefined
}

export function buildEnvironment({ language, env, cwd, threads }: EngineOptions): NodeJS.ProcessEnv {
  const { NODE_OPTIONS } = process.env
  const flags =
    language === 'node' && NODE_OPTIONS ? { NODE_OPTIONS: inheritNodeOptions(NODE_OPTIONS, cwd) } : {}
  const merged: NodeJS.ProcessEnv = { ...process.env, ...flags, ...env }
  // If the user has set OMP_NUM_THREADS, add no limits. Most libraries fall back on that variable, and
  // setting their own variables would override it
  if (threads === undefined || merged.OMP_NUM_THREADS) return merged
  return { ...Object.fromEntries(THREAD_LIMIT_VARIABLES.map((name) => [name, String(threads)])), ...merged }
}
