// Writes Python's literals for serpent, and Pyro's json. `JSON.stringify` writes strings that are valid in both.
import { Complex, Float, isInt, type Python, Tuple } from './python.ts'

interface Syntax {
  readonly none: string
  readonly yes: string
  readonly no: string
  readonly nan: string
  readonly infinity: string
  readonly tuple: (items: string) => string
  readonly set: (items: string) => string
}

export const SERPENT: Syntax = {
  none: 'None',
  yes: 'True',
  no: 'False',
  nan: "{'__class__':'float','value':'nan'}",
  infinity: '1e30000',
  tuple: (items) => (items === '' ? '()' : `(${items},)`),
  // Python has no literal for an empty set
  set: (items) => (items === '' ? '()' : `{${items}}`),
}

const list = (items: string): string => `[${items}]`

export const JSON_SYNTAX: Syntax = {
  none: 'null',
  yes: 'true',
  no: 'false',
  nan: 'NaN',
  infinity: 'Infinity',
  tuple: list,
  set: list,
}

export function writeLiteral(value: Python, syntax: Syntax): string {
  if (typeof value === 'string') return JSON.stringify(value)
  if (typeof value === 'number') return isInt(value) ? String(value) : floatText(value, syntax)
  if (typeof value === 'boolean') return value ? syntax.yes : syntax.no
  if (typeof value === 'bigint') return String(value)
  if (value === null) return syntax.none
  if (Array.isArray(value)) return list(joined(value, syntax))
  if (value instanceof Tuple) return syntax.tuple(joined(value.items, syntax))
  if (value instanceof Map) return dictText(value, syntax)
  if (value instanceof Set) return syntax.set(joined([...value], syntax))
  if (value instanceof Float) return floatText(value.value, syntax)
  if (value instanceof Complex)
    return `(${floatText(value.real, syntax)}${floatText(value.imag, syntax).replace(/^(?!-)/, '+')}j)`
  return bytesText(value)
}

function joined(items: readonly Python[], syntax: Syntax): string {
  return items.map((each) => writeLiteral(each, syntax)).join(',')
}

function dictText(dict: ReadonlyMap<Python, Python>, syntax: Syntax): string {
  const entries: string[] = []
  for (const [key, each] of dict) entries.push(`${writeLiteral(key, syntax)}:${writeLiteral(each, syntax)}`)
  return `{${entries.join(',')}}`
}

function floatText(value: number, { nan, infinity }: Syntax): string {
  if (Number.isNaN(value)) return nan
  if (!Number.isFinite(value)) return value > 0 ? infinity : `-${infinity}`
  const text = Object.is(value, -0) ? '-0' : String(value)
  return Number.isInteger(value) && !text.includes('e') ? `${text}.0` : text
}

const HEX = '0123456789abcdef'

/** A literal, so that Python's methods get `bytes`. With serpent's own form, they would get a dict with base64. */
function bytesText(bytes: Uint8Array): string {
  const text = Buffer.allocUnsafe(4 * bytes.length)
  let size = 0
  for (const byte of bytes) {
    if (byte >= 0x20 && byte < 0x7f && byte !== 0x22 && byte !== 0x5c) text[size++] = byte
    else {
      text[size++] = 0x5c
      text[size++] = 0x78
      text[size++] = HEX.charCodeAt(byte >> 4)
      text[size++] = HEX.charCodeAt(byte & 15)
    }
  }
  return `b"${text.toString('latin1', 0, size)}"`
}
