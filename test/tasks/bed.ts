// Dispatchers, workers and hand-written peers for tests in one process.

import assert from 'node:assert/strict'
import {
  Dealer,
  Dispatcher,
  type ServeOptions,
  type TaskHandler,
  type TaskPeer,
  TaskWorker,
} from '../../src/index.ts'

export const echo = <Value>(value: Value): Value => value
export const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index)

/** The error of a task, or one of its causes. */
export interface Failure extends Error {
  readonly cause: Failure
  readonly peer: TaskPeer
  readonly [field: string]: unknown
}

/** Resolves to the error of a call that must fail. */
export function failureOf(call: Promise<unknown>): Promise<Failure> {
  return call.then(
    () => assert.fail('the call has succeeded'),
    (error: Failure) => error,
  )
}

/** A message to a worker, as JSON. */
export interface RawOrder {
  id: string | null
  tasks: unknown[]
  [key: string]: unknown
}

/** A peer that speaks the wire format by hand. */
export class RawWorker {
  readonly socket = new Dealer({ linger: 0 })

  receive(): Promise<RawOrder> {
    return this.socket.receiveJson<RawOrder>()
  }

  /** Answers the greeting. */
  async join(fields: object = {}): Promise<void> {
    const { id } = await this.receive()
    await this.socket.sendJson({ id, results: [], ...fields })
  }
}

/** A dispatcher with its workers. Disposing of it closes all of them. */
export class Bed<Task = unknown, Result = unknown> {
  readonly tasks: Dispatcher<Task, Result>
  readonly address: string
  readonly #sockets: { close(): void }[] = []
  readonly #services: Promise<void>[] = []

  constructor(address = 'tcp://127.0.0.1:*', tasks = new Dispatcher<Task, Result>()) {
    this.tasks = tasks
    this.address = tasks.bindSync(address)
  }

  serve(
    handler: TaskHandler<Task, Result>,
    options?: ServeOptions,
    worker = new TaskWorker<Task, Result>({ reconnectInterval: 5 }),
  ): { worker: TaskWorker<Task, Result>; serving: Promise<void> } {
    worker.connect(this.address)
    const serving = worker.serve(handler, options)
    this.#sockets.push(worker)
    this.#services.push(serving)
    return { worker, serving }
  }

  connectRaw(): RawWorker {
    const raw = new RawWorker()
    raw.socket.connect(this.address)
    this.#sockets.push(raw.socket)
    return raw
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of [this.tasks, ...this.#sockets]) socket.close()
    await Promise.allSettled(this.#services)
  }
}

/** A handler whose tasks run until they are released or aborted. */
export class Gate<Task> {
  readonly started: Task[] = []
  readonly aborted: Task[] = []
  readonly #opened = Promise.withResolvers<void>()

  readonly handler: TaskHandler<Task, Task> = (task, { signal }) => {
    this.started.push(task)
    return new Promise((resolve) => {
      signal.addEventListener('abort', () => {
        this.aborted.push(task)
        resolve(task)
      })
      void this.#opened.promise.then(() => resolve(task))
    })
  }

  open(): void {
    this.#opened.resolve()
  }
}

/** An endless input that counts its items. */
export class Numbers {
  taken = 0
  isClosed = false;

  *[Symbol.iterator](): Generator<number> {
    try {
      for (;;) yield this.taken++
    } finally {
      this.isClosed = true
    }
  }
}
