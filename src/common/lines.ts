import { TextDecoder } from 'node:util'
import { encodingError, markOf } from './encoding.ts'

/** Lines of a stream of bytes, such as stdin. They need not be text: bytes that are not UTF-8 stay as they are. */

const LF = 0x0a
const CR = 0x0d
/** Longer than any byte order mark but the one of UTF-32, which nobody pipes. */
const LONGEST_MARK = 3
/** Streams that begin so may have a byte order mark. */
const STARTS = [[0xef], [0xef, 0xbb], [0xff], [0xfe]]

/**
 * The lines without their ends, which are `\n` or `\r\n`. What follows the last end is a line, too. A byte order mark is
 * left out, and UTF-16 with a mark becomes UTF-8.
 *
 * @throws Error `EILSEQ` for damaged UTF-16.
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

/** The first bytes wait only while they can be the beginning of a mark, so whoever types is answered at once. */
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

/** UTF-16 that comes in pieces, which can end in the middle of a character. */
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
