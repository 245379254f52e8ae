// Pulls tasks from a queue and runs them on this program's engines.

import { randomUUID } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { hostname } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import type { Consumer, JsMsg } from '@nats-io/jetstream'
import type { Engines } from '../engines/engines.ts'
import { createNoEngineError } from '../schedule/languages.ts'
import { Capacity } from './capacity.ts'
import { Delivery } from './delivery.ts'
import { createLossFailure, toDeathFailure, toFailure } from './failure.ts'
import { DEFAULTS, type ServeOptions } from './options.ts'
import type { WorkerName } from './payload.ts'
import { checkSize } from './payload.ts'
import { PullRequests } from './requests.ts'
import { NoEngineFree, Runner } from './runner.ts'
import type { Store } from './store.ts'

/**
 * How long a task that must run alone waits for the running tasks to finish. The wait is limited because they
 * might never finish.
 */
const ISOLATION_WAIT_MS = 10_000
/** The delay before retrying a failed pull request. */
const RETRY_DELAY_MS = 250
/** The timeout for returning a task to the queue. If that fails, the server redelivers it after `ackWait`. */
const REQUEUE_TIMEOUT_MS = 2000

export class Worker {
  readonly #name: WorkerName = { id: randomUUID(), place: `on ${hostname()} (process ${process.pid})` }
  readonly #store: Store
  readonly #runner: Runner
  readonly #graceMs: number
  readonly #capacity: Capacity
  readonly #requests = new PullRequests()
  /** One promise for each running task, which resolves when the task ends. */
  readonly #runningTasks = new Set<Promise<void>>()
  /** The task that must run alone. No other task starts while it is set. */
  #isolatedTask: Delivery | null = null
  /** The tasks that this worker holds, keyed by sequence number. */
  readonly #heldMessages = new Map<number, JsMsg>()
  /** Aborted when the worker stops accepting tasks. */
  readonly #pullController = new AbortController()
  /** Aborted when the running tasks must stop as well. */
  readonly #taskController = new AbortController()
  /** The number of tasks that are held or requested. */
  #reservedCount = 0
  #failure: { error: unknown } | null = null
  #resolveStopped: () => void = () => {}

  constructor(store: Store, engines: Engines, { grace = DEFAULTS.grace }: ServeOptions) {
    this.#store = store
    this.#runner = new Runner(engines)
    this.#graceMs = grace
    this.#capacity = new Capacity(engines)
    // Lift the listener limit, because each running task adds a listener
    setMaxListeners(0, this.#taskController.signal)
  }

  /** Resolves when the signal has been aborted and the worker holds no more tasks. */
  async serve(signal: AbortSignal): Promise<void> {
    if (signal.aborted) return
    const stop = () => this.#beginShutdown()
    signal.addEventListener('abort', stop, { once: true })
    const consumer = await this.#store.connection.retry(() => this.#store.getConsumer(), signal)
    const { config } = await consumer.info(true)
    const report = () => this.#sendHeartbeats(consumer)
    const timer = setInterval(report, (config.ack_wait ?? 30e9) / 3e6)
    const unsubscribe = this.#store.connection.onReconnect(() => {
      report()
      // Close the pull requests, so that new ones are made. The server may have lost them, and the NATS
      // client would be slow to notice
      this.#requests.close()
    })
    await new Promise<void>((resolve) => {
      this.#resolveStopped = resolve
      this.#refill(consumer)
    })
    clearInterval(timer)
    unsubscribe()
    this.#runner.release()
    this.#taskController.abort()
    signal.removeEventListener('abort', stop)
    if (this.#failure !== null) throw this.#failure.error
  }

  #beginShutdown(): void {
    if (this.#pullController.signal.aborted) return
    this.#pullController.abort()
    this.#requests.drain()
    const timer = setTimeout(() => this.#taskController.abort(), this.#graceMs)
    this.#taskController.signal.addEventListener('abort', () => clearTimeout(timer))
  }

  #fail(error: unknown): void {
    this.#failure ??= { error }
    this.#beginShutdown()
  }

  /** Sends the server a heartbeat for each held task. */
  #sendHeartbeats(consumer: Consumer): void {
    for (const message of this.#heldMessages.values()) message.working()
    // Engines may have been added in the meantime
    this.#refill(consumer)
  }

