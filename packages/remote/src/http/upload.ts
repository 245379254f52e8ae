// Which parameter gets the bytes of an upload. The dashboard's page also uses this, to label its form.

import type { MethodDescription } from '../interface/introspection.ts'
import { fieldOf, resolveReferences } from '../interface/json-schema.ts'
import { type Parameter, parametersOf } from '../interface/parameters.ts'

/** The usual names of a parameter that takes a file's content. */
const BYTES_NAME = /^(bytes|data|body|buffer|contents?|blob|payload|upload|file)$/

/** The names of the arguments that a request has apart from its upload. */
export interface GivenNames {
  has(name: string): boolean
}

/**
 * Returns the parameter that gets an upload. That is the one that the method's option `attachments` names.
 * Without that option, it is the first of {@link listFreeParameters} that is meant for bytes, or else the only
 * required one, or else the only one. Returns undefined if none is left, or if the choice would be a guess.
 */
export function findUploadParameter(method: MethodDescription, given: GivenNames): Parameter | undefined {
  const attachment = parametersOf(method).find(({ name }) => name === method.attachments?.incoming)
  if (attachment) return attachment

  const free = listFreeParameters(method, given)
  const required = free.filter(({ optional }) => !optional)
  return free.find((each) => isMeantForBytes(method, each)) ?? findOnly(required) ?? findOnly(free)
}

/** Returns the parameters that have no value yet, and no schema that excludes bytes. */
export function listFreeParameters(method: MethodDescription, given: GivenNames): Parameter[] {
  return method.raw ? [] : parametersOf(method).filter((each) => allowsBytes(each) && !given.has(each.name))
}

/** Whether a method declares that a parameter is for bytes, by its option `attachments` or by a schema. */
export function isDeclaredForBytes(method: MethodDescription, { name, type }: Parameter): boolean {
  return name === method.attachments?.incoming || isBinary(resolveReferences(type))
}

/** Whether a parameter is declared for bytes, or has a name such as `data`. */
export function isMeantForBytes(method: MethodDescription, parameter: Parameter): boolean {
  return isDeclaredForBytes(method, parameter) || BYTES_NAME.test(parameter.name)
}

/** Whether a parameter's schema leaves room for bytes. JSON Schema has no type for them, so only scalars do not. */
export function allowsBytes({ type, rest }: Parameter): boolean {
  const schema = resolveReferences(type)
  return !isScalar(rest ? fieldOf(schema, 'items') : schema)
}

function isBinary(schema: unknown): boolean {
  const alternatives = fieldOf(schema, 'anyOf')
  return Array.isArray(alternatives) ? alternatives.some(isBinary) : fieldOf(schema, 'format') === 'binary'
}

function isScalar(schema: unknown): boolean {
  const alternatives = fieldOf(schema, 'anyOf')
  if (Array.isArray(alternatives)) return alternatives.every(isScalar)
  if (isBinary(schema)) return false

  const type = fieldOf(schema, 'type')
  if (type === undefined) return (fieldOf(schema, 'enum') ?? fieldOf(schema, 'const')) !== undefined
  return [type].flat().every((each) => each !== 'object' && each !== 'array')
}

function findOnly(parameters: readonly Parameter[]): Parameter | undefined {
  return parameters.length === 1 ? parameters[0] : undefined
}
