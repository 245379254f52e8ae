// The environment variables and the working directory of an engine.

import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { getElectronVariables } from './electron.ts'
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

/**
 * The environment and working directory that an engine inherited from this process. If the engine's process
 * is replaced automatically, the new process gets the same values.
 */
export interface Inherited {
  readonly env: NodeJS.ProcessEnv
  /** The absolute path of the working directory; undefined if that directory was already deleted. */
  readonly cwd: string | undefined
}

/** The options for spawning one process. */
export interface LaunchOptions extends EngineOptions {
  inheritedEnv?: NodeJS.ProcessEnv
}

export function captureInherited({ cwd }: EngineOptions): Inherited {
  return { env: { ...process.env }, cwd: resolveFolder(cwd) }
}

/**
 * Adds the inherited environment and working directory to the options. If that directory no longer exists,
 * the `cwd` option is resolved against the current directory instead.
 */
export function applyInherited(options: EngineOptions, { env, cwd }: Inherited): LaunchOptions {
  const hasMoved = cwd !== undefined && cwd !== resolveFolder(options.cwd) && existsSync(cwd)
  return { ...options, cwd: hasMoved ? cwd : options.cwd, inheritedEnv: env }
}

function resolveFolder(path = ''): string | undefined {
  try {
    return resolve(path)
  } catch {
    // The current directory was deleted
    return undefined
  }
}

export function buildEnvironment(options: LaunchOptions): NodeJS.ProcessEnv {
  const { language, env, cwd, threads, inheritedEnv = process.env } = options
  const { NODE_OPTIONS } = inheritedEnv
  const flags =
    language === 'node' && NODE_OPTIONS ? { NODE_OPTIONS: inheritNodeOptions(NODE_OPTIONS, cwd) } : {}
  const merged: NodeJS.ProcessEnv = { ...inheritedEnv, ...flags, ...env, ...getElectronVariables(options) }
  // If the user has set OMP_NUM_THREADS, add no limits. Most libraries fall back on that variable, and
  // setting their own variables would override it
  if (threads === undefined || merged.OMP_NUM_THREADS) return merged
  return { ...Object.fromEntries(THREAD_LIMIT_VARIABLES.map((name) => [name, String(threads)])), ...merged }
}
