// Joins a dispatcher's socket, its scheduler and its calls.

import { CzmqError, type ErrorCode } from '../common/errors.ts'
import { clearTimeout, monotonicTime, nextTick, setTimeout } from '../common/timers.ts'
import { warnOncePerMessage } from '../common/warnings.ts'
import { type Internals, internals, type Socket } from '../sockets/base/socket.ts'
import { Links } from './links.ts'
import { Scheduler } from './scheduler.ts'
import { takeSnapshot } from './snapshots.ts'
import { Task, type TaskOwner } from './task.ts'
import { encode } from './values.ts'
import { WINDOW_MS } from './window.ts'

/** How long tasks without a timeout wait in silence for a worker. */
const WARNING_DELAY_MS = 10_000

/** A call that takes its items over time. */
export interface Feeder {
  /** Whether the program is waiting for the call. */
  readonly isAwaited: boolean
  /** Passes on the results that have arrived, and submits further items. */
  update(): void
  /** Called when the dispatcher has closed. */
  onClose(error: unknown): void
}

export class Hub {
  readonly scheduler = new Scheduler(monotonicTime)
  readonly links: Links
  readonly feeders = new Set<Feeder>()
  /** Whether `end` has been called. */
  isEnding = false
  readonly #socket: Internals
  #isUpdateScheduled = false
  #warningTimer: NodeJS.Timeout | undefined
  #windowTimer: NodeJS.Timeout | undefined

  /** Receives until the socket is closed. Only open tasks keep the process alive. */
  constructor(dispatcher: Socket) {
    const socket = internals(dispatcher)
    this.#socket = socket
    this.links = new Links(dispatcher, this.scheduler)
    socket.core.keepsAlive = false
    socket.receiver.consume(this.#onMessages, undefined).then(
      () => this.#fail(createClosedError('EAGAIN', 'was closed before the result arrived')),
      (error) => this.#fail(error),
    )
  }

  /** Whether `end` must wait. A loop that does not ask for its next result may be the very caller of `end`. */
  get isBusy(): boolean {
    return this.scheduler.isBusy || this.feeders.values().some((feeder) => feeder.isAwaited)
  }

  /** @throws {@link CzmqError} `EBADF` */
  checkOpen(): void {
    if (this.#socket.core.closed) throw createClosedError('EBADF', 'is closed')
    if (this.isEnding) throw createClosedError('EBADF', 'takes no new call after end')
  }

  /** Creates a task from a copy of the item. If the item is invalid, the task has already failed. */
  submit(item: unknown, owner: TaskOwner, index?: number): Task {
    this.scheduleUpdate()
    try {
      const task = new Task(owner, index, takeSnapshot(encode(item, 'task', index)))
      this.scheduler.add(task)
      return task
    } catch (error) {
      const task = new Task(owner, index)
      task.status = 'rejected'
      task.outcome = error
      return task
    }
  }

  cancel(task: Task, reason: unknown): void {
    this.scheduler.cancel(task, reason)
    this.scheduleUpdate()
  }

  /** Like `setTimeout`, but first handles the replies that have arrived, because timers run before I/O. */
  startTimer(milliseconds: number, callback: () => void): NodeJS.Timeout {
    return setTimeout(() => {
      this.#socket.core.onReady()
      callback()
    }, milliseconds)
  }

  /** Lets the program finish its step first, so that the tasks which it adds can share a batch. */
  scheduleUpdate(): void {
    if (this.#isUpdateScheduled) return
    this.#isUpdateScheduled = true
    nextTick(this.#runScheduledUpdate)
  }

  readonly #runScheduledUpdate = (): void => {
    this.#isUpdateScheduled = false
    try {
      this.#update()
    } catch (error) {
      this.#fail(error)
    }
  }

  readonly #onMessages = (messages: Buffer[][]): void => {
    for (const message of messages) this.links.handle(message)
    this.#update()
  }

  #update(): void {
    const { scheduler } = this
    const { core } = this.#socket
    if (core.closed) return

    scheduler.dispatch()
    if (scheduler.window.isFull) this.#windowTimer ??= this.startTimer(WINDOW_MS, this.#clearWindow).unref()
    else this.#stopWindowTimer()
    for (const feeder of this.feeders) feeder.update()

    if (scheduler.isBusy !== core.keepsAlive) core.keepsAlive = scheduler.isBusy
    if (scheduler.isBusy && scheduler.crew.size === 0) this.#startWarningTimer()
    else if (this.#warningTimer) this.#stopWarningTimer()
  }

  readonly #clearWindow = (): void => {
    this.#stopWindowTimer()
    this.scheduler.window.clear()
    this.scheduleUpdate()
  }

  #stopWindowTimer(): void {
    clearTimeout(this.#windowTimer)
    this.#windowTimer = undefined
  }

  #startWarningTimer(): void {
    this.#warningTimer ??= this.startTimer(WARNING_DELAY_MS, () => this.#warnOfAbsence()).unref()
  }

  #stopWarningTimer(): void {
    clearTimeout(this.#warningTimer)
    this.#warningTimer = undefined
  }

  #warnOfAbsence(): void {
    if (!this.#warningTimer) return
    if (this.scheduler.listOpenTasks().every((task) => task.owner.hasTimeout)) {
      this.#warningTimer.refresh()
      return
    }
    const advice =
      this.links.size > 0
        ? 'The connected peers have not answered as workers. Check that they call serve'
        : 'Check that one is running, with the right address and keys, or pass a timeout'
    const message = `A Dispatcher has tasks, but no worker. ${advice}`
    warnOncePerMessage('CZMQ_ABSENT_PEER', message, { isDeferred: true })
  }

  /** Closes the socket, and fails all open calls. */
  #fail(error: unknown): void {
    this.#socket.core.close()
    this.#stopWindowTimer()
    this.#stopWarningTimer()
    for (const feeder of this.feeders) feeder.onClose(error)
    for (const task of this.scheduler.listOpenTasks()) this.scheduler.cancel(task, error)
  }
}

function createClosedError(code: ErrorCode, state: string): CzmqError {
  return new CzmqError(code, `${code}: the dispatcher ${state}`)
}
