import type { Member } from './members.ts'
import type { Schema } from './schema.ts'

/** A JSON Schema (2020-12), or a part of one. */
export type JsonSchema = Readonly<Record<string, unknown>>

/** The schemas of a method's arguments and result. */
export interface ValueDescription {
  /** The schema of an object with the named arguments. */
  arguments: JsonSchema
  /** Null if the service has no schema for the result. */
  result: JsonSchema | null
}

const described = new WeakMap<Member, ValueDescription>()
const ANYTHING: JsonSchema = {}
const TARGET = { target: 'draft-2020-12' }

/** What schemas say about a method; null without any, or when the names of its arguments are not known. */
export function describeValues(member: Member): ValueDescription | null {
  const { schema, args } = member
  if (!schema || !args) return null
  const known = described.get(member)
  if (known) return known
  const properties = args.map(({ name }, index): [string, JsonSchema] => {
    return [name, jsonOf(schema.args?.[index], 'input', name) ?? ANYTHING]
  })
  const made = {
    arguments: {
      type: 'object',
      properties: Object.fromEntries(properties),
      required: args.filter((each) => !each.optional).map((each) => each.name),
      additionalProperties: false,
    },
    result: jsonOf(schema.result, 'output', 'result'),
  }
  described.set(member, made)
  return made
}

/** Libraries throw for what JSON Schema cannot say. */
function jsonOf(schema: Schema | null | undefined, end: 'input' | 'output', name: string): JsonSchema | null {
  try {
    const { $schema: _, ...json } = schema?.['~standard'].jsonSchema?.[end](TARGET) ?? { $schema: null }
    if (Object.keys(json).length === 0) return null
    // References within it begin at its own root
    return JSON.stringify(json).includes('"$ref"') ? { $id: name, ...json } : json
  } catch {
    return null
  }
}

const isObject = (value: unknown): value is JsonSchema => typeof value === 'object' && value !== null

/** A schema as TypeScript would write it, roughly: for people. */
export function typeText(schema: unknown): string {
  if (!isObject(schema)) return 'unknown'
  const { const: constant, enum: values, anyOf, oneOf, type } = schema
  if (constant !== undefined) return JSON.stringify(constant)
  if (Array.isArray(values)) return values.map((each) => JSON.stringify(each)).join(' | ')
  const either = [anyOf, oneOf].find(Array.isArray)
  if (either) return either.map(typeText).join(' | ')
  if (Array.isArray(type)) return type.map((each) => typeText({ ...schema, type: each })).join(' | ')
  if (type === 'array') return arrayText(schema.items)
  if (type === 'object') return objectText(schema)
  if (type === 'integer') return 'number'
  return typeof type === 'string' ? type : 'unknown'
}

function arrayText(items: unknown): string {
  const text = typeText(items)
  return text.includes(' | ') ? `(${text})[]` : `${text}[]`
}

function objectText({ properties, required }: JsonSchema): string {
  if (!isObject(properties)) return 'object'
  const fields = Object.entries(properties).map(([name, each]) => {
    const isOptional = !(Array.isArray(required) && required.includes(name))
    return `${name}${isOptional ? '?' : ''}: ${typeText(each)}`
  })
  return fields.length === 0 ? '{}' : `{ ${fields.join('; ')} }`
}

/** Whether values of a schema are texts, whatever they look like. */
export function isText(schema: unknown): boolean {
  if (!isObject(schema)) return false
  const { type, enum: values, const: constant } = schema
  const all = Array.isArray(values) ? values : [constant]
  return type === 'string' || all.every((each) => typeof each === 'string')
}

/** The JSON types that a schema names; integers are numbers. Empty if it names none. */
export function typesOf(schema: unknown): string[] {
  if (!isObject(schema)) return []
  const either = [schema.anyOf, schema.oneOf].find(Array.isArray)
  if (either) return either.flatMap(typesOf)
  const types = [schema.type].flat().filter((each) => typeof each === 'string')
  return types.map((each) => (each === 'integer' ? 'number' : each))
}

/** The schema of the items of a list; undefined if there is none. */
export function itemsOf(schema: unknown): unknown {
  if (!isObject(schema)) return undefined
  const either = [schema.anyOf, schema.oneOf].find(Array.isArray) ?? []
  return schema.items ?? either.map(itemsOf).find((each) => each !== undefined)
}
