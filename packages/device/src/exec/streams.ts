import { Readable } from 'node:stream'
import { onAbort } from '../../../shared/src/abort-signals.ts'
import { unlessAborted } from '../common/waiting.ts'
import { Cancelled, DeviceError } from '../target/errors.ts'
import { OUTPUT_NAMES, type OutputName } from '../transport/multiplexer.ts'
import { type ExecOptions, isData } from './options.ts'
import type { StallTimer } from './stall-timer.ts'

/** The maximum length of one piece of input. The timeout restarts whenever a piece has been sent. */
const MAX_PIECE_LENGTH = 256 * 1024
/**
 * The streams that have been passed as `stdin`. Reusing a stream is refused, because the second call would
 * silently get only a part of the input, or nothing.
 */
const usedInputs = new WeakSet<object>()

/** Receives output. If a promise is returned, wait for it before writing more. */
export type OutputSink = (bytes: Uint8Array) => Promise<void> | undefined

/**
 * The streams and the abort signal of one `exec()` call. Listeners are attached at once, so that a stream
 * error or an abort is noticed even while the call is queued.
 */
export class CallStreams {
  readonly input: AsyncGenerator<string | Uint8Array, void> | null
  readonly sinks: Partial<Record<OutputName, OutputSink>> = {}
  readonly #controller = new AbortController()
  /**
   * Aborted if the caller's signal is aborted or a stream fails. The call rejects with this signal's
   * `reason`.
   */
  readonly signal: AbortSignal = this.#controller.signal
  readonly #lastWrites = new Map<OutputName, Promise<void>>()
  readonly #cleanups: (() => void)[] = []
  readonly #stallTimer: StallTimer

  /**
   * Starts watching the streams and the signal in `options`.
   *
   * @throws TypeError if `stdin` is a stream that has been used
   */
  constructor(options: ExecOptions, stallTimer: StallTimer) {
    this.#stallTimer = stallTimer
    const { stdin, signal } = options
    if (stdin !== undefined && !isData(stdin)) this.#watchInput(stdin)
    this.input = stdin === undefined ? null : this.#read(isData(stdin) ? [stdin] : stdin)
    for (const name of OUTPUT_NAMES)
      if (options[name]) this.sinks[name] = this.#createSink(name, options[name])
    if (signal)
      this.#cleanups.push(
        onAbort(signal, () => this.#controller.abort(new Cancelled('The signal was aborted'))),
      )
  }

  #watchInput(stdin: object): void {
    if (usedInputs.has(stdin) || (stdin instanceof Readable && stdin.readableEnded))
      throw new TypeError('stdin is a stream that has already been used. Create a stream for each call')
    usedInputs.add(stdin)
    if (!(stdin instanceof Readable)) return
    if (stdin.destroyed) this.#fail('stdin', stdin.errored ?? 'it is closed')
    stdin.on('error', (error) => this.#fail('stdin', error))
    this.#cleanups.push(() => stdin.readableEnded || stdin.destroy())
  }

  async *#read(
    source: AsyncIterable<unknown> | Iterable<unknown>,
  ): AsyncGenerator<string | Uint8Array, void> {
    try {
      this.#stallTimer.beginWait()
      // A duplex stream may also be the call's stdout, so the end of its input must not destroy it
      for await (const chunk of source instanceof Readable
        ? source.iterator({ destroyOnReturn: false })
        : source) {
        if (!isData(chunk)) throw new TypeError(`a chunk is ${typeof chunk}, not a string or bytes`)
        this.#stallTimer.endWait()
        yield* split(chunk)
        this.#stallTimer.beginWait()
      }
      this.#stallTimer.endWait()
    } catch (error) {
      this.#fail('stdin', error)
      throw this.signal.reason
    }
  }

  #createSink(name: OutputName, stream: NodeJS.WritableStream): OutputSink {
    const fail = (cause: unknown) => this.#fail(name, cause || 'it is closed')

    // Many calls may share a stream such as process.stdout, so raise its listener limit to avoid a warning
    const allowListeners = (count: number) =>
      stream.getMaxListeners() > 0 && stream.setMaxListeners(stream.getMaxListeners() + count)
    if (stream.writable === false) fail(null)
    allowListeners(1)
    stream.on('error', fail).on('close', fail)
    this.#cleanups.push(() => {
      // Leave the listeners on a stream that is no longer writable, because it may still emit an error
      if (stream.writable === false) return
      stream.off('error', fail).off('close', fail)
      allowListeners(-1)
    })

    return (bytes) => {
      let hasRoom = false
      this.#stallTimer.beginWait()
      const written = new Promise<void>((resolve, reject) => {
        hasRoom = stream.write(bytes, (error) => (error ? reject(error) : resolve()))
      }).then(() => this.#stallTimer.endWait(), fail)
      this.#lastWrites.set(name, written)
      return hasRoom ? undefined : written
    }
  }

  #fail(name: string, cause: unknown): void {
    const reason = cause instanceof Error ? cause.message : String(cause)
    this.#controller.abort(new DeviceError(`The stream ${name} has failed: ${reason}`, { cause }))
  }

  /** Resolves when all output has been written to the caller's streams. Call after the command exits. */
  async flush(): Promise<void> {
    if (this.#lastWrites.size === 0) return
    const failure = () => Object.assign(this.signal.reason, { delivered: true })
    await unlessAborted(Promise.all(this.#lastWrites.values()), this.signal, failure)
  }

  release(): void {
    this.#stallTimer.stop()
    for (const cleanUp of this.#cleanups) cleanUp()
    this.input?.return().catch(() => {})
  }
}

function* split(chunk: string | Uint8Array): Iterable<string | Uint8Array> {
  for (let start = 0, end = 0; start < chunk.length; start = end) {
    end = start + MAX_PIECE_LENGTH
    // Keep a surrogate pair together
    if (typeof chunk === 'string' && (chunk.codePointAt(end - 1) ?? 0) > 0xffff) end--
    yield typeof chunk === 'string' ? chunk.slice(start, end) : chunk.subarray(start, end)
  }
}
