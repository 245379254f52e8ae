// Which parameter gets the bytes of an upload. The dashboard's page also uses this, to label its form.

import type { MethodDescription } from '../interface/introspection.ts'
import { fieldOf, resolveReferences } from '../interface/json-schema.ts'
import { type Parameter, parametersOf } from '../interface/parameters.ts'

/**
 * Typical names of a parameter that takes a request's binary body. If only the first parameter of a method
 * has such a name, it receives the body even if a query field has the same name.
 */
const UPLOAD_NAME = /^(bytes|data|body|buffer|contents?|blob|payload|upload)$/
/** Typical names of a parameter that identifies a file. If it is blank, it must not get the file instead. */
const LABEL_NAME = /^(id|path|title)$|[nN]ame$/

/**
 * Returns the method's incoming attachment if it declares one. Otherwise it chooses among the parameters whose
 * schemas allow bytes, and that have no value in the query: required ones first, and of these, one with a typical
 * name. One such as `name` comes last. Returns undefined if no parameter can take the upload.
 *
 * @param names - The method's parameters, in their order.
 */
export function findUploadParameter(
  method: MethodDescription | undefined,
  names: readonly string[],
  query: { has(name: string): boolean },
): string | undefined {
  const declared = names.find((each) => each === method?.attachments?.incoming)
  if (declared !== undefined) return declared

  const candidates = (method ? parametersOf(method) : []).filter(allowsBytes)
  const typical = candidates.filter(hasUploadName)
  const obvious = findOnly(typical) ?? findOnly(candidates)
  if (obvious !== undefined && obvious === names[0]) return obvious

  const free = candidates.filter(({ name }) => !query.has(name))
  const likely = free.filter(({ name }) => !LABEL_NAME.test(name))
  const required = likely.filter(({ optional }) => !optional)
  const preferred = required.length > 0 ? required : likely
  return (preferred.find(hasUploadName) ?? preferred[0] ?? free[0])?.name ?? obvious
}

/** Whether a method shows that a parameter is for bytes, by its option `attachments` or by the parameter's name. */
export function isMeantForBytes(method: MethodDescription, name: string): boolean {
  // `file` is not among the typical names, because beside another parameter it is often the file's name
  return name === method.attachments?.incoming || name === 'file' || UPLOAD_NAME.test(name)
}

/** Whether a parameter's schema leaves room for bytes. JSON Schema has no type for them, so only scalars do not. */
export function allowsBytes({ type, rest }: Parameter): boolean {
  const schema = resolveReferences(type)
  return !isScalar(rest ? fieldOf(schema, 'items') : schema)
}

function isScalar(schema: unknown): boolean {
  const alternatives = fieldOf(schema, 'anyOf')
  if (Array.isArray(alternatives)) return alternatives.every(isScalar)
  if (fieldOf(schema, 'format') === 'binary') return false

  const type = fieldOf(schema, 'type')
  if (type === undefined) return (fieldOf(schema, 'enum') ?? fieldOf(schema, 'const')) !== undefined
  return [type].flat().every((each) => each !== 'object' && each !== 'array')
}

function hasUploadName({ name }: Parameter): boolean {
  return UPLOAD_NAME.test(name)
}

function findOnly(parameters: readonly Parameter[]): string | undefined {
  return parameters.length === 1 ? parameters[0]?.name : undefined
}
