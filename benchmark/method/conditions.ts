// Describes the code and the machine that a table's results are from.

import { execFileSync, spawnSync } from 'node:child_process'
import { availableParallelism, cpus } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { ROOT } from '../pages/results.ts'
import { SYSTEM_LIBRARY_ENV, usesNativePackage } from './library.ts'
import { settings } from './settings.ts'

const LOAD_SAMPLE_MS = 500

function git(...args: string[]): string {
  return (spawnSync('git', args, { cwd: ROOT, encoding: 'utf8' }).stdout ?? '').trim()
}

/** Returns whether tracked files differ from the commit, except pages and pictures. */
export function hasChangedCode(): boolean {
  return git('status', '--porcelain', '--untracked-files=no', '--', '.', ':!*.md', ':!*.svg') !== ''
}

/**
 * Returns the idle percentage of the cores. The load average is not used, because it would still include the
 * previous benchmark.
 */
async function measureIdleShare(): Promise<number> {
  const readIdleMs = () => cpus().reduce((sum, { times }) => sum + times.idle, 0) / cpus().length
  const [before, start] = [readIdleMs(), performance.now()]
  await sleep(LOAD_SAMPLE_MS)
  return Math.min(100, Math.round((100 * (readIdleMs() - before)) / (performance.now() - start)))
}

/** Describes the library that czmq uses by default in this run. */
export async function describeLibrary(): Promise<string> {
  const { major, minor, patch } = (await import('czmq')).zmq.version()
  const source = usesNativePackage()
    ? 'the native package'
    : process.env.CZMQ_LIBRARY || "the checkout's library"
  return `${source} (libzmq ${major}.${minor}.${patch})`
}

/** Describes the system's library. Another process loads it, because this one may use the native package. */
export function describeSystemLibrary(): string {
  const args = [
    '-p',
    "const { major, minor, patch } = require('czmq').zmq.version(); [major, minor, patch].join('.')",
  ]
  const env = { ...process.env, ...SYSTEM_LIBRARY_ENV }
  const version = execFileSync(process.execPath, args, { cwd: ROOT, env, encoding: 'utf8' }).trim()
  return `the system's library (libzmq ${version})`
}

/** Returns the caption of a table. Call it before the measurement. */
export async function describeConditions(libraries: string[]): Promise<string> {
  const commit = `\`${git('rev-parse', '--short=8', 'HEAD') || 'unknown'}\`${hasChangedCode() ? ' with changes' : ''}`
  const runs = settings.smoke ? 'a smoke test, whose results mean nothing' : `runs: ${settings.runs}`
  const machine = `${cpus()[0]?.model}, ${availableParallelism()} cores, ${await measureIdleShare()}% idle beforehand`
  const versions = [`Node ${process.versions.node}`, ...libraries]
  return `Commit ${commit}; ${runs}; ${machine}.\n${versions.join(', ')}.`
}
