// A clock for child processes that stands still while one of their threads, or this process, is stalled. With
// it, a timeout, lease or heartbeat expires only for the process that the test has suspended, killed or
// disconnected. Fake timers cannot do this, because heartbeats run in native threads.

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
 * The clock of all processes that are started until it is closed. Without Linux or a C compiler, they keep the
 * real clock.
 */
export class SharedClock {
  /** The CPU time at the last tick of each thread that was not sleeping then. */
  #cpuTimes = new Map<string, string>()
  /** The time is the real one minus the lag, but at most the limit. */
  #lag = 0n
  #limit = process.hrtime.bigint()
  #timer: NodeJS.Timeout | undefined
  readonly #otherLibraries = process.env.LD_PRELOAD

  constructor() {
    if (!hasSharedClock()) return
    library ??= compileLibrary(readFileSync(join(import.meta.dirname, 'shared-clock.c'), 'utf8'))
    // Programs may run as other users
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
    // A kernel without these statistics reports nothing, or 0
    return [...this.#cpuTimes].some(([thread, time]) => Number(time) > 0 && before.get(thread) === time)
  }

  /** Stops the clock for good, so end its processes first. */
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

/** Stops a process, and lets the shared clock run on without it. */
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
 * `it` for a test whose own process needs the {@link SharedClock}, too. A library cannot be preloaded later, so
 * the test runs in a new process.
 */
export function itWithSharedClock(title: string, body: Mocha.AsyncFunc): void {
  it(title, async function () {
    if (process.env.CZMQ_TEST_CLOCK || !hasSharedClock()) return body.call(this)
    const [test, limit] = [this.runnable(), this.timeout()]
    const [, mocha = '', ...options] = process.argv
    const hooks = options.filter((each) => each.startsWith('--require='))
    const selection = [`--timeout=${limit}`, `--fgrep=${test.fullTitle()}`, test.file ?? '']
    // The new process applies the test's time limit, by the slower clock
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
