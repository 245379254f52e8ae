import { dereferenced, isText, itemsOf, typesOf } from './json-schema.ts'

/**
 * Parses a string from a query, a form or a command line as JSON, or returns it unchanged if it is not JSON.
 * Ids must arrive as written, so `12E3`, `1.10` and numbers with too many digits remain strings, unless a
 * number is expected.
 *
 * @param schema - The JSON Schema of the value, if the method has one.
 */
export function textValue(text: string, schema?: unknown): unknown {
  return convert(text, dereferenced(schema))
}

function convert(text: string, type: unknown): unknown {
  if (isText(type)) return text
  const value = parsed(text)
  if (value === undefined) return text
  const types = typesOf(type)
  if (typeof value === 'number') return isExact(text, value, types) ? value : text
  return types.includes('string') && !types.includes(typeOf(value)) ? text : value
}

/**
 * Parses the values of a name that may be repeated. The result is an array if there are several values, or if
 * the schema expects an array.
 */
export function textValues(texts: readonly string[], schema?: unknown): unknown {
  const type = dereferenced(schema)
  const [first = '', ...others] = texts
  const list = (): unknown[] => texts.map((each) => convert(each, itemsOf(type)))
  if (others.length > 0) return list()
  const value = convert(first, type)
  const types = typesOf(type)
  return types.includes('array') && !types.includes(typeOf(value)) ? list() : value
}

/** Whether a string is valid JSON, and so could stand for another value. */
export function isAmbiguous(text: string): boolean {
  return parsed(text) !== undefined
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

function isExact(text: string, value: number, types: readonly string[]): boolean {
  if (types.includes('string') && !types.includes('number')) return false
  const keepsDigits = Number.isFinite(value) && (!/^-?\d+$/.test(text) || Number.isSafeInteger(value))
  return keepsDigits && (types.includes('number') || String(value) === text)
}

function typeOf(value: unknown): string {
  if (value === null) return 'null'
  return Array.isArray(value) ? 'array' : typeof value
}
