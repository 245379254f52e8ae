import { StringDecoder } from 'node:string_decoder'
import { Cancelled, type DeviceError, OutputTooLarge, Timeout } from '../target/errors.ts'
import { Screen } from './screen.ts'
import type { Listener, Transport, WriteOptions } from './transport.ts'

/** How long in ms a cleanup step still waits for its reply after its call was cancelled. */
const CLEANUP_GRACE_MS = 3000
/**
 * The maximum number of characters that are kept while no command is running. Above it, the screen is
 * cleared.
 */
const MAX_IDLE_LENGTH = 2 ** 20

/** A match on the screen, which is accepted if nothing else is received for `quiet` ms. */
export interface ScreenMatch<T> {
  readonly value: T
  readonly quiet: number
}

export interface Limits {
  /** The inactivity timeout in ms. */
  readonly timeout: number
  readonly signal?: AbortSignal | undefined
  /** The maximum output in characters. */
  readonly maxOutput?: number | undefined
  /**
   * Whether this step cleans up after a failure, for example by discarding a candidate configuration. Such a
   * step is sent even if the call was cancelled; cancelling only shortens the wait for its reply.
   */
  readonly isCleanup?: boolean | undefined
  /**
   * If the call is cancelled, how long in ms to keep waiting for the reply. Waiting keeps the session open
   * for a cleanup step.
   */
  readonly cancelGrace?: number | undefined
}

/** Thrown when the session has ended. `failure` is null if the peer ended it normally. */
export class SessionEnded extends Error {
  readonly failure: DeviceError | null
  /** Whether a rule declared this a normal way for the command to end. */
  readonly isExpected: boolean

  constructor(failure: DeviceError | null, isExpected = false) {
    super('The session has ended')
    this.failure = failure
    this.isExpected = isExpected
  }
}

interface Waiter {
  look(): void
  fail(error: Error): void
}

/** Connects a transport to a screen, and waits for text to appear on it. */
export class Terminal implements Listener {
  readonly screen: Screen = new Screen()
  /** The number of writes to the transport. A step that leaves this number unchanged has sent nothing. */
  writeCount = 0
  /** The exit status with which the session has ended, if the transport has reported one. */
  exitStatus: number | null = null
  readonly #transport: Transport
  readonly #decoder = new StringDecoder('utf8')
  #chunkCount = 0
  #waiter: Waiter | null = null
  /**
   * The number of characters received while no command is running. It restarts at 0 when `until`
   * settles. It is null initially and after `keepOutput`, which suspends the `MAX_IDLE_LENGTH` limit.
   */
  #idleLength: number | null = null
  /**
   * Set when the session has ended. The `SessionEnded` error is created only on demand, because its stack
   * trace is expensive.
   */
  #ended: { failure: DeviceError | null } | null = null

  constructor(transport: Transport) {
    this.#transport = transport
  }

  get isOpen(): boolean {
    return this.#ended === null
  }

  /**
   * Types text. This is the only method that writes to the transport, so its check of `signal` ensures that a
   * cancelled call sends nothing but cleanup steps.
   *
   * @throws Cancelled if the signal is aborted, unless the text is part of a cleanup
   */
  type(text: string, limits: Pick<Limits, 'signal' | 'isCleanup'>, options?: WriteOptions): void {
    if (limits.signal?.aborted && !limits.isCleanup) throw new Cancelled('The signal was aborted')
    if (!this.isOpen) return
    this.#transport.write(text, options)
    this.writeCount++
  }

  data(bytes: Uint8Array): void {
    const text = this.#decoder.write(bytes)
    if (this.#idleLength !== null) this.#limitIdleOutput(this.#idleLength + text.length)
    if (!this.screen.add(text)) return
    this.#chunkCount++
    this.#waiter?.look()
  }

  #limitIdleOutput(length: number): void {
    if (length > MAX_IDLE_LENGTH) this.screen.clear()
    this.#idleLength = length > MAX_IDLE_LENGTH ? 0 : length
  }

  /** Suspends `MAX_IDLE_LENGTH` until the next `until` call settles, so that a reply is kept whole. */
  keepOutput(): void {
    this.#idleLength = null
  }

  end(failure: DeviceError | null, status?: number): void {
    this.exitStatus = status ?? null
    this.#ended = { failure }
    this.#waiter?.fail(new SessionEnded(failure))
  }

  /**
   * Resolves when `find` finds something, and rejects with `SessionEnded`, `Timeout`, `Cancelled` or
   * `OutputTooLarge`.
   */
  until<T>(find: () => ScreenMatch<T> | null, limits: Limits): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      let quiet: NodeJS.Timeout | undefined
      let grace: NodeJS.Timeout | undefined
      const finish = () => {
        clearTimeout(quiet)
        clearTimeout(silence)
        clearInterval(grace)
        limits.signal?.removeEventListener('abort', cancel)
        this.#waiter = null
        this.#idleLength = 0
        this.#transport.keepProcessAlive(false)
      }
      const fail = (error: Error) => {
        finish()
        reject(error)
      }
      const succeed = (value: T) => {
        finish()
        resolve(value)
      }

      const giveUp = () => fail(new Cancelled('The signal was aborted'))
      const cancel = () => {
        const ms = limits.isCleanup ? CLEANUP_GRACE_MS : limits.cancelGrace
        if (ms === undefined) return giveUp()
        grace = setInterval(() => this.#runIfStillQuiet(waiter, giveUp), ms)
      }

      const timeOut = () =>
        limits.signal?.aborted ? giveUp() : fail(new Timeout(`Nothing was received for ${limits.timeout} ms`))
      const silence = setTimeout(() => this.#runIfStillQuiet(waiter, timeOut), limits.timeout)

      const look = () => {
        clearTimeout(quiet)
        silence.refresh()
        if (this.screen.length > (limits.maxOutput ?? Number.POSITIVE_INFINITY))
          return fail(new OutputTooLarge(`The output has more than ${limits.maxOutput} characters`))
        const found = find()
        if (found === null) return
        if (found.quiet === 0) return succeed(found.value)
        quiet = setTimeout(() => this.#runIfStillQuiet(waiter, () => succeed(found.value)), found.quiet)
      }

      const waiter: Waiter = { look, fail }
      this.#waiter = waiter
      this.keepOutput()
      this.#transport.keepProcessAlive(true)

      if (this.#ended !== null) return fail(new SessionEnded(this.#ended.failure))
      if (limits.signal?.aborted) cancel()
      else limits.signal?.addEventListener('abort', cancel)
      if (this.#waiter === waiter) look()
    })
  }

  /**
   * Calls `then` unless more data arrives within two event loop iterations. In a busy process, a timer can
   * fire before pending data has been read.
   */
  #runIfStillQuiet(waiter: Waiter, then: () => void): void {
    const received = this.#chunkCount
    const isQuiet = () => this.#chunkCount === received && this.#waiter === waiter
    runAfterInput(() => isQuiet() && then())
  }
}

const pendingQuietChecks: (() => void)[] = []

/**
 * Runs a callback after two event loop iterations, so that pending input is read first. The callbacks
 * of all terminals are batched, to reduce the number of `setImmediate` calls.
 */
function runAfterInput(callback: () => void): void {
  if (pendingQuietChecks.push(callback) === 1)
    setImmediate(() => setImmediate(runAll, pendingQuietChecks.splice(0)))
}

function runAll(due: readonly (() => void)[]): void {
  for (const callback of due) callback()
}
