// The parts of the OpenAPI document that operations refer to.

import type { JsonSchema } from '../interface/json-schema.ts'

const FAILURE: JsonSchema = {
  type: 'object',
  properties: {
    code: { type: 'integer' },
    type: { type: 'string' },
    error: { type: 'string' },
    data: {},
    fields: { type: 'object' },
  },
  required: ['code', 'type', 'error'],
}

const header = (name: string, description: string): object => ({
  name,
  in: 'header',
  description,
  schema: { type: 'string' },
})

/** The components that every document has, apart from schemas. */
export const COMPONENTS: object = {
  parameters: {
    service: header('x-czmq-service', 'The percent-encoded name of the instance to call. Default: any.'),
    token: header('x-czmq-token', "The caller's token, which is sent with the call."),
  },
  responses: {
    Failure: {
      description: 'The call has failed.',
      content: { 'application/json': { schema: { $ref: '#/components/schemas/Failure' } } },
    },
  },
  securitySchemes: {
    key: { type: 'apiKey', in: 'header', name: 'x-czmq-key' },
    bearer: { type: 'http', scheme: 'bearer' },
  },
}

/** The headers that all calls accept. */
export const COMMON_PARAMETERS: readonly object[] = ['service', 'token'].map((name) => ({
  $ref: `#/components/parameters/${name}`,
}))

/** The responses of a call. Without a schema, its result may also be bytes or a stream. */
export function resultOf(schema: JsonSchema | null): object {
  const others = { 'application/octet-stream': {}, 'application/x-ndjson': {}, 'text/event-stream': {} }
  const content = schema ? { 'application/json': { schema } } : { 'application/json': {}, ...others }
  return { 200: { description: 'The result.', content }, default: { $ref: '#/components/responses/Failure' } }
}

/** Keywords whose values are data, in which `$ref` means nothing. */
const DATA: ReadonlySet<string> = new Set(['const', 'default', 'enum', 'examples'])
/** Keywords whose values have schemas under names that the user chose. */
const NAMED: ReadonlySet<string> = new Set([
  '$defs',
  'definitions',
  'dependentSchemas',
  'patternProperties',
  'properties',
])

/** The named schemas of a document. */
export class Schemas {
  readonly all: Record<string, unknown> = { Failure: FAILURE }

  /**
   * Returns a schema as an operation can use it. References in a schema begin at its own root, and its `$id` is not unique
   * among methods, so such a schema becomes a component.
   */
  embed(wanted: string, schema: JsonSchema): JsonSchema {
    if (!('$id' in schema)) return schema
    let name = wanted.replace(/[^\w.-]/g, '_')
    while (Object.hasOwn(this.all, name)) name += '_'
    const root = `#/components/schemas/${name}`
    const { $id: _, ...rest } = schema
    this.all[name] = rebased(rest, root)
    return { $ref: root }
  }
}

function rebased(schema: unknown, root: string): unknown {
  if (Array.isArray(schema)) return schema.map((each) => rebased(each, root))
  return mapFields(schema, (keyword, value) => {
    if (keyword === '$ref') return typeof value === 'string' ? value.replace(/^#(?=\/|$)/, root) : value
    if (NAMED.has(keyword)) return mapFields(value, (_, each) => rebased(each, root))
    return DATA.has(keyword) ? value : rebased(value, root)
  })
}

function mapFields(object: unknown, map: (name: string, value: unknown) => unknown): unknown {
  if (typeof object !== 'object' || object === null) return object
  return Object.fromEntries(Object.entries(object).map(([name, value]) => [name, map(name, value)]))
}
