// A daemon in a child process. Usage: `fault-worker.ts ADDRESS JOURNAL [OPTIONS]`, with daemon options as
// JSON.
// Logs its calls to JOURNAL, so that they can be counted after it is killed. Prints its address, and shuts
// down gracefully on SIGTERM.

import { once } from 'node:events'
import { appendFileSync, existsSync, readFileSync } from 'node:fs'
import { collectGarbage } from '../../../../test/helpers/gc.ts'
import { Daemon, type DaemonOptions, expose } from '../../src/index.ts'
import { blockEventLoop } from '../helpers/block.ts'
import { applyDefaultTransport } from '../helpers/default-transport.ts'
import { type Memory, measureMemory } from '../helpers/memory.ts'

applyDefaultTransport()

/** The interface that this daemon provides. */
export interface Faults {
  /** Logs `token`, which must not happen twice, and returns the process id. */
  mark(token: string): number
  /** A one-way version of {@link mark}. */
  tell(token: string): void
  /** A version of {@link mark} that takes `milliseconds`. */
  slowly(token: string, milliseconds: number): Promise<number>
  /** A version of {@link mark} that returns after SIGUSR2. */
  held(token: string): Promise<number>
  never(): Promise<void>
  /**
   * Blocks the event loop until `path` exists, and then for 500 ms more, so that earlier messages can arrive.
   */
  busy(path: string): void
  size(bytes: Uint8Array): number
  /** Returns a string of `size` bytes. */
  page(size: number): string
  /** Returns the peak resident memory of the process, in bytes. */
  peak(): number
  memory(): Promise<Memory>
  /** Waits for SIGUSR2 before the tick `heldAt`. */
  ticks(count: number, heldAt?: number): AsyncGenerator<number>
  /** Yields buffers indefinitely. {@link made} returns their number. */
  pages(): AsyncGenerator<Uint8Array>
  made(): number
  /** Returns an object by reference. {@link lent} returns how many of these objects are still alive. */
  lend(): { use(): number }
  lent(): number
  statistics(): Daemon['statistics']
}

const [, , address = 'tcp://127.0.0.1:*', journal = '/dev/null', options = '{}'] = process.argv
const pause = (milliseconds: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, milliseconds))
const resumed = once(process, 'SIGUSR2')
let daemon: Daemon | undefined
let made = 0
const lent: WeakRef<object>[] = []

const faults: Faults = {
  mark(token) {
    appendFileSync(journal, `${token}\n`)
    return process.pid
  },
  tell(token) {
    appendFileSync(journal, `${token}\n`)
  },
  async slowly(token, milliseconds) {
    appendFileSync(journal, `${token}\n`)
    await pause(milliseconds)
    return process.pid
  },
  async held(token) {
    appendFileSync(journal, `${token}\n`)
    await resumed
    return process.pid
  },
  never: () => new Promise(() => undefined),
  busy(path) {
    appendFileSync(journal, 'busy\n')
    while (!existsSync(path)) blockEventLoop(5)
    blockEventLoop(500)
  },
  size: (bytes) => bytes.length,
  page: (size) => 'x'.repeat(size),
  peak: () => 1024 * Number(/VmHWM:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))?.[1]),
  memory: measureMemory,
  async *ticks(count, heldAt = count) {
    for (let tick = 0; tick < count; tick++) {
      if (tick === heldAt) await resumed
      yield tick
      await pause(1)
    }
  },
  async *pages() {
    for (;;) {
      made++
      yield Buffer.alloc(100_000)
    }
  },
  made: () => made,
  lend() {
    const made = expose({ use: () => 1 })
    lent.push(new WeakRef(made))
    return made
  },
  lent() {
    collectGarbage()
    return lent.filter((each) => each.deref() !== undefined).length
  },
  statistics: () => daemon?.statistics ?? { sessions: 0, running: 0, malformed: 0 },
}

if (process.argv[1] === import.meta.filename) {
  daemon = await Daemon.start({
    address,
    heartbeat: { interval: 200, timeout: 60_000 },
    insecure: true,
    linger: 60_000,
    service: '/com/foo/faults',
    ...(JSON.parse(options) as Partial<DaemonOptions>),
  })
  daemon.provide('com.foo.faults', faults, { methods: { tell: { oneway: true } } })
  await daemon.registered
  process.once('SIGTERM', () => void daemon?.close())
  console.log(daemon.address)
}
