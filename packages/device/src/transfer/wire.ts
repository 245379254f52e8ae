import { Cancelled, Timeout, TransferFailed } from '../target/errors.ts'
import type { Channel } from '../transport/channel.ts'

/** Above this many unread bytes, the channel is paused. */
const MOST_UNREAD = 4 << 20

export interface WireOptions {
  /** The longest silence in ms. */
  readonly timeout: number
  readonly signal: AbortSignal
  /** Throws if nothing may be sent now. */
  guard(): void
}

/** The bytes of a channel, for one reader that asks for them. Each wait ends with the timeout, the signal or the connection. */
export class Wire {
  /** The host has accepted the login. */
  isLoggedIn = false
  /** The program at the host has sent something. */
  hasReceived = false
  readonly #channel: Channel
  readonly #options: WireOptions
  readonly #pieces: Uint8Array[] = []
  #unread = 0
  #isPaused = false
  #failure: Error | null = null
  /** Called when something has happened; it ends the present wait if that is over. */
  #wake = () => {}
  readonly #cancel = () => this.#wake()

  constructor(channel: Channel, options: WireOptions) {
    this.#channel = channel
    this.#options = options
  }

  async open(): Promise<void> {
    const { signal, guard } = this.#options
    guard()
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
    this.#unread += bytes.length
    if (this.#unread > MOST_UNREAD) this.#pause(true)
    this.#wake()
  }

  #end(failure: Error | null): void {
    this.isLoggedIn ||= this.#channel.isLoggedIn
    const said = this.#channel.errors.trim().split('\n').at(-1)
    this.#failure =
      failure ?? new TransferFailed(`The device has ended the transfer${said ? `: ${quoted(said)}` : ''}`)
    this.#wake()
  }

  #pause(isPaused: boolean): void {
    if (isPaused !== this.#isPaused) this.#channel.pause(isPaused)
    this.#isPaused = isPaused
  }

  /** @param allowance ms beyond the timeout */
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
    if (signal.aborted) throw new Cancelled('The signal was aborted during the transfer')
    if (!isDone()) throw this.#failure
  }

  /** Whether bytes have arrived that are not read yet. */
  get hasUnread(): boolean {
    return this.#unread > 0
  }

  /** The next bytes, in the pieces in which they arrived: at least `least`, and at most `most`. */
  async pieces(least: number, most: number = least, allowance = 0): Promise<Uint8Array[]> {
    await this.#until(() => this.#unread >= least, allowance)
    let count = 0
    let missing = Math.min(most, this.#unread)
    this.#unread -= missing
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
    if (this.#unread <= MOST_UNREAD / 2) this.#pause(false)
    return taken
  }

  async read(length: number, allowance = 0): Promise<Buffer> {
    return Buffer.concat(await this.pieces(length, length, allowance))
  }

  write(...parts: readonly Uint8Array[]): void {
    this.#options.guard()
    for (const part of parts) this.#channel.write(part)
  }

  /** Resolves when what was written has been passed on. */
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

/** What a device has said, for a message: short, and without control characters. */
export function quoted(text: string): string {
  return JSON.stringify(text.trim().slice(0, 300))
}
