import { TextDecoder } from 'node:util'
import { detectByteOrderMark, encodingError } from '../../packages/shared/src/encoding.ts'

/** Splits a byte stream, such as stdin, into lines. Bytes that are not valid UTF-8 are left unchanged. */

const LF = 0x0a
const CR = 0x0d
/** The size of the longest byte order mark, apart from UTF-32, which is not supported. */
const MAX_MARK_BYTES = 3
/** The incomplete prefixes of byte order marks. */
const MARK_PREFIXES = [[0xef], [0xef, 0xbb], [0xff], [0xfe]]

/**
 * Yields the lines without their `\n` or `\r\n`. The last line needs no line ending. A byte order mark is
 * removed, and UTF-16 with a mark is converted to UTF-8.
 *
 * @throws Error `EILSEQ` for invalid UTF-16.
 */
export async function* linesOf(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer, void> {
  let parts: Uint8Array[] = []
  for await (const chunk of decodeChunks(chunks)) {
    let start = 0
    for (;;) {
      const end = chunk.indexOf(LF, start)
      if (end === -1) break
      const rest = chunk.subarray(start, end)
      yield stripCarriageReturn(parts.length === 0 ? toBuffer(rest) : Buffer.concat([...parts, rest]))
      parts = []
      start = end + 1
    }
    if (start < chunk.length) parts.push(chunk.subarray(start))
  }
  if (parts.length > 0) yield Buffer.concat(parts)
}

function stripCarriageReturn(line: Buffer): Buffer {
  return line.at(-1) === CR ? line.subarray(0, -1) : line
}

function toBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
}

/**
 * Removes a byte order mark and converts UTF-16. Holds back only bytes that could start a mark, so typed
 * input is not delayed.
 */
async function* decodeChunks(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  let head: Buffer | null = Buffer.alloc(0)
  let decoder: Utf16Decoder | null = null
  for await (let chunk of chunks) {
    if (head !== null) {
      head = Buffer.concat([head, chunk])
      if (isMarkPrefix(head)) continue
      const mark = detectByteOrderMark(head.subarray(0, MAX_MARK_BYTES))
      if (mark?.encoding.startsWith('utf-16')) decoder = new Utf16Decoder(mark.encoding)
      chunk = head.subarray(mark?.size ?? 0)
      head = null
    }
    yield decoder ? decoder.decode(chunk) : chunk
  }
  if (head !== null) yield head
  if (decoder) yield decoder.end()
}

function isMarkPrefix(head: Buffer): boolean {
  return head.length === 0 || MARK_PREFIXES.some((start) => head.equals(Uint8Array.from(start)))
}

/** Converts UTF-16 to UTF-8 incrementally. A chunk may end in the middle of a character. */
class Utf16Decoder {
  readonly #decoder: TextDecoder

  constructor(encoding: string) {
    this.#decoder = new TextDecoder(encoding, { fatal: true, ignoreBOM: true })
  }

  decode(chunk: Uint8Array): Buffer {
    return this.#decodeOrThrow(() => this.#decoder.decode(chunk, { stream: true }))
  }

  end(): Buffer {
    return this.#decodeOrThrow(() => this.#decoder.decode())
  }

  #decodeOrThrow(decode: () => string): Buffer {
    try {
      return Buffer.from(decode())
    } catch {
      throw encodingError('the input begins as UTF-16 but continues in another encoding; use UTF-8')
    }
  }
}
