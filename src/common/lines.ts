import { TextDecoder } from 'node:util'
import { encodingError, markOf } from './encoding.ts'

/** Splits a byte stream, such as stdin, into lines. Bytes that are not valid UTF-8 are left unchanged. */

const LF = 0x0a
const CR = 0x0d
/** The size of the longest byte order mark, apart from UTF-32, which is not supported. */
const LONGEST_MARK = 3
/** The incomplete prefixes of byte order marks. */
const STARTS = [[0xef], [0xef, 0xbb], [0xff], [0xfe]]

/**
 * Yields the lines without their `\n` or `\r\n`. The last line needs no line ending. A byte order mark is
 * removed, and UTF-16 with a mark is converted to UTF-8.
 *
 * @throws Error `EILSEQ` for invalid UTF-16.
 */
export async function* linesOf(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer, void> {
  let parts: Uint8Array[] = []
  for await (const chunk of unmarkedChunks(chunks)) {
    let start = 0
    for (;;) {
      const end = chunk.indexOf(LF, start)
      if (end === -1) break
      const rest = chunk.subarray(start, end)
      yield withoutReturn(parts.length === 0 ? view(rest) : Buffer.concat([...parts, rest]))
      parts = []
      start = end + 1
    }
    if (start < chunk.length) parts.push(chunk.subarray(start))
  }
  if (parts.length > 0) yield Buffer.concat(parts)
}

function withoutReturn(line: Buffer): Buffer {
  return line.at(-1) === CR ? line.subarray(0, -1) : line
}

function view(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
}

/**
 * Removes a byte order mark and converts UTF-16. Holds back only bytes that could start a mark, so typed
 * input is not delayed.
 */
async function* unmarkedChunks(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  let head: Buffer | null = Buffer.alloc(0)
  let decoder: Utf16 | null = null
  for await (let chunk of chunks) {
    if (head !== null) {
      head = Buffer.concat([head, chunk])
      if (mayBecomeMark(head)) continue
      const mark = markOf(head.subarray(0, LONGEST_MARK))
      if (mark?.encoding.startsWith('utf-16')) decoder = new Utf16(mark.encoding)
      chunk = head.subarray(mark?.size ?? 0)
      head = null
    }
    yield decoder ? decoder.decode(chunk) : chunk
  }
  if (head !== null) yield head
  if (decoder) yield decoder.end()
}

function mayBecomeMark(head: Buffer): boolean {
  return head.length === 0 || STARTS.some((start) => head.equals(Uint8Array.from(start)))
}

/** Converts UTF-16 to UTF-8 incrementally. A chunk may end in the middle of a character. */
class Utf16 {
  readonly #decoder: TextDecoder

  constructor(encoding: string) {
    this.#decoder = new TextDecoder(encoding, { fatal: true, ignoreBOM: true })
  }

  decode(chunk: Uint8Array): Buffer {
    return this.#guarded(() => this.#decoder.decode(chunk, { stream: true }))
  }

  end(): Buffer {
    return this.#guarded(() => this.#decoder.decode())
  }

  #guarded(decode: () => string): Buffer {
    try {
      return Buffer.from(decode())
    } catch {
      throw encodingError('the input begins as UTF-16 but continues in another encoding; use UTF-8')
    }
  }
}
