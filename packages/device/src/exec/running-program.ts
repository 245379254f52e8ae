import { onAbort } from '../../../shared/src/abort-signals.ts'
import type { Encoding } from '../target/encoding.ts'
import { InvalidTemplate } from '../target/errors.ts'
import type { Exit, Multiplexer, OutputName, ProgramChannel } from '../transport/multiplexer.ts'
import type { UseOptions } from '../transport/shared-connection.ts'
import type { Job } from './job.ts'

/**
 * After more input than this, the default timeout no longer applies. ssh accepts megabytes at once, and does
 * not show whether the command is still reading them.
 */
const MAX_TIMED_INPUT_BYTES = 64 * 1024

export interface ProgramOptions extends UseOptions, Pick<Job, 'encoding' | 'timeout' | 'isDefaultTimeout'> {
  /** Receives a chunk of output. If it throws, `until` and `within` reject with that error. */
  receive(name: OutputName, bytes: Buffer): void
}

/**
 * A program that runs on a channel. This class sends its input, applies back-pressure to its output, and
 * waits for it with timeouts.
 */
export class RunningProgram {
  /** How the channel has ended, or null while it is open. */
  exit: Exit | null = null
  readonly #channel: ProgramChannel
  readonly #options: ProgramOptions
  readonly #unwatch: () => void
  #failure: unknown = null
  #isAbandoned = false
  #pauseCount = 0
  #isTimed = true
  /** Called after each event, to end the current wait or to restart its timer. */
  #wake = () => {}

  constructor(login: Multiplexer, command: string, options: ProgramOptions) {
    const { signal, receive } = options
    this.#options = options

    const data = (name: OutputName, bytes: Buffer) => {
      try {
        if (this.#failure === null) receive(name, bytes)
      } catch (error) {
        this.#fail(error)
      }
      this.#wake()
    }
    const end = (exit: Exit) => {
      this.exit ??= exit
      this.#wake()
    }
    this.#channel = login.start({ kind: 'command', text: command }, { data, end })

    if (options.timeout === Number.POSITIVE_INFINITY) this.#disableTimeout()
    this.#unwatch = onAbort(signal, () => this.#fail(signal.reason))
    if (signal.aborted) this.#fail(signal.reason)
  }

  #disableTimeout(): void {
    this.#isTimed = false
    this.#channel.watchLink?.()
  }

  #fail(error: unknown): void {
    if (!this.#isAbandoned) this.#failure ??= error
    this.#wake()
  }

  /**
   * Waits until `isDone` returns true, or the channel ends. Resolves to false if, before that, nothing was
   * received or sent for `silence` ms. Time in which the output is paused does not count.
   */
  async until(isDone: () => boolean, silence: number): Promise<boolean> {
    const isOver = () => this.#failure !== null || this.exit !== null || isDone()
    // Keep the reason for which the wait has ended, because the next chunk can make `isDone` false again
    const isInTime =
      isOver() ||
      (await new Promise<boolean>((resolve) => {
        let isSilent = false
        const finish = () => {
          clearTimeout(timer)
          this.#wake = () => {}
          resolve(!isSilent)
        }

        const timer = setTimeout(() => {
          isSilent = this.#pauseCount === 0
          timer.refresh()
          // In a busy process, the timer can fire although unread output has arrived. Let the event loop poll
          // for I/O once more before giving up
          setImmediate(() => isSilent && finish())
        }, silence)

        this.#wake = () => {
          isSilent = false
          if (isOver()) finish()
          else timer.refresh()
        }
      }))
    if (this.#failure !== null) throw this.#failure
    return isInTime || isOver()
  }

  /** Like `until`, with the command's timeout for as long as that applies. */
  async untilTimeout(isDone: () => boolean): Promise<boolean> {
    while (!(await this.until(isDone, Math.min(this.#options.timeout, 2 ** 31 - 1))))
      if (this.#isTimed) return false
    return true
  }

  /**
   * Like `until`, but also limits the total wait to `ms`. That limit has no timer of its own, and is checked
   * only when there is activity on the channel.
   */
  async within(isDone: () => boolean, ms: number, silence: number = ms): Promise<boolean> {
    const deadline = performance.now() + ms
    await this.until(() => isDone() || performance.now() > deadline, silence)
    return isDone() || this.exit !== null
  }

  /**
   * Writes to the program's stdin, and resolves when the channel can take more data. Throws synchronously
   * after a failure, after `abandon`, or if `guard` throws.
   */
  send(data: string | Uint8Array): Promise<void> {
    this.#checkSending()
    return this.#channel.write(typeof data === 'string' ? encode(data, this.#options.encoding) : data)
  }

  /**
   * Sends all input, and then closes the program's stdin. Errors are reported by `until`, not by this method.
   * After an error, stdin stays open, so that the program cannot mistake partial input for the whole.
   */
  async sendInput(input: AsyncIterable<string | Uint8Array> | null): Promise<void> {
    const { encoding, isDefaultTimeout } = this.#options
    let sentBytes = 0
    try {
      for await (const piece of input ?? []) {
        const bytes = typeof piece === 'string' ? encode(piece, encoding) : piece
        const accepted = this.send(bytes)
        sentBytes += bytes.length
        if (isDefaultTimeout && sentBytes > MAX_TIMED_INPUT_BYTES) this.#disableTimeout()
        this.#wake()
        await accepted
        this.#wake()
      }
      this.#checkSending()
      this.#channel.endInput()
    } catch (error) {
      this.#fail(error)
    }
  }

  #checkSending(): void {
    if (this.#failure !== null || this.#isAbandoned) throw this.#failure
    this.#options.guard()
  }

  /** Pauses the output until a promise resolves. */
  pauseUntil(resumed: Promise<void> | undefined): void {
    if (resumed === undefined) return
    this.#pauseCount++
    this.#channel.pause(true)
    void resumed.then(() => {
      if (this.#isAbandoned) return
      if (--this.#pauseCount === 0) this.#channel.pause(false)
      this.#wake()
    })
  }

  get isAbandoned(): boolean {
    return this.#isAbandoned
  }

  /**
   * Stops sending input, and resumes the output if it is paused. Afterwards, `until` and `within` ignore
   * failures and the abort signal, so they can be used to wait for the program to exit.
   */
  abandon(): void {
    this.#isAbandoned = true
    this.#failure = null
    this.#pauseCount = 0
    this.#unwatch()
    this.#channel.pause(false)
  }

  close(): void {
    this.abandon()
    this.#channel.close()
  }
}

function encode(text: string, encoding: Encoding): Buffer {
  // The error message omits the offending character, because the text may be a secret
  if (encoding.findUnencodable(text) !== null)
    throw new InvalidTemplate(
      `The input or an option has a character that the encoding ${encoding.name} lacks`,
    )
  return encoding.encode(text)
}
