// Parses a request's body by its media type: as JSON, as a form, or as an upload.

import type { Arguments } from '../interface/invoke.ts'
import { HttpFailure } from './failure.ts'
import { createUnsupportedTypeError, decodeBodyText, parseContentType, parseFields } from './text.ts'

/** Arguments in JSON. */
export interface JsonBody {
  readonly kind: 'json'
  readonly args: Arguments
}

/** The fields of a form, which are still strings, and its files by the names of their fields. */
export interface FormBody {
  readonly kind: 'form'
  readonly fields: URLSearchParams
  readonly files: ReadonlyMap<string, Buffer>
}

/** The bytes of an upload. */
export interface UploadBody {
  readonly kind: 'upload'
  readonly bytes: Buffer
  /** Undefined if the request has no Content-Type, as `fetch` sends a Buffer or a file of an unknown type. */
  readonly type: string | undefined
}

/** The arguments in a body. */
export type Body = JsonBody | FormBody | UploadBody

/**
 * Parses a body into arguments.
 *
 * @param header - The Content-Type header. Without it, the method decides whether the body is an upload or JSON.
 * @returns Null for an empty body that is not an upload. The arguments are then taken from the query.
 * @throws {@link HttpFailure} (rejects with) 400, 415.
 */
export async function parseBody(bytes: Buffer, header: string | undefined): Promise<Body | null> {
  if (header === undefined) return bytes.length === 0 ? null : { kind: 'upload', bytes, type: undefined }

  const { type, charset } = parseContentType(header)
  if (type === 'multipart/form-data') return parseMultipart(bytes, header)
  if (type.startsWith('multipart/')) throw createUnsupportedTypeError(type)

  const isForm = type === 'application/x-www-form-urlencoded'
  if (!isForm && !/^(application|text)\/(.+\+)?json$/.test(type)) return { kind: 'upload', bytes, type }
  if (bytes.length === 0) return null
  if (!isForm) return parseJson(bytes, charset)
  return { kind: 'form', fields: parseFields(bytes.toString('utf8'), 'form', charset), files: new Map() }
}

/** Returns undefined unless the body is an array or an object in JSON. */
export function tryParseJson(bytes: Buffer): JsonBody | undefined {
  try {
    return parseJson(bytes)
  } catch {
    return undefined
  }
}

/**
 * Parses arguments in JSON.
 *
 * @throws {@link HttpFailure} 400, 415.
 */
export function parseJson(bytes: Buffer, charset?: string): JsonBody {
  const text = decodeBodyText(bytes, charset)
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch (error) {
    throw new HttpFailure(400, `The body is not JSON: ${(error as Error).message}`)
  }
  if (typeof value !== 'object' || value === null)
    throw new HttpFailure(400, 'The body must be an array of arguments, or an object with named arguments')
  return { kind: 'json', args: value as Arguments }
}

async function parseMultipart(bytes: Buffer, header: string): Promise<FormBody> {
  const response = new Response(bytes as Buffer<ArrayBuffer>, { headers: { 'content-type': header } })
  const form = await response.formData().catch(() => {
    throw new HttpFailure(
      400,
      'The body is not valid multipart/form-data. Let the HTTP client set Content-Type, so that it has the boundary',
    )
  })

  const fields = new URLSearchParams()
  const files = new Map<string, Buffer>()
  for (const [name, value] of form) {
    if (typeof value === 'string') {
      fields.append(name, value)
      continue
    }
    // A browser sends this for an input in which no file was chosen
    if (value.name === '' && value.size === 0) continue
    if (files.has(name))
      throw new HttpFailure(400, 'A field of the form has several files. Send each in its own request')
    files.set(name, Buffer.from(await value.arrayBuffer()))
  }
  return { kind: 'form', fields, files }
}
