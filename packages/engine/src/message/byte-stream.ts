// An async iterator of bytes. The writer pushes at any time, and a @czmq/remote stream pulls when it has
// room.

/** Chunks of at least this size are passed on as they are. Smaller chunks are joined. */
const LARGE_CHUNK_BYTES = 65_536
/** The maximum size of joined chunks, so that many small tasks do not exceed a host's `maxMessageSize`. */
export const MAX_JOINED_BYTES: number = 2 ** 20

const DONE_RESULT: IteratorResult<Uint8Array> = { value: undefined, done: true }

export class ByteStream implements AsyncIterableIterator<Uint8Array> {
  #pieces: Buffer[] = []
  #pendingRead: ((result: IteratorResult<Uint8Array>) => void) | null = null
  #hasEnded = false
  readonly #onReturn: () => void

  /**
   * Creates an empty stream.
   *
   * @param onReturn called when the reader stops iterating
   */
  constructor(onReturn: () => void = () => {}) {
    this.#onReturn = onReturn
  }

  write(pieces: readonly Buffer[]): void {
    if (this.#hasEnded) return
    for (const piece of pieces) this.#pieces.push(piece)
    this.#wake()
  }

  /** Ends the stream after the data already written. */
  end(): void {
    this.#hasEnded = true
    this.#wake()
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  /** Returns the next large chunk, or small chunks joined into one. */
  next(): Promise<IteratorResult<Uint8Array>> {
    const value = this.#take()
    if (value !== undefined) return Promise.resolve({ value, done: false })
    if (this.#hasEnded) return Promise.resolve(DONE_RESULT)
    return new Promise((resolve) => {
      this.#pendingRead = resolve
    })
  }

  return(): Promise<IteratorResult<Uint8Array>> {
    this.#pieces = []
    this.end()
    this.#onReturn()
    return Promise.resolve(DONE_RESULT)
  }

  #wake(): void {
    const waiting = this.#pendingRead
    if (waiting === null || (this.#pieces.length === 0 && !this.#hasEnded)) return
    this.#pendingRead = null
    const value = this.#take()
    waiting(value === undefined ? DONE_RESULT : { value, done: false })
  }

  #take(): Uint8Array | undefined {
    let bytes = 0
    const end = this.#pieces.findIndex(({ length }) => {
      bytes += length
      return length >= LARGE_CHUNK_BYTES || bytes > MAX_JOINED_BYTES
    })
    const count = end === -1 ? this.#pieces.length : Math.max(end, 1)
    const taken = this.#pieces.splice(0, count)
    return taken.length > 1 ? Buffer.concat(taken) : taken[0]
  }
}
