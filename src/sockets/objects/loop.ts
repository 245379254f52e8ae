import { integer } from '../../common/arguments.ts'
import { CzmqError, invalidType } from '../../common/errors.ts'
import { internals } from '../base/socket.ts'
import { type Readiness, readinessOf } from '../io/readiness.ts'
import { checkWaitOptions, Waiter, type WaitOptions } from '../io/waiting.ts'
import { checkReadable, type ReadableSocket } from '../mixins/checks.ts'

/** A reader or a timer of a {@link Loop}. */
export interface LoopEntry {
  /** Removes the entry. A running handler is not interrupted. */
  end(): void
}

/** A handler of a loop. Its promise is awaited before it is called again. If it throws, the loop ends. */
export type Handler<Argument> = (argument: Argument) => unknown

/** A reader or timer. */
abstract class Entry implements LoopEntry {
  readonly #loop: LoopControl
  ended = false
  #busy = false

  constructor(loop: LoopControl) {
    this.#loop = loop
  }

  /** Starts waiting for the next message or expiry. */
  abstract arm(): void
  /** Stops waiting. */
  abstract disarm(): void
  /** Calls the handler. */
  protected abstract call(): unknown

  end(): void {
    if (this.ended) return
    this.ended = true
    this.disarm()
    this.#loop.remove(this)
  }

