import { constants } from 'node:buffer'
import { type Encoding, escapeBytes } from '../target/encoding.ts'
import { OutputTooLarge } from '../target/errors.ts'
import type { OutputName } from '../transport/multiplexer.ts'

/** Collects the output of a command as text. */
export class Collector {
  readonly #encoding: Encoding
  readonly #limit: number
  readonly #texts = { stdout: '', stderr: '' }
  /** The bytes of an incomplete character at the end of each stream. */
  readonly #partialBytes: Record<OutputName, Buffer> = { stdout: Buffer.alloc(0), stderr: Buffer.alloc(0) }

  /**
   * Creates an empty collector.
   *
   * @param limit the maximum number of characters in stdout and stderr together
   */
  constructor(encoding: Encoding, limit: number) {
    this.#encoding = encoding
    this.#limit = Math.min(limit, constants.MAX_STRING_LENGTH - 16)
  }

  /**
   * Decodes a chunk of stdout or stderr, and appends it to that stream's text.
   *
   * @throws OutputTooLarge if the collected text would exceed the limit
   */
  add(name: OutputName, bytes: Buffer): undefined {
    // Decoding is slow if a buffer ends inside a character. Split the chunk at its last line break, so that
    // only the last, partial line can take the slow path
    const end = bytes.lastIndexOf('\n') + 1
    for (const part of [bytes.subarray(0, end), bytes.subarray(end)]) {
      const { text, rest } = this.#encoding.decode(Buffer.concat([this.#partialBytes[name], part]))
      if (this.#texts.stdout.length + this.#texts.stderr.length + text.length > this.#limit)
        throw new OutputTooLarge(
          `The output has more than ${this.#limit} characters. Raise maxOutput, or pass a stream as ${name}`,
        )
      this.#texts[name] += text
      this.#partialBytes[name] = rest
    }
  }

  textOf(name: OutputName): string {
    return this.#texts[name] + escapeBytes(this.#partialBytes[name])
  }
}
