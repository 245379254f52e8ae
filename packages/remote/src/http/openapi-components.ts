// The parts of the OpenAPI document that operations refer to.

import { fieldOf, type JsonSchema, parsePointer } from '../interface/json-schema.ts'

const FAILURE_SCHEMA: JsonSchema = {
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

const describeHeader = (name: string, description: string): object => ({
  name,
  in: 'header',
  description,
  schema: { type: 'string' },
})

/** The components that every document has, apart from schemas. */
export const COMPONENTS: object = {
  parameters: {
    service: describeHeader(
      'x-czmq-service',
      'The percent-encoded name of the instance to call. Default: any.',
    ),
    token: describeHeader('x-czmq-token', "The caller's token, which is sent with the call."),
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

/** Returns the `responses` of an operation. Without a schema, the result may also be bytes or a stream. */
export function describeResponses(schema: JsonSchema | null): object {
  const otherMediaTypes = {
    'application/octet-stream': {},
    'application/x-ndjson': {},
    'text/event-stream': {},
  }
  const content = schema ? { 'application/json': { schema } } : { 'application/json': {}, ...otherMediaTypes }
  return { 200: { description: 'The result.', content }, default: { $ref: '#/components/responses/Failure' } }
}

/** Keywords whose values are plain data, in which `$ref` has no special meaning. */
const DATA_KEYWORDS: ReadonlySet<string> = new Set(['const', 'default', 'enum', 'examples'])
/** Keywords whose values map user-defined names to schemas. */
const MAP_KEYWORDS: ReadonlySet<string> = new Set(['dependentSchemas', 'patternProperties', 'properties'])
const DEFINITION_KEYWORDS: ReadonlySet<string> = new Set(['$defs', 'definitions'])

/** A schema against which references are resolved: the root schema, or one with an `$id`. */
interface Resource {
  readonly root: unknown
  /** The component name of the schema. The names of its subschemas' components begin with this name. */
  readonly name: string
  /** Maps each referenced subschema to the `$ref` of its component. */
  readonly components: Map<unknown, string>
}

/** The named schemas of a document. */
export class SchemaComponents {
  readonly all: Record<string, unknown> = { Failure: FAILURE_SCHEMA }

  /**
   * Rewrites a schema for use in an operation. Each subschema that a `$ref` points to becomes a separate
   * component, because client generators cannot follow a reference to a part of a component.
   */
  embed(name: string, schema: JsonSchema): JsonSchema {
    return this.#rewrite(schema, { root: schema, name, components: new Map() }) as JsonSchema
  }

  #rewrite(schema: unknown, outerResource: Resource): unknown {
    if (Array.isArray(schema)) return schema.map((each) => this.#rewrite(each, outerResource))
    if (typeof schema !== 'object' || schema === null) return schema
    if (!('$id' in schema)) return this.#rewriteKeywords(schema, outerResource)
    return { $ref: this.#addComponent([], { root: schema, name: outerResource.name, components: new Map() }) }
  }

  #rewriteKeywords(schema: object, resource: Resource): unknown {
    const entries = Object.entries(schema).filter(
      ([each]) => each !== '$id' && !DEFINITION_KEYWORDS.has(each),
    )
    return mapFields(Object.fromEntries(entries), (keyword, value) => {
      const keys = keyword === '$ref' && typeof value === 'string' ? parsePointer(value) : undefined
      if (keys) return this.#addComponent(keys, resource)
      if (MAP_KEYWORDS.has(keyword)) return mapFields(value, (_, each) => this.#rewrite(each, resource))
      return DATA_KEYWORDS.has(keyword) ? value : this.#rewrite(value, resource)
    })
  }

  /** Creates or reuses the component for a subschema, and returns its `$ref`. */
  #addComponent(keys: readonly string[], resource: Resource): string {
    const part = keys.reduce(fieldOf, resource.root)
    if (part === undefined) throw new Error(`A schema refers to #/${keys.join('/')}, which it does not have`)
    const existingReference = resource.components.get(part)
    if (existingReference !== undefined) return existingReference
    let name = [resource.name, ...keys.slice(-1)].join('.').replace(/[^\w.-]/g, '_')
    while (Object.hasOwn(this.all, name)) name += '_'
    const reference = `#/components/schemas/${name}`
    // Register the component before rewriting it, because the subschema may be recursive
    resource.components.set(part, reference)
    this.all[name] = {}
    this.all[name] = typeof part === 'object' && part !== null ? this.#rewriteKeywords(part, resource) : part
    return reference
  }
}

function mapFields(object: unknown, map: (name: string, value: unknown) => unknown): unknown {
  if (typeof object !== 'object' || object === null) return object
  return Object.fromEntries(Object.entries(object).map(([name, value]) => [name, map(name, value)]))
}