  /** Requests as many tasks as the worker has capacity for. */
  #refill(consumer: Consumer): void {
    if (this.#pullController.signal.aborted) {
      if (this.#reservedCount === 0) this.#resolveStopped()
      return
    }
    if (this.#isolatedTask !== null) return
    const room = this.#capacity.getRoom(this.#reservedCount)
    if (room > 0) void this.#pull(consumer, room)
    else if (this.#capacity.size === 0) this.#fail(createNoEngineError(null, []))
  }

  /** Pulls `count` tasks, or fewer if the request expires first. */
  async #pull(consumer: Consumer, count: number): Promise<void> {
    let unused = count
    const release = (places: number) => {
      this.#reservedCount -= places
      this.#refill(consumer)
    }
    this.#reservedCount += count
    try {
      const request = await this.#requests.add(consumer, count)
      if (this.#pullController.signal.aborted || this.#isolatedTask !== null) this.#requests.drain()
      for await (const message of request) {
        unused--
        void this.#run(message).finally(() => release(1))
      }
    } catch (error) {
      if (this.#store.connection.nats.isClosed()) this.#fail(error)
      await delay(RETRY_DELAY_MS, undefined, { signal: this.#pullController.signal }).catch(() => {})
    }
    release(unused)
  }

  async #run(message: JsMsg): Promise<void> {
    // Servers occasionally deliver a message twice
    if (this.#heldMessages.has(message.seq)) return
    this.#heldMessages.set(message.seq, message)
    const delivery = new Delivery(this.#store, message, this.#name)
    try {
      if (this.#pullController.signal.aborted)
        await delivery.requeue(false, AbortSignal.timeout(REQUEUE_TIMEOUT_MS))
      else await this.#admit(delivery)
    } catch (error) {
      // Stop pulling first, or the returned task would be delivered here again
      if (!this.#taskController.signal.aborted) this.#fail(error)
      await delivery.requeue(false, AbortSignal.timeout(REQUEUE_TIMEOUT_MS))
    } finally {
      this.#heldMessages.delete(message.seq)
      if (this.#isolatedTask === delivery) this.#isolatedTask = null
    }
  }

  async #admit(delivery: Delivery): Promise<void> {
    const { signal } = this.#taskController
    const isSuspect = await delivery.isSuspect(signal)
    if (this.#isolatedTask !== null) return delivery.requeue(false, signal)
    if (isSuspect) {
      this.#isolatedTask = delivery
      this.#requests.drain()
      const timeout = delay(ISOLATION_WAIT_MS, undefined, { signal: this.#pullController.signal, ref: false })
      await Promise.race([Promise.allSettled(this.#runningTasks), timeout.catch(() => {})])
      if (this.#pullController.signal.aborted) return delivery.requeue(false, signal)
    }
    const running = this.#handle(delivery)
    this.#runningTasks.add(running)
    await running.finally(() => this.#runningTasks.delete(running))
  }

  async #handle(delivery: Delivery): Promise<void> {
    const { signal } = this.#taskController
    const start = performance.now()
    const decision = await delivery.begin(signal)
    if (decision === 'taken') return
    if (decision === 'done') return delivery.acknowledge()
    if (decision === 'spent') return delivery.fail(createLossFailure(delivery), signal)
    if (delivery.decodeProblem !== null)
      return delivery.fail({ kind: 'travel', message: delivery.decodeProblem }, signal)
    // This throws if no engine runs the task's language. The worker then stops, so that it does not keep
    // taking such tasks from workers that can run them
    this.#runner.checkLanguage(delivery.task)
    const begun = performance.now()
    try {
      const { frames, averageMs } = await this.#runner.run(delivery.task, signal)
      const ran = performance.now() - begun
      await delivery.succeed(
        frames,
        (data) => checkSize('The result', data, this.#store.connection.maxPayloadBytes),
        signal,
      )
      // The overhead is the time spent on this task's messages, plus 50% for requesting the next task
      this.#capacity.recordTask(averageMs, 1.5 * (performance.now() - start - ran))
    } catch (error) {
      await this.#handleFailure(delivery, error)
    }
  }

  async #handleFailure(delivery: Delivery, error: unknown): Promise<void> {
    const { signal } = this.#taskController
    signal.throwIfAborted()
    if (error instanceof NoEngineFree) {
      this.#capacity.reset()
      this.#requests.drain()
      return delivery.requeue(false, signal)
    }
    const death = toDeathFailure(error, delivery)
    if (death !== null && delivery.attempts <= delivery.task.retries) return delivery.requeue(true, signal)
    const failure = death ?? toFailure(error, delivery.task)
    if (failure === null) throw error
    await delivery.fail(failure, signal)
  }
}