  /** Calls the handler, unless it is still running, and then waits again. */
  protected async fire(): Promise<void> {
    if (!this.idle) return
    this.#busy = true
    try {
      await Promise.resolve()
      if (this.#loop.running && !this.ended) await this.call()
    } catch (error) {
      this.#loop.fail(error)
    }
    this.#busy = false
    if (this.#loop.running && !this.ended) this.arm()
  }

  /** Whether the handler is not running. */
  get idle(): boolean {
    return !this.#busy
  }
}

/** The part of a loop that its entries use. */
interface LoopControl {
  readonly running: boolean
  remove(entry: Entry): void
  fail(error: unknown): void
}

class Reader<S extends ReadableSocket> extends Entry {
  readonly #readiness: Readiness
  readonly #socket: S
  readonly #handler: Handler<S>

  constructor(loop: LoopControl, socket: S, handler: Handler<S>) {
    super(loop)
    this.#readiness = readinessOf(internals(socket))
    this.#socket = socket
    this.#handler = handler
  }

  readonly #wake = (): void => {
    if (this.#readiness.closed) this.end()
    else void this.fire()
  }

  arm(): void {
    if (this.#readiness.closed) this.end()
    else if (this.#readiness.readable) void this.fire()
    else this.#readiness.watch(this.#wake)
  }

  disarm(): void {
    this.#readiness.unwatch(this.#wake)
  }

  protected call(): unknown {
    this.#readiness.takeBudget()
    return this.#handler(this.#socket)
  }
}

class Timer extends Entry {
  readonly #delay: number
  readonly #handler: Handler<LoopEntry>
  #remainingCalls: number
  #due = 0
  #timeout: NodeJS.Timeout | undefined

  constructor(loop: LoopControl, delay: number, times: number, handler: Handler<LoopEntry>) {
    super(loop)
    this.#delay = delay
    this.#remainingCalls = times === 0 ? Number.POSITIVE_INFINITY : times
    this.#handler = handler
  }

  /** Schedules the next call. Intervals that were missed are skipped. */
  arm(): void {
    const now = performance.now()
    this.#due = Math.max(now, (this.#due || now) + this.#delay)
    this.#timeout = setTimeout(() => void this.fire(), this.#due - now)
  }

  disarm(): void {
    clearTimeout(this.#timeout)
    this.#due = 0
  }

  protected async call(): Promise<void> {
    this.#remainingCalls--
    await this.#handler(this)
    if (this.#remainingCalls === 0) this.end()
  }
}

/**
 * A reactor on Node's event loop. It calls handlers when sockets have messages and when timers expire, until
 * it is stopped or has nothing left to wait for. Borrows its sockets, and removes those that are closed.
 *
 * @example
 * ```ts
 * const loop = new types.Loop()
 * loop.reader(pull, (socket) => console.log(socket.tryReceive()))
 * loop.timer(1000, 0, () => loop.stop())
 * await loop.run()
 * ```
 */
export class Loop {
  readonly #entries = new Set<Entry>()
  /** Settles the pending call of {@link run}; null if the loop is not running. */
  #run: Waiter<void> | null = null
  readonly #control: LoopControl

  /** Creates a loop, which does nothing until {@link run} is called. */
  constructor() {
    const isRunning = () => this.running
    this.#control = {
      get running() {
        return isRunning()
      },
      remove: (entry) => this.#remove(entry),
      fail: (error) => this.#fail(error),
    }
  }

  /** Whether the loop is running. */
  get running(): boolean {
    return this.#run !== null
  }

  /**
   * Calls a handler whenever a socket has a message, until the entry is ended or the socket is closed. The
   * handler must receive the message.
   *
   * C: `zloop_reader`
   * @throws TypeError `ERR_INVALID_ARG_TYPE`.
   */
  reader<S extends ReadableSocket>(socket: S, handler: Handler<S>): LoopEntry {
    checkReadable('socket', socket)
    return this.#add(new Reader(this.#control, socket, checkHandler(handler)))
  }

  /**
   * Calls a handler every `delay` milliseconds, `times` times in total; 0 repeats forever. The timer starts
   * with {@link run}.
   *
   * C: `zloop_timer`
   * @throws TypeError `ERR_INVALID_ARG_TYPE`, RangeError `ERR_OUT_OF_RANGE`.
   */
  timer(delay: number, times: number, handler: Handler<LoopEntry>): LoopEntry {
    integer('delay', delay, 0)
    integer('times', times, 0)
    return this.#add(new Timer(this.#control, delay, times, checkHandler(handler)))
  }

  #add(entry: Entry): LoopEntry {
    this.#entries.add(entry)
    if (this.running) entry.arm()
    return entry
  }

  #remove(entry: Entry): void {
    this.#entries.delete(entry)
    if (this.#entries.size === 0) this.stop()
  }

  /**
   * Rejects the call of {@link run}. If that has already settled, the error becomes an uncaught exception.
   */
  #fail(error: unknown): void {
    const run = this.#halt()
    if (run) run.reject(error)
    else
      queueMicrotask(() => {
        throw error
      })
  }

  /**
   * Calls the handlers until {@link stop} is called, or no reader or timer is left. A stopped loop can run
   * again.
   *
   * C: `zloop_start`
   * @throws (rejects) Any error that a handler throws; {@link CzmqError} `EBUSY` if the loop is already
   *   running, `EAGAIN` on timeout; or the signal's reason.
   */
  async run(options?: WaitOptions): Promise<void> {
    const timeout = checkWaitOptions(options, -1)
    if (this.running) throw new CzmqError('EBUSY', 'EBUSY: the loop is already running', { errno: 16 })
    if (this.#entries.size === 0) return
    const run = new Waiter<void>()
    this.#run = run
    run.armTimeoutAndSignal(timeout, options?.signal, () => void this.#halt(), { description: 'Loop.run' })
    this.#armAll()
    await run.promise
  }

  #armAll(): void {
    try {
      for (const each of [...this.#entries]) if (each.idle) each.arm()
    } catch (error) {
      this.#fail(error)
    }
  }

  /** Ends {@link run}, without interrupting a running handler. Does nothing if the loop is not running. */
  stop(): void {
    this.#halt()?.resolve()
  }

  #halt(): Waiter<void> | null {
    const run = this.#run
    this.#run = null
    if (run) for (const each of this.#entries) each.disarm()
    return run
  }
}

function checkHandler<Argument>(handler: Handler<Argument>): Handler<Argument> {
  if (typeof handler !== 'function') throw invalidType('handler', 'a function', handler)
  return handler
}
