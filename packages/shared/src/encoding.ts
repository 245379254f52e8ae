import { isUtf8 } from 'node:buffer'
import { TextDecoder } from 'node:util'

/**
 * Decodes text files, which may have a byte order mark, UTF-16, `\r\n` or a legacy code page. All code that
 * reads users' text uses this module, so one rule applies: a byte order mark determines the encoding, and the
 * default is UTF-8.
 */

const BYTE_ORDER_MARKS = [
  { mark: [0xff, 0xfe, 0, 0], encoding: 'utf-32' },
  { mark: [0, 0, 0xfe, 0xff], encoding: 'utf-32' },
  { mark: [0xef, 0xbb, 0xbf], encoding: 'utf-8' },
  { mark: [0xff, 0xfe], encoding: 'utf-16le' },
  { mark: [0xfe, 0xff], encoding: 'utf-16be' },
] as const

/** An encoding that a byte order mark can indicate. */
export type Encoding = (typeof BYTE_ORDER_MARKS)[number]['encoding']

const LF = 0x0a
const CR = 0x0d
/** The character that a decoder substitutes for invalid bytes. */
const REPLACEMENT_CHARACTER = '\ufffd'

/**
 * Creates an `EILSEQ` error. The message should start with the line number, so that callers can prepend the
 * file name.
 */
export function encodingError(message: string): Error & { code: 'EILSEQ' } {
  return Object.assign(new Error(message), { code: 'EILSEQ' as const })
}

/** Detects a byte order mark, and returns its encoding and size. Returns null if there is none. */
export function detectByteOrderMark(bytes: Uint8Array): { encoding: Encoding; size: number } | null {
  const found = BYTE_ORDER_MARKS.find(({ mark }) => mark.every((byte, index) => bytes[index] === byte))
  return found ? { encoding: found.encoding, size: found.mark.length } : null
}

/**
 * Converts the content of a text file to UTF-8 with `\n` line endings and no byte order mark. Invalid UTF-8
 * is left unchanged for the caller to handle.
 *
 * @throws Error `EILSEQ` for UTF-32, UTF-16 without a byte order mark, and invalid UTF-16.
 */
export function normalizeText(content: Uint8Array): Buffer {
  const bytes = Buffer.from(content.buffer, content.byteOffset, content.byteLength)
  const { encoding, size } = detectByteOrderMark(bytes) ?? { encoding: checkUnmarkedText(bytes), size: 0 }
  if (encoding === 'utf-8') return normalizeNewlines(bytes.subarray(size))
  if (encoding === 'utf-32') throw encodingError('line 1 is UTF-32; save the file as UTF-8')
  return normalizeNewlines(Buffer.from(decodeUtf16(bytes, encoding)))
}

/**
 * Like {@link normalizeText}, but returns a string.
 *
 * @throws Error `EILSEQ`, also for invalid UTF-8. The message has the line number but none of the content.
 */
export function decodeText(content: Uint8Array): string {
  const bytes = normalizeText(content)
  if (!isUtf8(bytes))
    throw encodingError(`line ${findInvalidLine(bytes)} is not UTF-8; save the file as UTF-8`)
  return bytes.toString()
}

/**
 * Returns the encoding of text without a byte order mark. Throws if alternating zero bytes at the start
 * indicate UTF-16.
 */
function checkUnmarkedText(bytes: Buffer): 'utf-8' {
  const [first, second, third, fourth] = bytes
  const isLittle = first !== 0 && second === 0 && third !== 0 && fourth === 0
  const isBig = first === 0 && second !== 0 && third === 0 && fourth !== 0
  if (bytes.length >= 4 && (isLittle || isBig))
    throw encodingError('line 1 looks like UTF-16 without a byte order mark; save the file as UTF-8')
  return 'utf-8'
}

function decodeUtf16(bytes: Buffer, encoding: 'utf-16le' | 'utf-16be'): string {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes)
  } catch {
    const text = new TextDecoder(encoding).decode(bytes)
    const before = text.slice(0, text.indexOf(REPLACEMENT_CHARACTER))
    throw encodingError(`line ${before.split('\n').length} is damaged UTF-16; save the file as UTF-8`)
  }
}

/**
 * Returns the number of the first line with invalid UTF-8. Splitting at LF is safe: no multi-byte character
 * contains it.
 */
function findInvalidLine(bytes: Buffer): number {
  let number = 1
  for (let start = 0; ; number++) {
    const end = bytes.indexOf(LF, start)
    if (end < 0 || !isUtf8(bytes.subarray(start, end))) return number
    start = end + 1
  }
}

/** Converts line endings to `\n`. A lone `\r` counts as a line ending only if the text has no `\n`. */
function normalizeNewlines(bytes: Buffer): Buffer {
  if (!bytes.includes(CR)) return bytes
  if (!bytes.includes(LF)) return bytes.map((byte) => (byte === CR ? LF : byte)) as Buffer
  const result = Buffer.allocUnsafe(bytes.length)
  let size = 0
  for (let start = 0; start < bytes.length;) {
    const end = bytes.indexOf(LF, start)
    const next = end < 0 ? bytes.length : end + 1
    const isWindows = end > start && bytes[end - 1] === CR
    size += bytes.copy(result, size, start, isWindows ? end - 1 : next)
    if (isWindows) result[size++] = LF
    start = next
  }
  return result.subarray(0, size)
}
