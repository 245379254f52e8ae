// A clock that child processes share. The clock stops while any of their threads, or this process, is
// stalled. So a timeout, lease or heartbeat expires only for the process that the test has suspended, killed
// or disconnected. Fake timers cannot do this, because heartbeats run in native threads.

import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { isLinux } from './linux.ts'
import { compileLibrary } from './preload.ts'
import { hasCompiler } from './tools.ts'

const TICK_MS = 40
/** How far the clock may advance after a tick at which no thread was stalled. */
const MAX_ADVANCE_NS = 100_000_000n

let library: string | undefined

const hasSharedClock = (): boolean => isLinux && hasCompiler()

/** The path of the file that exists while a test has suspended a process. */
const markerOf = (pid: number | undefined): string => `${process.env.CZMQ_TEST_CLOCK}.${pid}`

/**
 * Child processes use this clock if they are started between its creation and `close`. Without Linux or a C
 * compiler, they use the real clock.
 */
export class SharedClock {
  /** For each thread that was not sleeping at the last tick, its CPU time at that tick. */
  #cpuTimes = new Map<string, string>()
  /** Child processes see the real time minus `#lag`, but at most `#limit`. */
  #lag = 0n
  #limit = process.hrtime.bigint()
  #timer: NodeJS.Timeout | undefined
  readonly #otherLibraries = process.env.LD_PRELOAD

  constructor() {
    if (!hasSharedClock()) return
    library ??= compileLibrary(readFileSync(join(import.meta.dirname, 'shared-clock.c'), 'utf8'))
    // Make the folder readable for all, because child processes may run as other users
    chmodSync(dirname(library), 0o755)
    const path = join(dirname(library), 'time')
    writeFileSync(path, '', { flag: 'a' })
    this.#tick(path)
    this.#timer = setInterval(() => this.#tick(path), TICK_MS)
    process.env.LD_PRELOAD = [this.#otherLibraries, library].filter(Boolean).join(':')
    process.env.CZMQ_TEST_CLOCK = path
  }

  #tick(path: string): void {
    if (this.#isAnyThreadStalled()) return
    const real = process.hrtime.bigint()
    if (real - this.#lag > this.#limit) this.#lag = real - this.#limit
    this.#limit = real - this.#lag + MAX_ADVANCE_NS
    writeFileSync(path, BigInt64Array.of(this.#lag, this.#limit, this.#lag, this.#limit), { flag: 'r+' })
  }

  /** Whether a thread is stopped, or waits for a CPU or the disk, and has not run since the last tick. */
  #isAnyThreadStalled(): boolean {
    const threads = listDescendants(process.pid)
      .filter((pid) => !existsSync(markerOf(pid)))
      .flatMap(listThreads)
      .filter((each) => /\) [RDT] /.test(readProc(`${each}/stat`)))
    const before = this.#cpuTimes
    this.#cpuTimes = new Map(threads.map((each) => [each, readProc(`${each}/schedstat`).split(' ')[0] ?? '']))
    // Ignore a missing or zero CPU time, which means that the kernel has no scheduler statistics
    return [...this.#cpuTimes].some(([thread, time]) => Number(time) > 0 && before.get(thread) === time)
  }

  /**
   * Stops the clock permanently. End the processes that use the clock first, because their timers stop too.
   */
  close(): void {
    clearInterval(this.#timer)
    delete process.env.CZMQ_TEST_CLOCK
    delete process.env.LD_PRELOAD
    if (this.#otherLibraries !== undefined) process.env.LD_PRELOAD = this.#otherLibraries
  }
}

/** Reads a file of /proc. Returns '' if its thread has ended. */
function readProc(path: string): string {
  try {
    return readFileSync(`/proc/${path}`, 'latin1')
  } catch {
    return ''
  }
}

/** Returns the paths of a process's threads below /proc. */
function listThreads(pid: number): string[] {
  try {
    return readdirSync(`/proc/${pid}/task`).map((id) => `${pid}/task/${id}`)
  } catch {
    return []
  }
}

/** Returns the processes that the main thread of a process has started, and their descendants. */
function listDescendants(pid: number): number[] {
  const children = readProc(`${pid}/task/${pid}/children`).split(' ').filter(Boolean).map(Number)
  return children.flatMap((each) => [each, ...listDescendants(each)])
}

/**
 * Suspends a process with SIGSTOP. The shared clock keeps running, and does not treat this process as
 * stalled.
 */
export function suspend(child: ChildProcess): void {
  if (process.env.CZMQ_TEST_CLOCK) writeFileSync(markerOf(child.pid), '')
  child.kill('SIGSTOP')
}

/** Undoes {@link suspend}. */
export function resume(child: ChildProcess): void {
  child.kill('SIGCONT')
  if (process.env.CZMQ_TEST_CLOCK) rmSync(markerOf(child.pid))
}

/**
 * `it` for a test whose own process needs the {@link SharedClock}, too. A library cannot be preloaded into a
 * running process, so the test runs in a new process.
 */
export function itWithSharedClock(title: string, body: Mocha.AsyncFunc): void {
  it(title, async function () {
    if (process.env.CZMQ_TEST_CLOCK || !hasSharedClock()) return body.call(this)
    const [test, limit] = [this.runnable(), this.timeout()]
    const [, mocha = '', ...options] = process.argv
    const hooks = options.filter((each) => each.startsWith('--require='))
    const selection = [`--timeout=${limit}`, `--fgrep=${test.fullTitle()}`, test.file ?? '']
    // The child enforces the test's timeout by the shared clock, which can run slowly, so allow more real
    // time here
    this.timeout(4 * limit)
    const clock = new SharedClock()
    try {
      const args = [...process.execArgv, mocha, '--no-config', ...hooks, ...selection]
      const child = spawn(process.execPath, args, { timeout: 3 * limit, killSignal: 'SIGKILL' })
      const [stdout, stderr] = await Promise.all([
        text(child.stdout),
        text(child.stderr),
        once(child, 'close'),
      ])
      assert.ok(child.exitCode === 0 && /\b1 passing/.test(stdout), stdout + stderr)
    } finally {
      clock.close()
    }
  })
}
