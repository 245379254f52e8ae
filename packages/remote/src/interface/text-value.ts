import { isDeepStrictEqual } from 'node:util'
import { parseJsonExactly } from '../../../shared/src/json-integers.ts'
import { isStringSchema, itemsOf, resolveReferences, typesOf } from './json-schema.ts'

const PASSWORD_NAME = /(pass(word|phrase|wd)|pwd|secret|credentials)$/i
const ANY_BUT_NUMBER = { type: ['string', 'boolean', 'null', 'array', 'object'] }

/** Returns the schema by which a parameter's text is parsed. A password without a schema is never a number. */
export function chooseTextSchema(name: string, schema: object = {}): object {
  return PASSWORD_NAME.test(name) && Object.keys(schema).length === 0 ? ANY_BUT_NUMBER : schema
}

/**
 * Parses a string from a query, a form or a command line as JSON, or returns it unchanged if it is not JSON.
 * Strings that would change as numbers, such as `12E3`, `1.10` or a very long integer, may be ids, and stay
 * strings. If the schema expects a number, they are converted, except integers that would lose digits.
 *
 * @param schema - The JSON Schema of the value, if the method has one.
 */
export function parseTextValue(text: string, schema?: unknown): unknown {
  return convert(text, resolveReferences(schema))
}

function convert(text: string, type: unknown): unknown {
  if (isStringSchema(type)) return text
  const value = tryParseJson(text)
  if (value === undefined) return text
  const types = typesOf(type)
  if (typeof value === 'number') return isExactNumber(text, value, types) ? value : text
  return types.includes('string') && !types.includes(typeOf(value)) ? text : value
}

/**
 * Parses all values of one parameter, which may be repeated, as in `?tag=a&tag=b`. The result is an array if
 * there are several values, or if the schema expects an array.
 */
export function parseTextValues(texts: readonly string[], schema?: unknown): unknown {
  const type = resolveReferences(schema)
  const [first = '', ...others] = texts
  const list = (): unknown[] => texts.map((each) => convert(each, itemsOf(type)))
  if (others.length > 0) return list()
  const value = convert(first, type)
  const types = typesOf(type)
  return types.includes('array') && !types.includes(typeOf(value)) ? list() : value
}

/** Whether a string is valid JSON, so that it could mean either itself or the parsed value. */
export function isAmbiguous(text: string): boolean {
  return tryParseJson(text) !== undefined
}

/** Whether a string is one way to write a value, as `42` is for both the number and the string. */
export function canMean(text: string, value: unknown): boolean {
  return text === value || isDeepStrictEqual(tryParseJson(text), value)
}

/** Parses JSON. An integer that would lose digits may be an id, and becomes a string. */
export function parseJsonValue(text: string): unknown {
  return parseJsonExactly(text, (digits) => digits)
}

function tryParseJson(text: string): unknown {
  try {
    return parseJsonValue(text)
  } catch {
    return undefined
  }
}

function isExactNumber(text: string, value: number, types: readonly string[]): boolean {
  if (types.includes('string') && !types.includes('number')) return false
  const keepsDigits = Number.isFinite(value) && (!/^-?\d+$/.test(text) || Number.isSafeInteger(value))
  return keepsDigits && (types.includes('number') || String(value) === text)
}

function typeOf(value: unknown): string {
  if (value === null) return 'null'
  return Array.isArray(value) ? 'array' : typeof value
}
