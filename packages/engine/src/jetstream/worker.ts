// Takes tasks from a queue for the engines of this program.

import { randomUUID } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { hostname } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import type { Consumer, ConsumerMessages, JsMsg } from '@nats-io/jetstream'
import { Engine } from '../engines/engine.ts'
import type { Engines } from '../engines/engines.ts'
import { noEngine, speaks } from '../schedule/languages.ts'
import { Capacity } from './capacity.ts'
import { deathOf, failureOf, lossOf } from './failure.ts'
import { DEFAULTS, type ServeOptions } from './options.ts'
import type { WorkerName } from './payload.ts'
import { checkSize } from './payload.ts'
import { remoteFunction } from './remote-function.ts'
import type { Store } from './store.ts'
import { Turn } from './turn.ts'

/** Milliseconds that a request for a task stands. */
const EXPIRES = 10_000
/** Milliseconds before the next request after one that has failed. */
const PAUSE = 250
/** Milliseconds for giving a task back. Without it, the server waits for its time to acknowledge. */
const GIVE_BACK = 2000

export class Worker {
  readonly #name: WorkerName = { id: randomUUID(), place: `on ${hostname()} (process ${process.pid})` }
  readonly #store: Store
  readonly #engines: Engines
  readonly #grace: number
  readonly #capacity: Capacity
  /** Standing requests for tasks. */
  readonly #requests = new Set<ConsumerMessages>()
  /** Tasks that are here, by the numbers of their messages. */
  readonly #held = new Map<number, JsMsg>()
  /** No more tasks are wanted. */
  readonly #stop = new AbortController()
  /** Running tasks must end, too. */
  readonly #halt = new AbortController()
  /** Tasks that are here or asked for. */
  #reserved = 0
  #failure: { error: unknown } | null = null
  #ended: () => void = () => {}

  constructor(store: Store, engines: Engines, { grace = DEFAULTS.grace }: ServeOptions) {
    this.#store = store
    this.#engines = engines
    this.#grace = grace
    this.#capacity = new Capacity(engines)
    // Each task listens
    setMaxListeners(0, this.#halt.signal)
  }

  /** Resolves when the signal was aborted and no task is left here. */
  async serve(signal: AbortSignal): Promise<void> {
    if (signal.aborted) return
    const stop = () => this.#end()
    signal.addEventListener('abort', stop, { once: true })
    const consumer = await this.#store.connection.persist(() => this.#store.consumer(), signal)
    const { config } = await consumer.info(true)
    const report = () => this.#report(consumer)
    const timer = setInterval(report, (config.ack_wait ?? 30e9) / 3e6)
    const forget = this.#store.connection.onReconnect(() => {
      report()
      // The server may not know them any more, and the client would find out late
      this.#withdrawRequests()
    })
    await new Promise<void>((resolve) => {
      this.#ended = resolve
      this.#refill(consumer)
    })
    clearInterval(timer)
    forget()
    this.#halt.abort()
    signal.removeEventListener('abort', stop)
    if (this.#failure !== null) throw this.#failure.error
  }

  #end(): void {
    if (this.#stop.signal.aborted) return
    this.#stop.abort()
    this.#withdrawRequests()
    const timer = setTimeout(() => this.#halt.abort(), this.#grace)
    this.#halt.signal.addEventListener('abort', () => clearTimeout(timer))
  }

  #withdrawRequests(): void {
    for (const request of this.#requests) void request.close()
  }

  #fail(error: unknown): void {
    this.#failure ??= { error }
    this.#end()
  }

  /** Tells the server that the tasks are still worked on. */
  #report(consumer: Consumer): void {
    for (const message of this.#held.values()) message.working()
    // There may be new engines
    this.#refill(consumer)
  }

  /** Asks for as many tasks as there is room for. */
  #refill(consumer: Consumer): void {
    if (this.#stop.signal.aborted) {
      if (this.#reserved === 0) this.#ended()
      return
    }
    const room = this.#capacity.roomBeside(this.#reserved)
    if (room > 0) void this.#take(consumer, room)
    else if (this.#capacity.size === 0) this.#fail(noEngine(null, []))
  }

  /** Takes so many tasks, or fewer if the queue has no more for a while. */
  async #take(consumer: Consumer, count: number): Promise<void> {
    let unused = count
    const release = (places: number) => {
      this.#reserved -= places
      this.#refill(consumer)
    }
    this.#reserved += count
    try {
      for await (const message of await this.#request(consumer, count)) {
        unused--
        void this.#run(message).finally(() => release(1))
      }
    } catch (error) {
      if (this.#store.connection.nats.isClosed()) this.#fail(error)
      await delay(PAUSE, undefined, { signal: this.#stop.signal }).catch(() => {})
    }
    release(unused)
  }

  async #request(consumer: Consumer, count: number): Promise<ConsumerMessages> {
    const request = await consumer.fetch({ max_messages: count, expires: EXPIRES })
    this.#requests.add(request)
    void request.closed().then(() => this.#requests.delete(request))
    if (this.#stop.signal.aborted) void request.close()
    return request
  }

  async #run(message: JsMsg): Promise<void> {
    // Servers deliver a message twice at times
    if (this.#held.has(message.seq)) return
    this.#held.set(message.seq, message)
    const turn = new Turn(this.#store, message, this.#name)
    try {
      if (this.#stop.signal.aborted) await turn.giveBack(false, AbortSignal.timeout(GIVE_BACK))
      else await this.#handle(turn)
    } catch (error) {
      // First no more tasks, or this one would return at once
      if (!this.#halt.signal.aborted) this.#fail(error)
      await turn.giveBack(false, AbortSignal.timeout(GIVE_BACK))
    } finally {
      this.#held.delete(message.seq)
    }
  }

  async #handle(turn: Turn): Promise<void> {
    const { signal } = this.#halt
    const start = performance.now()
    const decision = await turn.begin(signal)
    if (decision === 'taken') return
    if (decision === 'done') return turn.drop()
    if (decision === 'spent') return turn.fail(lossOf(turn), signal)
    if (turn.unreadable !== null) return turn.fail({ kind: 'travel', message: turn.unreadable }, signal)
    const { task, known } = remoteFunction(turn.task)
    this.#checkLanguage(known)
    const { timeout, item } = turn.task
    const begun = performance.now()
    let ended = begun
    try {
      const engines = this.#engines.with({ signal, timeout: timeout ?? undefined })
      const value = await engines.run(task, item as never)
      ended = performance.now()
      await turn.succeed(
        value,
        (data) => checkSize('The result', data, this.#store.connection.largest),
        signal,
      )
    } catch (error) {
      await this.#failed(turn, error)
    }
    const around = performance.now() - start - (ended - begun)
    // The next task has to be asked for, too
    this.#capacity.learn(known.usual ?? Number.POSITIVE_INFINITY, 1.5 * around)
  }

  async #failed(turn: Turn, error: unknown): Promise<void> {
    const { signal } = this.#halt
    signal.throwIfAborted()
    const death = deathOf(error, turn)
    if (death !== null && turn.attempts <= turn.task.retries) return turn.giveBack(true, signal)
    const failure = death ?? failureOf(error, turn.task)
    if (failure === null) throw error
    await turn.fail(failure, signal)
  }

  /** A worker without the language stops, before it keeps the tasks from others. */
  #checkLanguage(known: Parameters<typeof speaks>[0]): void {
    const engineQueues = [...this.#engines].map(Engine.queueOf).filter((engineQueue) => !engineQueue.isGone)
    if (!engineQueues.some((engineQueue) => speaks(known, engineQueue))) throw noEngine(known, engineQueues)
  }
}
