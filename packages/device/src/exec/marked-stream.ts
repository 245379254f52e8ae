import { randomUUID } from 'node:crypto'

/**
 * The size of the field after each mark (see `createMark`). The opening mark is followed by `open\n`.
 * The closing mark is followed by 1000 plus the exit status, such as `1002\n` for status 2.
 */
const FIELD_BYTES = 5
const MAX_PREAMBLE_BYTES = 256 * 1024
const EMPTY: Buffer = Buffer.alloc(0)

/**
 * Returns a mark: a random string that the host prints before and after a command's output. It begins with a
 * control character, so that ordinary text is never held back as the possible start of a mark.
 */
export function createMark(): string {
  return `\x1e${randomUUID()}`
}

/**
 * Extracts a command's output from stdout or stderr, by removing the marks and the text before the first
 * mark.
 */
export class MarkedStream {
  /** The last bytes that startup files, sudo and the wrapper have printed before the command began. */
  preamble: Buffer = EMPTY
  hasBegun = false
  /**
   * The command's exit status, or null until the closing mark arrives. By then, all of the command's own
   * output has been forwarded, but background processes may print more.
   */
  status: number | null = null
  readonly #mark: Buffer
  readonly #emit: (bytes: Buffer) => void
  #held = EMPTY

  constructor(mark: string, emit: (bytes: Buffer) => void) {
    this.#mark = Buffer.from(mark)
    this.#emit = emit
  }

  /** Whether the last bytes are held back, because they may be the start of a mark. */
  get isHolding(): boolean {
    return this.#held.length > 0
  }

  push(chunk: Buffer): void {
    let bytes = this.isHolding ? Buffer.concat([this.#held, chunk]) : chunk
    for (;;) {
      const start = this.#findMark(bytes)
      const end = start + this.#mark.length + FIELD_BYTES
      this.#pass(bytes.subarray(0, start))
      this.#held = bytes.subarray(start)
      if (end > bytes.length) return
      const field = bytes.toString('latin1', end - FIELD_BYTES, end - 1)
      if (field === 'open') this.hasBegun = true
      else this.status = Number(field) - 1000
      bytes = bytes.subarray(end)
    }
  }

  /** Forwards the bytes that are held back. */
  flush(): void {
    this.#pass(this.#held)
    this.#held = EMPTY
  }

  /**
   * Returns the index of a mark, or of a partial mark at the end. Returns `bytes.length` if there is neither.
   */
  #findMark(bytes: Buffer): number {
    if (this.status !== null) return bytes.length
    const whole = bytes.indexOf(this.#mark)
    if (whole >= 0) return whole
    const tail = bytes.subarray(-this.#mark.length)
    const part = tail.subarray(tail.lastIndexOf(this.#mark.readUInt8(0)))
    return bytes.length - (part.equals(this.#mark.subarray(0, part.length)) ? part.length : 0)
  }

  #pass(bytes: Buffer): void {
    if (bytes.length === 0) return
    if (this.hasBegun) this.#emit(bytes)
    else this.preamble = Buffer.concat([this.preamble, bytes]).subarray(-MAX_PREAMBLE_BYTES)
  }
}
