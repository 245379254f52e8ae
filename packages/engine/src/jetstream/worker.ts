// Pulls tasks from a queue and runs them on this program's engines.

import { randomUUID } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { hostname } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import type { Consumer, JsMsg } from '@nats-io/jetstream'
import type { Engines } from '../engines/engines.ts'
import { noEngine } from '../schedule/languages.ts'
import { Capacity } from './capacity.ts'
import { deathOf, failureOf, lossOf } from './failure.ts'
import { DEFAULTS, type ServeOptions } from './options.ts'
import type { WorkerName } from './payload.ts'
import { checkSize } from './payload.ts'
import { Requests } from './requests.ts'
import { NoEngineFree, Runner } from './runner.ts'
import type { Store } from './store.ts'
import { Turn } from './turn.ts'

/** How long a task that must run alone waits for the running tasks, which might never finish. */
const UNTIL_ALONE = 10_000
/** The delay before retrying a failed pull request. */
const PAUSE = 250
/** The timeout for returning a task to the queue. If that fails, the server redelivers it after `ackWait`. */
const GIVE_BACK = 2000

export class Worker {
  readonly #name: WorkerName = { id: randomUUID(), place: `on ${hostname()} (process ${process.pid})` }
  readonly #store: Store
  readonly #runner: Runner
  readonly #grace: number
  readonly #capacity: Capacity
  readonly #requests = new Requests()
  /** One promise for each running task, which resolves when the task ends. */
  readonly #running = new Set<Promise<void>>()
  /** The task that must run alone. No other task starts while it is set. */
  #alone: Turn | null = null
  /** The tasks that this worker holds, keyed by sequence number. */
  readonly #held = new Map<number, JsMsg>()
  /** Aborted when the worker stops accepting tasks. */
  readonly #stop = new AbortController()
  /** Aborted when the running tasks must stop as well. */
  readonly #halt = new AbortController()
  /** The number of tasks that are held or requested. */
  #reserved = 0
  #failure: { error: unknown } | null = null
  #ended: () => void = () => {}

  constructor(store: Store, engines: Engines, { grace = DEFAULTS.grace }: ServeOptions) {
    this.#store = store
    this.#runner = new Runner(engines)
    this.#grace = grace
    this.#capacity = new Capacity(engines)
    // Each running task adds a listener
    setMaxListeners(0, this.#halt.signal)
  }

  /** Resolves when the signal has been aborted and the worker holds no more tasks. */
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
      // The server may have lost the pull requests, and the client would be slow to notice
      this.#requests.close()
    })
    await new Promise<void>((resolve) => {
      this.#ended = resolve
      this.#refill(consumer)
    })
    clearInterval(timer)
    forget()
    this.#runner.release()
    this.#halt.abort()
    signal.removeEventListener('abort', stop)
    if (this.#failure !== null) throw this.#failure.error
  }

  #end(): void {
    if (this.#stop.signal.aborted) return
    this.#stop.abort()
    this.#requests.drain()
    const timer = setTimeout(() => this.#halt.abort(), this.#grace)
    this.#halt.signal.addEventListener('abort', () => clearTimeout(timer))
  }

  #fail(error: unknown): void {
    this.#failure ??= { error }
    this.#end()
  }

  /** Sends the server a heartbeat for each held task. */
  #report(consumer: Consumer): void {
    for (const message of this.#held.values()) message.working()
    // Engines may have been added in the meantime
    this.#refill(consumer)
  }

  /** Requests as many tasks as the worker has capacity for. */
  #refill(consumer: Consumer): void {
    if (this.#stop.signal.aborted) {
      if (this.#reserved === 0) this.#ended()
      return
    }
    if (this.#alone !== null) return
    const room = this.#capacity.roomBeside(this.#reserved)
    if (room > 0) void this.#take(consumer, room)
    else if (this.#capacity.size === 0) this.#fail(noEngine(null, []))
  }

  /** Pulls `count` tasks, or fewer if the request expires first. */
  async #take(consumer: Consumer, count: number): Promise<void> {
    let unused = count
    const release = (places: number) => {
      this.#reserved -= places
      this.#refill(consumer)
    }
    this.#reserved += count
    try {
      const request = await this.#requests.add(consumer, count)
      if (this.#stop.signal.aborted || this.#alone !== null) this.#requests.drain()
      for await (const message of request) {
        unused--
        void this.#run(message).finally(() => release(1))
      }
    } catch (error) {
      if (this.#store.connection.nats.isClosed()) this.#fail(error)
      await delay(PAUSE, undefined, { signal: this.#stop.signal }).catch(() => {})
    }
    release(unused)
  }

  async #run(message: JsMsg): Promise<void> {
    // Servers occasionally deliver a message twice
    if (this.#held.has(message.seq)) return
    this.#held.set(message.seq, message)
    const turn = new Turn(this.#store, message, this.#name)
    try {
      if (this.#stop.signal.aborted) await turn.giveBack(false, AbortSignal.timeout(GIVE_BACK))
      else await this.#admit(turn)
    } catch (error) {
      // Stop pulling first, or the returned task would be delivered here again
      if (!this.#halt.signal.aborted) this.#fail(error)
      await turn.giveBack(false, AbortSignal.timeout(GIVE_BACK))
    } finally {
      this.#held.delete(message.seq)
      if (this.#alone === turn) this.#alone = null
    }
  }

  async #admit(turn: Turn): Promise<void> {
    const { signal } = this.#halt
    const isSuspect = await turn.isSuspect(signal)
    if (this.#alone !== null) return turn.giveBack(false, signal)
    if (isSuspect) {
      this.#alone = turn
      this.#requests.drain()
      const patience = delay(UNTIL_ALONE, undefined, { signal: this.#stop.signal, ref: false })
      await Promise.race([Promise.allSettled(this.#running), patience.catch(() => {})])
      if (this.#stop.signal.aborted) return turn.giveBack(false, signal)
    }
    const running = this.#handle(turn)
    this.#running.add(running)
    await running.finally(() => this.#running.delete(running))
  }

  async #handle(turn: Turn): Promise<void> {
    const { signal } = this.#halt
    const start = performance.now()
    const decision = await turn.begin(signal)
    if (decision === 'taken') return
    if (decision === 'done') return turn.drop()
    if (decision === 'spent') return turn.fail(lossOf(turn), signal)
    if (turn.unreadable !== null) return turn.fail({ kind: 'travel', message: turn.unreadable }, signal)
    // A worker without the task's language stops, so that it does not keep such tasks from other workers
    this.#runner.checkLanguage(turn.task)
    const begun = performance.now()
    try {
      const { frames, usual } = await this.#runner.run(turn.task, signal)
      const ran = performance.now() - begun
      await turn.succeed(
        frames,
        (data) => checkSize('The result', data, this.#store.connection.largest),
        signal,
      )
      // The factor 1.5 accounts for the request for the next task
      this.#capacity.learn(usual, 1.5 * (performance.now() - start - ran))
    } catch (error) {
      await this.#failed(turn, error)
    }
  }

  async #failed(turn: Turn, error: unknown): Promise<void> {
    const { signal } = this.#halt
    signal.throwIfAborted()
    if (error instanceof NoEngineFree) {
      this.#capacity.reset()
      this.#requests.drain()
      return turn.giveBack(false, signal)
    }
    const death = deathOf(error, turn)
    if (death !== null && turn.attempts <= turn.task.retries) return turn.giveBack(true, signal)
    const failure = death ?? failureOf(error, turn.task)
    if (failure === null) throw error
    await turn.fail(failure, signal)
  }
}
