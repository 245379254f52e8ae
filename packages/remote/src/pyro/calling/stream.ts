import { anySignal } from '../../common/abort-signals.ts'
import { RemoteError } from '../../common/errors.ts'
import { DAEMON } from '../message.ts'
import { dict } from '../values/python.ts'
import type { Task } from './call-queue.ts'
import type { Request } from './connection.ts'

const DONE = { value: undefined, done: true } as const

/** Reads an iterator of Python, with one call for each item. As in other streams, an item may take any time. */
export class PyroStream implements AsyncIterableIterator<unknown> {
  readonly #id: string
  readonly #run: (task: Task) => Promise<unknown>
  readonly #left = new AbortController()
  readonly #signal: AbortSignal
  #isOver = false

  constructor(id: string, run: (task: Task) => Promise<unknown>, signal: AbortSignal | undefined) {
    this.#id = id
    this.#run = run
    this.#signal = signal ? anySignal(signal, this.#left.signal) : this.#left.signal
  }

  #request(method: string): Request {
    return { object: DAEMON, method, args: [this.#id], kwargs: dict({}), flags: 0 }
  }

  async next(): Promise<IteratorResult<unknown>> {
    if (this.#isOver) return DONE
    try {
      const value = await this.#run({
        run: async (connection) =>
          connection.resultOf(await connection.call(this.#request('get_next_stream_item'))),
        timeout: Number.POSITIVE_INFINITY,
        signal: this.#signal,
      })
      return { value, done: false }
    } catch (error) {
      if (this.#isOver) return DONE
      if (error instanceof RemoteError && error.type === 'StopIteration') {
        this.#isOver = true
        return { value: (error.data as unknown[])[0], done: true }
      }
      await this.return()
      throw error
    }
  }

  /** If an item is awaited, this ends the connection. */
  async return(): Promise<IteratorResult<unknown>> {
    if (this.#isOver) return DONE
    this.#isOver = true
    this.#left.abort()
    // If this fails, the daemon discards the stream 30 s after the connection has ended
    this.#run({
      run: (connection) => connection.send(this.#request('close_stream')),
      isOneway: () => true,
      timeout: Number.POSITIVE_INFINITY,
    }).catch(() => undefined)
    return DONE
  }

  [Symbol.asyncIterator](): this {
    return this
  }
}
