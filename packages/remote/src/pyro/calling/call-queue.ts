import { abortedBy, onAbort } from '../../common/abort-signals.ts'
import { ServiceNotAvailable, Timeout } from '../../common/errors.ts'
import { after, isForEver } from '../../common/timer.ts'
import type { Members } from '../../interface/members.ts'
import { asCalled, copyOf } from '../../protocol/error-codec.ts'
import type { Connection } from './connection.ts'

/** Work that needs the connection to itself. */
export interface Task {
  readonly run: (connection: Connection) => Promise<unknown>
  /** Whether it is sent without a reply. Such tasks are still run when the client is closed. */
  readonly isOneway?: ((members: Members) => boolean) | undefined
  readonly timeout: number
  readonly signal?: AbortSignal | undefined
}

interface Entry {
  /** Null once it is settled. */
  task: Task | null
  readonly resolve: (value: unknown) => void
  timer?: NodeJS.Timeout
  unlisten?: () => void
  next?: Entry
  /** Whether the connection ends after it. */
  isLast?: boolean
}

export interface QueueOptions {
  readonly label: string
  readonly connectTimeout: number
  readonly connect: (signal: AbortSignal) => Promise<Connection>
}

/** How long `close` sends one-way calls. A call that runs gets half of it; they then use a new connection. */
const FLUSH = 1000

/** Runs the calls of one proxy in their order, and keeps its connection. Calls are never repeated. */
export class CallQueue {
  readonly #options: QueueOptions
  #connection: Connection | null = null
  #attempt: AbortController | null = null
  /** The entry that runs. */
  #first: Entry | undefined
  #last: Entry | undefined
  #drained: Promise<void> | undefined
  #isClosed = false

  constructor(options: QueueOptions) {
    this.#options = options
  }

  /** Those of the latest connection. */
  get members(): Members | null {
    return this.#connection?.members ?? null
  }

  get isIdle(): boolean {
    return this.#first === undefined
  }

  add(task: Task): Promise<unknown> {
    return new Promise((resolve) => {
      const { timeout, signal } = task
      if (this.#isClosed) throw closed()
      if (signal?.aborted) throw abortedBy(signal.reason)
      const entry: Entry = { task, resolve }
      if (this.#last) this.#last.next = entry
      this.#last = entry
      if (!this.#first) {
        this.#first = entry
        this.#drained = this.#drain()
      }
      if (!entry.task) return
      // The socket keeps the process alive. Without `unref`, Node makes its list of timers anew for each call
      if (!isForEver(timeout))
        entry.timer = after(timeout, () => this.#stop(entry, this.#late(timeout))).unref()
      if (signal) entry.unlisten = onAbort(signal, () => this.#stop(entry, abortedBy(signal.reason)))
    })
  }

  /** The first entry is not a parameter, which would keep all later ones, and their results, until the queue is empty. */
  async #drain(): Promise<void> {
    for (; this.#first; this.#first = this.#first.next) {
      const entry = this.#first
      try {
        const connection = !entry.task || this.#connection?.isOpen ? this.#connection : await this.#connect()
        if (connection && this.#isClosed && !entry.task?.isOneway?.(connection.members)) throw closed()
        if (connection) settle(entry, await entry.task?.run(connection))
      } catch (error) {
        fail(entry, error)
      }
      if (entry.isLast) this.#connection?.close()
    }
    this.#last = undefined
  }

  async #connect(): Promise<Connection> {
    const { connect, connectTimeout } = this.#options
    const attempt = new AbortController()
    this.#attempt = attempt
    const timer = after(connectTimeout, () => attempt.abort(this.#late(connectTimeout)))
    try {
      this.#connection = await connect(attempt.signal)
      return this.#connection
    } catch (cause) {
      const error: unknown = attempt.signal.aborted ? attempt.signal.reason : cause
      // Each of the calls that wait would take as long to fail
      if (this.#first?.task && error instanceof ServiceNotAvailable)
        for (const each of this.#entries().slice(1)) fail(each, copyOf(error))
      throw error
    } finally {
      clearTimeout(timer)
      this.#attempt = null
    }
  }

  #late(timeout: number): Error {
    return this.#attempt
      ? new ServiceNotAvailable(`${this.#options.label} could not be reached within ${timeout} ms`)
      : new Timeout(`There was no reply within ${timeout} ms`)
  }

  /** Pyro cannot cancel, so a call that runs ends the connection. */
  #stop(entry: Entry, error: Error): void {
    fail(entry, error)
    if (entry !== this.#first) return
    this.#attempt?.abort(error)
    this.#connection?.close(error)
  }

  #entries(): Entry[] {
    const all: Entry[] = []
    for (let each = this.#first; each; each = each.next) all.push(each)
    return all
  }

  /** Ends the connection after the calls that were made so far. */
  release(): void {
    if (this.#last) this.#last.isLast = true
    else this.#connection?.close()
  }

  /** Sends the one-way calls that wait, fails all others, and ends the connection. */
  async close(): Promise<void> {
    this.#isClosed = true
    const members = this.#attempt ? null : this.members
    const mayBeOneway = ({ task }: Entry): boolean =>
      task?.isOneway !== undefined && (!members || task.isOneway(members))
    const end = (): void => {
      for (const each of this.#entries().slice(this.#attempt ? 0 : 1)) fail(each, closed())
      this.#attempt?.abort(closed())
      this.#connection?.close()
    }
    if (!this.#entries().some(mayBeOneway)) end()
    const running = this.#first
    const skip = (): void => void (running?.task && !mayBeOneway(running) && this.#connection?.close())
    const timers = [after(FLUSH / 2, skip), after(FLUSH, end)]
    await this.#drained
    for (const each of timers) clearTimeout(each)
    end()
  }
}

const closed = (): Error => new ServiceNotAvailable('The Pyro client is closed')

function settle(entry: Entry, value: unknown): void {
  entry.task = null
  clearTimeout(entry.timer)
  entry.unlisten?.()
  entry.resolve(value)
}

function fail(entry: Entry, error: unknown): void {
  if (entry.task) settle(entry, asCalled(error))
}
