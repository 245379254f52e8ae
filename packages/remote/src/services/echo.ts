import { RemoteError } from '../common/errors.ts'
import { checkOptions, FUNCTION_OPTION, type OptionSchema } from '../common/options.ts'
import { setLongTimeout } from '../common/timer.ts'
import { current } from '../interface/call-context.ts'
import { method, provides } from '../interface/expose.ts'

/**
 * PyCOM's demo service, `org.pycom.demo`.
 *
 * @example
 * ```ts
 * daemon.provide(Demo)
 * await invoke(com.connect(daemon.address, 'org.pycom.demo'), 'echo', { x: 1 })
 * ```
 */
@provides('org.pycom.demo')
export class Demo {
  /** Returns its arguments as they were sent: an array if positional, an object if named. */
  @method({ raw: true, idempotent: true, doc: 'Returns its arguments.' })
  echo(args: unknown): unknown {
    return args
  }

  /** Always throws. */
  @method({ raw: true, doc: 'Throws its arguments.' })
  throw(args: unknown): never {
    throw new RemoteError(JSON.stringify(args) ?? String(args))
  }
}

/** Options of an {@link Echo}. */
export interface EchoOptions {
  /** Receives the data of one-way calls. */
  note?: (text: string) => void
  /** Called when a client calls the `shutdown` method. Without this option, that method fails. */
  shutdown?: () => void
}

const ECHO_OPTIONS: OptionSchema<EchoOptions> = { note: FUNCTION_OPTION, shutdown: FUNCTION_OPTION }

/**
 * A service for experiments with values, errors, streams and slow calls.
 *
 * @example
 * ```ts
 * const daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
 * daemon.provide(new Echo())
 * ```
 */
@provides('org.czmq.echo', { version: '1.0' })
export class Echo {
  readonly #note: (text: string) => void
  readonly #shutdown: (() => void) | undefined

  constructor(options: EchoOptions = {}) {
    const { note = () => undefined, shutdown } = checkOptions('An Echo', options, ECHO_OPTIONS)
    this.#note = note
    this.#shutdown = shutdown
  }

  /** Returns the value unchanged. */
  @method({ args: ['value?'], idempotent: true, doc: 'Returns the value.' })
  echo(value: unknown): unknown {
    return value
  }

  /** Throws an application error with data. */
  @method({ args: ['text?'], doc: 'Throws an error with code 1000 and data.' })
  error(text: string = 'this is an error'): never {
    throw new RemoteError(text, { code: 1000, data: { text } })
  }

  /** Throws a built-in JavaScript error. */
  @method({ args: [], doc: 'Throws a TypeError.' })
  fault(): never {
    throw new TypeError('this is a fault', { cause: new RangeError('and its cause') })
  }

  /** A one-way method. */
  @method({ oneway: true })
  onewayEcho(text: string): void {
    this.#note(String(text))
  }

  /** A slow one-way method. */
  @method({ oneway: true })
  async onewaySlow(text: string): Promise<void> {
    await pause(100, current().signal)
    this.#note(String(text))
  }

  /** Returns after a delay. Rejects immediately if the caller cancels. */
  @method({ args: ['milliseconds?'], idempotent: true, doc: 'Returns after a delay; can be cancelled.' })
  async slow(milliseconds: number = 1000): Promise<string> {
    await pause(milliseconds, current().signal)
    return 'finally'
  }

  /** Streams the numbers from 0 to `count - 1`. */
  @method({ args: ['count?', 'pause?'], idempotent: true, doc: 'Streams the numbers from 0.' })
  async *generator(count: number = 10, milliseconds: number = 0): AsyncGenerator<number> {
    for (let each = 0; each < count; each++) {
      if (milliseconds > 0) await pause(milliseconds, current().signal)
      yield each
    }
  }

  /** Returns NaN, which JSON cannot represent. */
  @method({ args: [], idempotent: true, doc: 'Returns NaN.' })
  nan(): number {
    return Number.NaN
  }

  /** Returns Infinity, which JSON cannot represent. */
  @method({ args: [], idempotent: true, doc: 'Returns Infinity.' })
  inf(): number {
    return Number.POSITIVE_INFINITY
  }

  /** Calls the caller back. */
  @method({
    args: ['callback', 'value?'],
    doc: 'Calls the function with the value and returns its result.',
  })
  async callBack(callback: (value: unknown) => unknown, value?: unknown): Promise<unknown> {
    return callback(value)
  }

  /** Returns the identity of the caller, and the correlation id. */
  @method({ args: [], idempotent: true, doc: 'Returns the identity of the caller, and the correlation id.' })
  who(): { key: string | null; user: string | null; correlationId: string } {
    const { caller, user, correlationId } = current()
    return { key: caller.key, user: user?.name ?? null, correlationId }
  }

  /** Calls the function in the `shutdown` option. Fails if that option was not set. */
  @method({ args: [], doc: 'Shuts the service down, if that was allowed at its start.' })
  shutdown(): void {
    if (!this.#shutdown) throw new RemoteError('This service does not allow callers to shut it down')
    this.#shutdown()
  }
}

/** Waits for a delay. Rejects with the signal's reason if it is aborted. */
function pause(milliseconds: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const stop = (): void => {
      clearTimeout(timer)
      reject(signal.reason as Error)
    }
    const timer = setLongTimeout(Number(milliseconds), () => {
      signal.removeEventListener('abort', stop)
      resolve()
    })
    if (signal.aborted) stop()
    else signal.addEventListener('abort', stop, { once: true })
  })
}
