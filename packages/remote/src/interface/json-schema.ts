/** A JSON Schema (2020-12), or a part of one. */
export type JsonSchema = Readonly<Record<string, unknown>>

/** The schemas of a method's arguments and result. */
export interface ValueDescription {
  /** The schema of an object with the named arguments. */
  arguments: JsonSchema
  /** Null if the service has no schema for the result. */
  result: JsonSchema | null
}

const isObject = (value: unknown): value is JsonSchema => typeof value === 'object' && value !== null

/** Formats a schema for display, roughly as a TypeScript type. */
export function formatType(schema: unknown): string {
  if (!isObject(schema)) return 'unknown'
  const { const: constant, enum: values, anyOf, oneOf, type } = schema
  if (constant !== undefined) return JSON.stringify(constant)
  if (Array.isArray(values)) return values.map((each) => JSON.stringify(each)).join(' | ')
  const alternatives = [anyOf, oneOf].find(Array.isArray)
  if (alternatives) return alternatives.map(formatType).join(' | ')
  if (Array.isArray(type)) return type.map((each) => formatType({ ...schema, type: each })).join(' | ')
  if (type === 'array') return formatArrayType(schema.items)
  if (type === 'object') return formatObjectType(schema)
  if (type === 'integer') return 'number'
  return typeof type === 'string' ? type : 'unknown'
}

function formatArrayType(items: unknown): string {
  const text = formatType(items)
  return text.includes(' | ') ? `(${text})[]` : `${text}[]`
}

function formatObjectType({ properties, required }: JsonSchema): string {
  if (!isObject(properties)) return 'object'
  const fields = Object.entries(properties).map(([name, each]) => {
    const isOptional = !(Array.isArray(required) && required.includes(name))
    return `${name}${isOptional ? '?' : ''}: ${formatType(each)}`
  })
  return fields.length === 0 ? '{}' : `{ ${fields.join('; ')} }`
}

/** Whether a schema accepts only strings. */
export function isStringSchema(schema: unknown): boolean {
  if (!isObject(schema)) return false
  const { type, enum: values, const: constant } = schema
  const allowedValues = Array.isArray(values) ? values : [constant]
  return type === 'string' || allowedValues.every((each) => typeof each === 'string')
}

/** Returns the JSON types that a schema names, with `integer` as `number`. */
export function typesOf(schema: unknown): string[] {
  if (!isObject(schema)) return []
  const alternatives = [schema.anyOf, schema.oneOf].find(Array.isArray)
  if (alternatives) return alternatives.flatMap(typesOf)
  const types = [schema.type].flat().filter((each) => typeof each === 'string')
  return types.map((each) => (each === 'integer' ? 'number' : each))
}

/** Returns the schema of an array's items, or undefined if there is none. */
export function itemsOf(schema: unknown): unknown {
  if (!isObject(schema)) return undefined
  const alternatives = [schema.anyOf, schema.oneOf].find(Array.isArray) ?? []
  return schema.items ?? alternatives.map(itemsOf).find((each) => each !== undefined)
}

/**
 * The maximum number of `$ref`s that are resolved in one schema. Without a limit, a recursive schema would be
 * expanded forever.
 */
const MAX_REFERENCES = 100

/** Resolves the references in those parts of a schema that {@link typesOf} and {@link itemsOf} read. */
export function resolveReferences(whole: unknown): unknown {
  let remainingReferences = MAX_REFERENCES
  const resolve = (schema: unknown, outer: unknown): unknown => {
    if (!isObject(schema)) return schema
    const root = '$id' in schema ? schema : outer
    const { $ref, anyOf, oneOf, items } = schema
    if (typeof $ref === 'string')
      return remainingReferences-- > 0 ? resolve(parsePointer($ref)?.reduce(fieldOf, root), root) : undefined
    const alternatives = [anyOf, oneOf].find(Array.isArray)
    return { ...schema, anyOf: alternatives?.map((each) => resolve(each, root)), items: resolve(items, root) }
  }
  return resolve(whole, whole)
}

/** Returns an own field of a part of a schema. */
export function fieldOf(object: unknown, name: string): unknown {
  return isObject(object) && Object.hasOwn(object, name) ? object[name] : undefined
}

/**
 * Splits a `$ref` such as `#/$defs/Item` into keys. Returns undefined if it points outside its own schema.
 */
export function parsePointer(reference: string): string[] | undefined {
  const [first, ...keys] = reference.split('/')
  if (first !== '#') return undefined
  return keys.map((each) => percentDecode(each).replaceAll('~1', '/').replaceAll('~0', '~'))
}

function percentDecode(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}
