// Describes the arguments and the result of a method in JSON Schema, from its Standard Schemas.

import type { JsonSchema, ValueDescription } from './json-schema.ts'
import type { Member } from './members.ts'
import { acceptsMissing, restSchemaOf, type Schema } from './schema.ts'

const descriptionCache = new WeakMap<Member, ValueDescription>()
const ANY_SCHEMA: JsonSchema = {}
const JSON_SCHEMA_TARGET = { target: 'draft-2020-12' }

/**
 * The JSON Schemas of dates and bigints, which are sent as strings over HTTP. The keys are zod's type names.
 */
const STRING_FORMATS: ReadonlyMap<unknown, JsonSchema> = new Map([
  ['date', { type: 'string', format: 'date-time' }],
  ['bigint', { type: 'string', pattern: '^-?\\d+$' }],
])

interface ZodPart {
  readonly zodSchema: { readonly _zod: { readonly def: { readonly type: string } } }
  readonly jsonSchema: object
}

/**
 * The options for converting to JSON Schema, by schema library. Without them, a single type that JSON lacks,
 * such as a date, would make the whole conversion fail.
 */
const LIBRARY_OPTIONS: ReadonlyMap<unknown, object> = new Map([
  [
    'zod',
    {
      unrepresentable: 'any',
      override: ({ zodSchema, jsonSchema }: ZodPart) =>
        Object.assign(jsonSchema, STRING_FORMATS.get(zodSchema._zod.def.type)),
    },
  ],
])

/**
 * Returns for each argument whether a caller may omit it. An entry is a promise if that is not known yet,
 * because the argument's asynchronous schema is still validating `undefined`.
 */
export function findOptionalArguments({ args, schema }: Member): (boolean | Promise<void>)[] {
  return (args ?? []).map(({ optional }, index) => {
    const argumentSchema = schema?.args?.[index]
    return optional || (argumentSchema ? acceptsMissing(argumentSchema) : false)
  })
}

/**
 * Describes a method's arguments and result. Returns null if it has no schemas, or if the names of its
 * arguments are unknown.
 */
export function describeValues(member: Member): ValueDescription | null {
  const { schema, args } = member
  if (!schema || !args) return null
  const cachedDescription = descriptionCache.get(member)
  if (cachedDescription) return cachedDescription
  const properties = args.map(({ name, rest }, index): [string, JsonSchema] => {
    if (rest) return [name, createArraySchema(toJsonSchema(restSchemaOf(member, schema), 'input', name))]
    return [name, toJsonSchema(schema.args?.[index], 'input', name) ?? ANY_SCHEMA]
  })
  const optional = findOptionalArguments(member)
  const description = {
    arguments: {
      type: 'object',
      properties: Object.fromEntries(properties),
      required: args.filter((_, index) => optional[index] !== true).map((each) => each.name),
      additionalProperties: false,
    },
    result: toJsonSchema(schema.result, 'output', 'result'),
  }
  descriptionCache.set(member, description)
  return description
}

function createArraySchema(items: JsonSchema | null): JsonSchema {
  return { type: 'array', items: items ?? ANY_SCHEMA }
}

/**
 * Converts a schema to JSON Schema. Returns null if the library throws because JSON Schema cannot express it.
 */
function toJsonSchema(
  schema: Schema | null | undefined,
  end: 'input' | 'output',
  name: string,
): JsonSchema | null {
  try {
    const libraryOptions = LIBRARY_OPTIONS.get(schema?.['~standard'].vendor)
    const options = libraryOptions ? { ...JSON_SCHEMA_TARGET, libraryOptions } : JSON_SCHEMA_TARGET
    const { $schema: _, ...json } = schema?.['~standard'].jsonSchema?.[end](options) ?? { $schema: null }
    if (Object.keys(json).length === 0) return null
    // The schema will be nested in a larger one. An `$id` keeps its `$ref`s relative to its own root
    return JSON.stringify(json).includes('"$ref"') ? { $id: name, ...json } : json
  } catch {
    return null
  }
}
