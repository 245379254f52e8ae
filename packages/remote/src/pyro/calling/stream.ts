import { anySignal } from '../../common/abort-signals.ts'
import { RemoteError } from '../../common/errors.ts'
import { DAEMON } from '../message.ts'
import type { Task } from './call-queue.ts'

const DONE = { value: undefined, done: true } as const

/** Reads an iterator of Python, with one call for each item. As in other streams, an item may take any time. */
export class PyroStream implements AsyncIterableIterator<unknown> {
  readonly #id: string
  readonly #run: (task: Task) => Promise<unknown>
  readonly #over = new AbortController()
  readonly #signal: AbortSignal

  constructor(id: string, run: (task: Task) => Promise<unknown>, signal: AbortSignal | undefined) {
    this.#id = id
    this.#run = run
    this.#signal = signal ? anySignal(signal, this.#over.signal) : this.#over.signal
  }

  async next(): Promise<IteratorResult<unknown>> {
    const request = { object: DAEMON, method: 'get_next_stream_item', args: [this.#id] }
    const run: Task['run'] = async (connection) => connection.resultOf(await connection.call(request))
    try {
      return { value: await this.#run({ run, signal: this.#signal }), done: false }
    } catch (error) {
      if (this.#over.signal.aborted) return DONE
      if (error instanceof RemoteError && error.type === 'StopIteration') {
        this.#over.abort()
        return { value: (error.data as unknown[])[0], done: true }
      }
      await this.return()
      throw error
    }
  }

  /** If an item is awaited, this ends the connection. */
  async return(): Promise<IteratorResult<unknown>> {
    if (this.#over.signal.aborted) return DONE
    this.#over.abort()
    const request = { object: DAEMON, method: 'close_stream', args: [this.#id] }
    // If this fails, the daemon discards the stream 30 s after the connection has ended
    this.#run({ run: (connection) => connection.send(request), isOneway: () => true }).catch(() => undefined)
    return DONE
  }

  [Symbol.asyncIterator](): this {
    return this
  }
}
