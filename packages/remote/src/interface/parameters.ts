// The parameters in a method's description. The dashboard's page also reads them, so this file imports only types.

import type { MethodDescription } from './introspection.ts'
import type { JsonSchema } from './json-schema.ts'
import type { Argument } from './signature.ts'

/** A parameter in a method's description. */
export interface Parameter extends Argument {
  readonly type: JsonSchema
}

/** Returns the parameters of a described method, in their order. */
export function parametersOf(method: MethodDescription): Parameter[] {
  const { required_arguments: required, optional_arguments: optional, order, rest, schema } = method
  const types = new Map(Object.entries((schema?.arguments.properties ?? {}) as Record<string, JsonSchema>))
  const requiredNames = Array.isArray(schema?.arguments.required) ? schema.arguments.required : required
  return (order ?? [...required, ...optional]).map((name) => ({
    name,
    optional: !requiredNames.includes(name),
    ...(name === rest && { rest: true }),
    type: types.get(name) ?? (name === rest ? { type: 'array', items: {} } : {}),
  }))
}
