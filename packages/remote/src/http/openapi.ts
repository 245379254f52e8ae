// Describes the calls of a gateway in OpenAPI 3.1. Both OpenAPI 3.1 and method schemas use JSON Schema
// 2020-12.

import { setTimeout } from 'node:timers/promises'
import type { InterfaceLocator } from '../gateway/services.ts'
import type { Introspection, MethodDescription } from '../interface/introspection.ts'
import { fieldOf, type JsonSchema, typesOf } from '../interface/json-schema.ts'
import { type Parameter, parametersOf } from '../interface/parameters.ts'
import { isMemberName } from './call.ts'
import { COMMON_PARAMETERS, COMPONENTS, describeResponses, SchemaComponents } from './openapi-components.ts'
import { messageOf, PROBE_TIMEOUT_MS } from './probe.ts'
import { findUploadParameter, isDeclaredForBytes, isMeantForBytes } from './upload.ts'

type Paths = Record<string, object>

/**
 * Builds the OpenAPI document for all exposed interfaces. Interfaces that could not be described are listed
 * in `x-czmq-unavailable`.
 *
 * @param options - The caller's token, and whether the gateway has a key.
 */
export async function buildOpenApi(
  services: InterfaceLocator,
  { token, hasKey }: { token: string | undefined; hasKey: boolean },
): Promise<object> {
  const schemas = new SchemaComponents()
  const paths: Paths = {}
  const tags: object[] = []
  const unavailable: Record<string, string> = {}
  for (const [name, introspection] of await describeAll(services, token)) {
    try {
      if (introspection instanceof Error) throw introspection
      Object.assign(paths, describePaths(name, introspection, schemas))
      tags.push({ name, description: String(introspection.docstring ?? '') })
    } catch (error) {
      unavailable[name] = messageOf(error)
    }
  }

  const missingNames = Object.keys(unavailable).join(', ')
  const description =
    missingNames === '' ? {} : { description: `These interfaces could not be described: ${missingNames}` }
  return {
    openapi: '3.1.0',
    info: { title: 'Services of a czmq gateway', version: '1', ...description },
    servers: [{ url: '.' }],
    security: hasKey ? [{ key: [] }, { bearer: [] }] : [],
    tags,
    paths,
    components: { ...COMPONENTS, schemas: schemas.all },
    'x-czmq-unavailable': unavailable,
  }
}

async function describeAll(
  services: InterfaceLocator,
  token: string | undefined,
): Promise<(readonly [name: string, about: Introspection | Error])[]> {
  const interfaces = await services.list()
  const timeout = setTimeout(PROBE_TIMEOUT_MS, new Error('It did not reply in time'), { ref: false })
  return Promise.all(
    interfaces.map(async ({ interface: name }) => {
      const lookup = services.find(name, { token }).then(
        ({ about }) => about,
        (error: unknown) => new Error(messageOf(error)),
      )
      return [name, await Promise.race([lookup, timeout])] as const
    }),
  )
}

function describePaths(
  name: string,
  { methods, attributes }: Introspection,
  schemas: SchemaComponents,
): Paths {
  const pathOf = (member: string): string => `/call/${encodeURIComponent(name)}/${encodeURIComponent(member)}`
  const describeMember = (member: string): object => ({ tags: [name], summary: member })
  const paths: Paths = {}

  for (const each of attributes.filter(isMemberName)) {
    const get = {
      ...describeMember(each),
      operationId: `${name}.${each}`,
      responses: describeResponses(null),
    }
    paths[pathOf(each)] = { parameters: COMMON_PARAMETERS, get }
  }

  for (const [each, method] of Object.entries(methods).filter(([member]) => isMemberName(member))) {
    const sharedFields = { ...describeMember(each), description: String(method.docstring ?? '') }
    const operations = describeOperations(`${name}.${each}`, method, schemas)
    const entries = Object.entries(operations).map(([verb, operation]) => [
      verb,
      { ...sharedFields, ...operation },
    ])
    paths[pathOf(each)] = { parameters: COMMON_PARAMETERS, ...Object.fromEntries(entries) }
  }
  return paths
}

function describeOperations(
  id: string,
  method: MethodDescription,
  schemas: SchemaComponents,
): Record<string, object> {
  const { schema, raw } = method
  const parameters = parametersOf(method).map((each) => ({
    ...each,
    type: schemas.embed(`${id}.${each.name}`, each.type),
  }))
  const args = raw ? [] : parameters
  const required = args.filter((each) => !each.optional).map((each) => each.name)
  const properties = Object.fromEntries(args.map(({ name, type }) => [name, type]))
  const argumentsSchema = { ...schema?.arguments, type: 'object', properties, required }

  const responses = describeResponses(schema?.result ? schemas.embed(`${id}.result`, schema.result) : null)
  const upload = raw ? undefined : findLikelyUpload(method)
  const content = {
    // A method without declared parameters may still take positional arguments
    'application/json': { schema: (schema && !raw) || args.length > 0 ? argumentsSchema : ANY_ARGUMENTS },
    ...(upload && { 'application/octet-stream': {} }),
  }

  const queryArgs = upload ? args.filter(({ name }) => name !== upload) : []
  const post = {
    operationId: id,
    // The query parameters are optional, because a JSON body can supply them instead
    ...(queryArgs.length > 0 && {
      parameters: queryArgs.map((each) => describeParameter({ ...each, optional: true })),
    }),
    requestBody: { required: required.length > 0, content },
    responses,
  }
  if (!method.idempotent) return { post }
  return { get: { operationId: `${id}:get`, parameters: args.map(describeParameter), responses }, post }
}

const ANY_ARGUMENTS: JsonSchema = { type: ['object', 'array'] }

/**
 * Returns the name of the parameter that is likely to receive an upload: one that is declared for bytes, or one
 * without a schema that is meant for bytes or is the first.
 */
function findLikelyUpload(method: MethodDescription): string | undefined {
  const parameter = findUploadParameter(method, new Set())
  if (!parameter) return undefined
  if (isDeclaredForBytes(method, parameter)) return parameter.name

  const isUntyped = Object.keys(parameter.type).length === 0
  const isFirst = parameter.name === parametersOf(method)[0]?.name
  return isUntyped && (isFirst || isMeantForBytes(method, parameter)) ? parameter.name : undefined
}

function isNested(schema: unknown): boolean {
  return (
    fieldOf(schema, '$ref') !== undefined ||
    typesOf(schema).some((each) => each === 'object' || each === 'array')
  )
}

/**
 * Describes a query parameter. Objects and arrays are sent as JSON, except that a rest parameter of scalars
 * is sent as repeated fields: `a=1&a=2`.
 */
function describeParameter({ name, type: schema, optional, rest }: Parameter): object {
  const isJson = isNested(rest ? schema.items : schema)
  const form = isJson ? { content: { 'application/json': { schema } } } : { schema }
  return { name, in: 'query', required: !optional, ...form }
}
