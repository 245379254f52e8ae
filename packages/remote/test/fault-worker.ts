// A daemon in a process of its own: `fault-worker.ts ADDRESS JOURNAL [OPTIONS]`, of which the last are those of a daemon as JSON. Writes
// down what it does, so that it can be counted when it was killed. Says its address; ends in good order on SIGTERM.

import { once } from 'node:events'
import { appendFileSync, existsSync, readFileSync } from 'node:fs'
import { collectGarbage } from '../../../test/helpers/gc.ts'
import { Daemon, type DaemonOptions, expose } from '../src/index.ts'
import { block } from './helpers/block.ts'
import { type Memory, memory } from './helpers/memory.ts'

/** What clients of it call. */
export interface Faults {
  /** Does something that must not be done twice; answers who has done it. */
  mark(token: string): number
  /** {@link mark} for whose answer nobody waits. */
  tell(token: string): void
  /** {@link mark} that takes its time. */
  slowly(token: string, milliseconds: number): Promise<number>
  /** {@link mark} that returns after SIGUSR2. */
  held(token: string): Promise<number>
  never(): Promise<void>
  /** Holds up the event loop until there is a file, and then as long as what was sent before may take to come. */
  busy(path: string): void
  size(bytes: Uint8Array): number
  /** Bytes of a text. */
  page(size: number): string
  /** The most bytes that the process ever had in memory. */
  peak(): number
  memory(): Promise<Memory>
  /** Waits for SIGUSR2 before the tick `heldAt`. */
  ticks(count: number, heldAt?: number): AsyncGenerator<number>
  /** Bytes without end; how many there were is told by {@link made}. */
  pages(): AsyncGenerator<Uint8Array>
  made(): number
  /** An object by reference; how many are still there is told by {@link lent}. */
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
    while (!existsSync(path)) block(5)
    block(500)
  },
  size: (bytes) => bytes.length,
  page: (size) => 'x'.repeat(size),
  peak: () => 1024 * Number(/VmHWM:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))?.[1]),
  memory,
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
    heartbeat: { interval: 200, timeout: 2000 },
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
