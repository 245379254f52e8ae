import type { Arguments } from '../interface/invoke.ts'
import type { ValueDescription } from '../interface/json-schema.ts'
import { textValues } from '../interface/text-value.ts'
import { canTravel } from '../session/by-reference.ts'
import { HttpFailure } from './failure.ts'
import { contentTypeOf, fieldsOf, textOf, unsupported } from './text.ts'

/** The arguments of a call as they came: what texts of a query or a form stand for depends on the method. */
export type Given = Arguments | URLSearchParams

/**
 * The arguments that a body has.
 *
 * @param type - Its media type; JSON if absent.
 * @returns Null for an empty body, except an empty attachment: then the query has the arguments.
 * @throws {@link HttpFailure} 400, 415.
 */
export function argumentsIn(body: Buffer, header: string = 'application/json'): Given | null {
  const { type, charset } = contentTypeOf(header)
  if (type === 'application/octet-stream') return [body]
  const isForm = type === 'application/x-www-form-urlencoded'
  if (!isForm && !/^(application|text)\/(.+\+)?json$/.test(type)) throw unsupported(type)
  if (body.length === 0) return null
  return isForm ? fieldsOf(body.toString('utf8'), 'form', charset) : fromJson(textOf(body, charset))
}

/** What looks like JSON is JSON, unless the method wants a text there; anything else is text. */
export function valuesOf(given: Given, schema: ValueDescription | null | undefined): Arguments {
  const args = given instanceof URLSearchParams ? namedValues(given, schema) : given
  if (!canTravel(args))
    throw new HttpFailure(
      400,
      'The arguments contain a reserved name such as "constructor", or are nested too deeply',
    )
  return args
}

function namedValues(given: URLSearchParams, schema: ValueDescription | null | undefined): Arguments {
  const types = (schema?.arguments.properties ?? {}) as Record<string, unknown>
  const texts = new Map<string, string[]>()
  for (const [name, text] of given) {
    const several = texts.get(name)
    if (several) several.push(text)
    else texts.set(name, [text])
  }
  const named: Record<string, unknown> = Object.create(null) as Record<string, unknown>
  for (const [name, several] of texts) named[name] = textValues(several, types[name])
  return named
}

function fromJson(text: string): Arguments {
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch (error) {
    throw new HttpFailure(400, `The body is not JSON: ${(error as Error).message}`)
  }
  if (typeof value !== 'object' || value === null)
    throw new HttpFailure(400, 'The body must be an array of arguments, or an object with named arguments')
  return value as Arguments
}
