// A map whose source a test feeds in steps, so that the test knows which items form groups, even on a busy machine.

import { deepEqual, ok } from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { PassThrough } from 'node:stream'
import { connect, type NatsConnection } from '@nats-io/transport-node'
import type { BatchOptions, JetStreamQueue, QueueOptions, SettledItem } from '../../src/jetstream.ts'
import { range } from '../items.ts'

export const GROUP = 64
export const MODES = ['with groups', 'without groups'] as const
export type Mode = (typeof MODES)[number]

export interface Item {
  n: number
  does?: string | undefined
}

export interface Value {
  n: number
  /** Differs for each run of the item. */
  token: number
}

/** Logs its run, and behaves as the item says. With `waits`, it runs until the file `log.go` exists. */
export function work({ n, does }: Item, log: string): unknown {
  const fs = process.getBuiltinModule('fs')
  const sleep = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
  fs.appendFileSync(log, `${n}\n`)

  if (does === 'throws') throw new RangeError(`item ${n}`)
  if (does === 'kills worker') process.kill(process.ppid, 'SIGKILL')
  if (does?.startsWith('kills')) process.kill(process.pid, 'SIGKILL')
  if (does === 'returns a function') return sleep
  if (does === 'returns 2 MB') return 'x'.repeat(2_000_000)
  if (does === 'is slow') sleep(120)
  if (does === 'hangs') return new Promise(() => {})
  while (does === 'waits' && !fs.existsSync(`${log}.go`)) sleep(120)
  return { n, token: Math.random() }
}

export interface FedMapOptions {
  mode: Mode
  queue: JetStreamQueue
  /** The options with which the queue was opened. */
  place: QueueOptions
  log: string
  task?: (item: Item, ...args: never[]) => unknown
  options?: Partial<BatchOptions>
}

export class FedMap implements AsyncDisposable {
  /** All items so far. */
  readonly items: Item[] = []
  /** The outcomes that have been read. */
  readonly outcomes: SettledItem<unknown>[] = []
  readonly options: BatchOptions
  /** The index of the first item after the warm-up. */
  start = 0
  readonly #source = new PassThrough({ objectMode: true })
  readonly #results: AsyncIterator<SettledItem<unknown>>
  readonly #client: NatsConnection
  readonly #log: string
  readonly #submitted = new Set<number>()

  private constructor(
    { mode, queue, place, log, task = work, options }: FedMapOptions,
    client: NatsConnection,
  ) {
    writeFileSync(log, '')
    this.#log = log
    this.#client = client
    this.options = { id: 'a', args: [log], window: mode === 'with groups' ? 1000 : 191, ...options }
    this.#results = queue.map(task, this.#source, this.options).settled()
    client.subscribe(`czmq.${place.name}.task.a.*`, {
      callback: (_, { subject }) => void this.#submitted.add(Number(subject.split('.').at(-1))),
    })
  }

  /** Starts a map, and runs plain items until its next ones will form groups. A worker must be serving the queue. */
  static async start(settings: FedMapOptions): Promise<FedMap> {
    const { name: _, ackWait: __, ...login } = settings.place
    const map = new FedMap(settings, await connect(login))
    await map.#client.flush()
    for (let isWarm = false; !isWarm;) {
      ok(map.items.length < 10_000, 'The map forms no group')
      map.feed(GROUP)
      await map.read()
      isWarm = settings.mode === 'without groups' || (await map.findTasks()).singles.length === 0
      map.start = map.items.length
    }
    return map
  }

  /** Adds items. `odd` gives the behaviour of some, by their position after the warm-up. */
  feed(count: number, odd: Record<number, string> = {}): void {
    for (const _ of range(count)) {
      const n = this.items.length
      const does = odd[n - this.start]
      this.items.push(does === undefined ? { n } : { n, does })
      this.#source.write(this.items.at(-1))
    }
  }

  /** Reads the outcomes of all items so far, and checks their order. */
  async read(): Promise<void> {
    while (this.outcomes.length < this.items.length) {
      const { value: outcome } = await this.#results.next()
      deepEqual(outcome.index, this.outcomes.length)
      if (outcome.status === 'fulfilled') deepEqual(outcome.value.n, outcome.index)
      this.outcomes.push(outcome)
    }
  }

  /** Ends the source, and reads the remaining outcomes. */
  async finish(): Promise<void> {
    this.#source.end()
    await this.read()
    ok((await this.#results.next()).done)
  }

  /** Returns the single tasks that were submitted after the warm-up, by position, and the number of groups. */
  async findTasks(): Promise<{ singles: number[]; groups: number }> {
    await this.#client.flush()
    const indexes = [...this.#submitted].sort((one, other) => one - other)
    return {
      singles: indexes.filter((index) => index >= this.start).map((index) => index - this.start),
      groups: indexes.filter((index) => index < -this.start / GROUP).length,
    }
  }

  /** Returns the positions of the items that have run after the warm-up, once for each run. */
  get runs(): number[] {
    const lines = readFileSync(this.#log, 'utf8').split('\n').slice(0, -1)
    return lines.map((line) => Number(line) - this.start).filter((position) => position >= 0)
  }

  countRuns(position: number): number {
    return this.runs.filter((each) => each === position).length
  }

  /** Lets the items with `waits` finish. */
  release(): void {
    writeFileSync(`${this.#log}.go`, '')
  }

  /** Returns the name or code of each error, by its position after the warm-up. */
  describeFailures(outcomes = this.outcomes): Record<number, string> {
    const failures = outcomes.filter((outcome) => outcome.status === 'rejected')
    const describe = ({ name, code }: NodeJS.ErrnoException) => (name === 'Error' ? String(code) : name)
    return Object.fromEntries(
      failures.map(({ index, reason }) => [index - this.start, describe(reason as Error)]),
    )
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.release()
    await this.#client.close()
  }
}

/** Returns the values of the fulfilled outcomes, and null for the others. */
export function toValues(outcomes: readonly SettledItem<unknown>[]): unknown[] {
  return outcomes.map((outcome) => (outcome.status === 'fulfilled' ? outcome.value : null))
}
