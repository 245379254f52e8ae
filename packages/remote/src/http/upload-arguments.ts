// Turns an upload, or the files of a form, into arguments.

import type { MethodDescription } from '../interface/introspection.ts'
import type { Arguments } from '../interface/invoke.ts'
import { parametersOf } from '../interface/parameters.ts'
import { type FormBody, parseJson, tryParseJson, type UploadBody } from './body-formats.ts'
import { HttpFailure } from './failure.ts'
import { createUnsupportedTypeError } from './text.ts'
import { allowsBytes, findUploadParameter, isMeantForBytes } from './upload.ts'

/** The method that receives an upload, and the other arguments' source. */
export interface UploadTarget {
  readonly name: string
  readonly method: MethodDescription | undefined
  readonly query: URLSearchParams
}

const BYTES_TYPE = 'application/octet-stream'
/** The types with which a caller may have meant to send arguments. `fetch` sends any string as `text/plain`. */
const AMBIGUOUS_TYPES: ReadonlySet<string | undefined> = new Set([
  undefined,
  'text/plain',
  'text/xml',
  'application/xml',
])

/**
 * Returns the arguments that an upload supplies.
 *
 * @throws {@link HttpFailure} 400 or 415 if the method has no parameter for it.
 */
export function convertUpload(body: UploadBody, target: UploadTarget): Arguments {
  const { bytes, type } = body
  const { method, query } = target
  const json = type === undefined ? tryParseJson(bytes) : undefined
  if (json && !isJsonFile(json.args, target)) return json.args
  // Without a description, the name is an attribute's, or the service will refuse it
  if (!method) return [bytes]

  const parameters = method.raw ? [] : parametersOf(method)
  // A method without declared parameters may still take positional arguments
  if (parameters.length === 0 && type === BYTES_TYPE) return [bytes]

  const names = parameters.map((each) => each.name)
  const name = method.raw ? undefined : findUploadParameter(method, names, query)
  if (name === undefined && type === BYTES_TYPE) throw createNoParameterError(target)
  if (name === undefined || (AMBIGUOUS_TYPES.has(type) && !isClearlyUpload(body, name, method, query))) {
    if (type !== undefined) throw createUnsupportedTypeError(type)
    // This throws, and reports why the body is not JSON
    return parseJson(bytes).args
  }

  // Only a call with named arguments makes the service check that no required one is missing
  const isComplete = name === names[0] && parameters.slice(1).every((each) => each.optional)
  return isComplete ? [bytes] : { [name]: bytes }
}

/** Whether JSON without a type is a file: the query has the other arguments, and the JSON does not complete them. */
function isJsonFile(args: Arguments, { method, query }: UploadTarget): boolean {
  if (!method || method.raw) return false
  const names = parametersOf(method).map((each) => each.name)
  const upload = findUploadParameter(method, names, query)
  if (upload === undefined || !isMeantForBytes(method, upload)) return false

  const keys = Array.isArray(args) ? names.slice(0, args.length) : Object.keys(args)
  const completesQuery = keys.includes(upload) && keys.every((key) => names.includes(key) && !query.has(key))
  return (
    !completesQuery &&
    !query.has(upload) &&
    names.some((name) => query.has(name)) &&
    !isOptional(method, upload)
  )
}

function isOptional(method: MethodDescription, name: string): boolean {
  return parametersOf(method).some((each) => each.name === name && each.optional)
}

/** Whether a body of an ambiguous type is an upload for a parameter, and not arguments in the wrong format. */
function isClearlyUpload(
  { bytes, type }: UploadBody,
  name: string,
  method: MethodDescription,
  query: URLSearchParams,
): boolean {
  if (type === 'text/plain' && !method.attachments?.incoming && tryParseJson(bytes)) return false
  if (isMeantForBytes(method, name)) return true

  // An optional parameter may be a flag such as `force`, for which any Buffer is true
  return !isOptional(method, name) && parametersOf(method).some((each) => query.has(each.name))
}

/**
 * Returns a form's files as named arguments. A single file whose field names no parameter is treated as an
 * upload.
 *
 * @throws {@link HttpFailure} 400.
 */
export function convertFiles({ fields, files }: FormBody, target: UploadTarget): Record<string, Buffer> {
  const { method, query } = target
  if (files.size === 0 || !method || method.raw) return Object.fromEntries(files)

  const parameters = parametersOf(method)
  const names = parameters.map((each) => each.name)
  const fieldNames = new Set(fields.keys())
  const given = fieldNames.union(new Set(query.keys()))
  const entries = files.entries().map(([field, bytes]): [string, Buffer] => {
    const name = names.includes(field) || files.size > 1 ? field : findUploadParameter(method, names, given)
    if (name === undefined || fieldNames.has(name)) throw createNoParameterError(target)
    if (parameters.some((each) => each.name === name && !allowsBytes(each)))
      throw new HttpFailure(400, `Argument '${name}' of '${target.name}' does not take a file`)
    return [name, bytes]
  })
  return Object.fromEntries(entries)
}

function createNoParameterError({ name }: UploadTarget): HttpFailure {
  return new HttpFailure(
    400,
    `Method '${name}' has no parameter for the upload: each already has a value, or a schema that excludes bytes`,
  )
}
