import { Cancelled, Timeout, TransferFailed } from '../target/errors.ts'
import type { Channel } from '../transport/channel.ts'

/** The channel is paused while more bytes than this are unread. */
const MAX_UNREAD_BYTES = 4 << 20

export interface BufferedChannelOptions {
  /** The inactivity timeout in ms. */
  readonly timeout: number
  readonly signal: AbortSignal
  /** Throws if nothing may be sent now. */
  guard(): void
}

/**
 * Buffers a channel for a single reader. Every wait ends on a timeout, an abort or the end of the connection.
 */
export class BufferedChannel {
  /** Whether the host has accepted the login. */
  isLoggedIn = false
  /** Whether the remote program has sent anything. */
  hasReceived = false
  readonly #channel: Channel
  readonly #options: BufferedChannelOptions
  readonly #pieces: Uint8Array[] = []
  #unreadBytes = 0
  #isPaused = false
  #failure: Error | null = null
  /**
   * Called when data arrives, the channel is flushed or ends, or the signal is aborted. It ends the current
   * wait if the awaited condition is met.
   */
  #wake = () => {}
  readonly #cancel = () => this.#wake()

  constructor(channel: Channel, options: BufferedChannelOptions) {
    this.#channel = channel
    this.#options = options
  }

  async open(): Promise<void> {
    const { signal } = this.#options
    this.#checkSending()
    signal.addEventListener('abort', this.#cancel)
    try {
      await this.#channel.open(
        { data: (bytes) => this.#receive(bytes), end: (failure) => this.#end(failure) },
        signal,
      )
      this.isLoggedIn = true
    } catch (error) {
      throw this.#failure ?? error
    }
  }

  #receive(bytes: Uint8Array): void {
    this.hasReceived = true
    this.#pieces.push(bytes)
    this.#unreadBytes += bytes.length
    if (this.#unreadBytes > MAX_UNREAD_BYTES) this.#pause(true)
    this.#wake()
  }

  #end(failure: Error | null): void {
    this.isLoggedIn ||= this.#channel.isLoggedIn
    const lastError = this.#channel.errors.trim().split('\n').at(-1)
    this.#failure =
      failure ??
      new TransferFailed(
        `The device has ended the transfer${lastError ? `: ${quoteDeviceText(lastError)}` : ''}`,
      )
    this.#wake()
  }

  #pause(isPaused: boolean): void {
    if (isPaused !== this.#isPaused) this.#channel.pause(isPaused)
    this.#isPaused = isPaused
  }

  /**
   * Waits until `isDone` returns true.
   *
   * @param allowance extra time in ms, added to the timeout
   */
  async #until(isDone: () => boolean, allowance = 0): Promise<void> {
    const { signal, timeout } = this.#options
    const isOver = () => isDone() || signal.aborted || this.#failure !== null
    if (!isOver())
      await new Promise<void>((resolve, reject) => {
        const limit = Math.round(Math.min(timeout + allowance, 2 ** 31 - 1))
        const timer = setTimeout(
          () => reject(new Timeout(`The transfer made no progress for ${limit} ms`)),
          limit,
        )
        this.#wake = () => {
          if (!isOver()) return void timer.refresh()
          clearTimeout(timer)
          resolve()
        }
      }).finally(() => {
        this.#wake = () => {}
      })
    if (signal.aborted) throw cancelledError()
    if (!isDone()) throw this.#failure
  }

  /** Whether there are received bytes that have not been read. */
  get hasUnread(): boolean {
    return this.#unreadBytes > 0
  }

  /** Reads between `least` and `most` bytes, in the chunks in which they arrived. */
  async readChunks(least: number, most: number = least, allowance = 0): Promise<Uint8Array[]> {
    await this.#until(() => this.#unreadBytes >= least, allowance)

    let count = 0
    let missing = Math.min(most, this.#unreadBytes)
    this.#unreadBytes -= missing
    for (const { length } of this.#pieces) {
      if (length > missing) break
      missing -= length
      count++
    }

    const taken = this.#pieces.splice(0, count)
    const [split] = this.#pieces
    if (missing > 0 && split !== undefined) {
      taken.push(split.subarray(0, missing))
      this.#pieces[0] = split.subarray(missing)
    }

    if (this.#unreadBytes <= MAX_UNREAD_BYTES / 2) this.#pause(false)
    return taken
  }

  async read(length: number, allowance = 0): Promise<Buffer> {
    return Buffer.concat(await this.readChunks(length, length, allowance))
  }

  write(...parts: readonly Uint8Array[]): void {
    this.#checkSending()
    for (const part of parts) this.#channel.write(part)
  }

  #checkSending(): void {
    this.#options.guard()
    if (this.#options.signal.aborted) throw cancelledError()
  }

  /** Resolves when the written data has been flushed. */
  async flushed(): Promise<void> {
    let isFlushed = false
    void this.#channel.flushed().then(() => {
      isFlushed = true
      this.#wake()
    })
    await this.#until(() => isFlushed && this.#failure === null)
  }

  async close(): Promise<void> {
    this.#options.signal.removeEventListener('abort', this.#cancel)
    const closed = this.#channel.close()
    this.#pause(false)
    await closed
  }
}

export function cancelledError(): Cancelled {
  return new Cancelled('The signal was aborted during the transfer')
}

/** Quotes a device's text for an error message, truncated and with control characters escaped. */
export function quoteDeviceText(text: string): string {
  return JSON.stringify(text.trim().slice(0, 300))
}
