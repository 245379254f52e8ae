// Writes two formats: Python literals for the serpent serializer, and Pyro's variant of JSON. Strings are
// written with `JSON.stringify`, whose output is valid in both.
import { Complex, type Dict, Float, isInt, type PythonValue, Tuple } from './python.ts'

export type Syntax = 'serpent' | 'json'

const KEYWORDS = {
  serpent: {
    none: 'None',
    yes: 'True',
    no: 'False',
    nan: "{'__class__':'float','value':'nan'}",
    infinity: '1e30000',
  },
  json: { none: 'null', yes: 'true', no: 'false', nan: 'NaN', infinity: 'Infinity' },
}

export function writeLiteral(value: PythonValue, syntax: Syntax): string {
  if (typeof value === 'string') return JSON.stringify(value)
  if (typeof value === 'number') return isInt(value) ? String(value) : writeFloat(value, syntax)
  if (typeof value === 'boolean') return value ? KEYWORDS[syntax].yes : KEYWORDS[syntax].no
  if (typeof value === 'bigint') return String(value)
  if (value === null) return KEYWORDS[syntax].none
  if (Array.isArray(value)) return `[${writeItems(value, syntax)}]`
  if (value instanceof Map) return writeDict(value, syntax)
  if (value instanceof Float) return writeFloat(value.value, syntax)
  if (value instanceof Complex) {
    const [real, imag] = value.value.map((each) => writeFloat(each, syntax))
    return `(${real}${imag?.startsWith('-') ? '' : '+'}${imag}j)`
  }
  if (!(value instanceof Tuple || value instanceof Set)) return writeBytes(value)
  const items = writeItems(value instanceof Set ? [...value] : value.value, syntax)
  if (syntax === 'json') return `[${items}]`
  // Python has no literal for an empty set, so send it as an empty tuple
  if (items === '') return '()'
  return value instanceof Set ? `{${items}}` : `(${items},)`
}

function writeItems(items: readonly PythonValue[], syntax: Syntax): string {
  // Use `+` for short lists. `join` copies its items, so a large item would be copied once for each level of
  // nesting
  if (items.length > 4) return items.map((each) => writeLiteral(each, syntax)).join(',')
  return items.reduce<string>((text, each) => (text && `${text},`) + writeLiteral(each, syntax), '')
}

function writeDict(dict: Dict, syntax: Syntax): string {
  const entries: string[] = []
  for (const [key, each] of dict) entries.push(`${writeLiteral(key, syntax)}:${writeLiteral(each, syntax)}`)
  return `{${entries.join(',')}}`
}

function writeFloat(value: number, syntax: Syntax): string {
  if (Number.isNaN(value)) return KEYWORDS[syntax].nan
  if (!Number.isFinite(value)) return (value > 0 ? '' : '-') + KEYWORDS[syntax].infinity
  const text = Object.is(value, -0) ? '-0' : String(value)
  return Number.isInteger(value) && !text.includes('e') ? `${text}.0` : text
}

/**
 * Maps each byte to its text in a bytes literal, such as `a` or `\x00`. The one or four characters are packed
 * into a little-endian number.
 */
const BYTE_LITERALS = Uint32Array.from({ length: 256 }, (_, byte) => {
  const isPlain = byte >= 0x20 && byte < 0x7f && byte !== 0x22 && byte !== 0x5c
  return isPlain ? byte : Buffer.from(`\\x${byte.toString(16).padStart(2, '0')}`).readUInt32LE()
})

/**
 * The length of each byte's literal. A table lookup takes half the time of a branch, which is unpredictable
 * for random bytes.
 */
const BYTE_LITERAL_WIDTHS = Uint8Array.from(BYTE_LITERALS, (each) => (each > 0xff ? 4 : 1))

/**
 * Writes a bytes literal, so that Python methods receive `bytes`. With serpent's own encoding, they would
 * receive a dict.
 */
function writeBytes(bytes: Uint8Array): string {
  const text = Buffer.allocUnsafe(4 * bytes.length)
  const view = new DataView(text.buffer, text.byteOffset, text.length)
  let size = 0
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at] ?? 0
    view.setUint32(size, BYTE_LITERALS[byte] ?? 0, true)
    size += BYTE_LITERAL_WIDTHS[byte] ?? 0
  }
  return `b"${text.toString('latin1', 0, size)}"`
}
