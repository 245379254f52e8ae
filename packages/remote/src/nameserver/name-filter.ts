import { BadRequest } from '../common/errors.ts'
import { LinearRegExp } from '../common/linear-regexp.ts'
import { isPlainPrototype } from '../common/realms.ts'
import { isForbidden } from '../protocol/type-codecs.ts'
import type { NameData, NameFilter, NameRecord } from '../services/nameserver-api.ts'

const MOST_STRINGS = 1000
const LONGEST_NAME = 255

/** @throws {@link BadRequest} if the value is not a valid name. */
export function nameText(name: string, value: unknown): string {
  if (typeof value !== 'string' || value === '' || value.length > LONGEST_NAME)
    throw new BadRequest(`${name} must be a string of 1 to ${LONGEST_NAME} characters`)
  return value
}

/** @throws {@link BadRequest} if the value is not a valid list of names. */
export function nameTexts(name: string, value: unknown): string[] {
  const isList = Array.isArray(value) && value.length <= MOST_STRINGS
  if (!isList || !value.every((each) => typeof each === 'string' && each.length <= LONGEST_NAME))
    throw new BadRequest(
      `${name} must be a list of at most ${MOST_STRINGS} strings of at most ${LONGEST_NAME} characters`,
    )
  return value
}

const LARGEST_DATA = 16 * 1024
/** Replies nest the data in lists of records, so deeper data would exceed the protocol's depth limit. */
const DEEPEST_DATA = 32

/** @throws {@link BadRequest} if the value is not a JSON object, or is too large. */
export function nameData(value: unknown): NameData {
  const isObject = typeof value === 'object' && value !== null && !Array.isArray(value)
  if (!isObject || !isJson(value) || JSON.stringify(value).length > LARGEST_DATA)
    throw new BadRequest(`data must be a JSON object with at most ${LARGEST_DATA} characters`)
  return value as NameData
}

/**
 * Whether a value survives a JSON round trip and can be sent to every client. ZeroJSON 1.0 clients can send
 * values that do not.
 */
function isJson(value: unknown, depth: number = 0): boolean {
  if (typeof value !== 'object' || value === null)
    return value === null || ['string', 'boolean'].includes(typeof value) || Number.isFinite(value)
  if (depth > DEEPEST_DATA) return false
  if (Array.isArray(value)) return value.every((each) => isJson(each, depth + 1))
  if (!isPlainPrototype(Object.getPrototypeOf(value) as object | null)) return false
  return Object.entries(value).every(([key, each]) => !isForbidden(key, each) && isJson(each, depth + 1))
}

/**
 * Compiles a pattern that matches at the start of a string, as in PyCOM. Without a pattern, everything
 * matches.
 */
export async function anchored(
  source: string | null | undefined,
  end: '' | '$' = '',
): Promise<(text: string) => boolean> {
  if (source === null || source === undefined) return () => true
  // Compile the pattern alone first, so that it cannot close the surrounding group
  await LinearRegExp.compile(String(source))
  const expression = await LinearRegExp.compile(`^(?:${source})${end}`)
  return (text) => expression.test(text)
}

/** Compiles a filter into a predicate for records. */
export async function filtering(
  filter: NameFilter | undefined | null,
): Promise<(record: NameRecord) => boolean> {
  const { prefix = '', regex, interface: name } = filter ?? {}
  const isWhole = await anchored(regex, '$')
  return ({ service, interfaces }) =>
    service.startsWith(prefix) && isWhole(service) && (name === undefined || interfaces.includes(name))
}

/**
 * Checks the filter of a destructive operation.
 *
 * @throws {@link BadRequest} if the filter would match all services, for example because its fields are
 *   misspelt.
 */
export function demanded(filter: NameFilter | undefined | null): NameFilter {
  const { prefix, regex, interface: name } = filter ?? {}
  if (!filter || !(prefix || regex || name))
    throw new BadRequest('A prefix, a regex or an interface is needed')
  return filter
}

export interface Tags {
  all?: readonly string[]
  any?: readonly string[]
}

/** @throws {@link BadRequest} if neither `all` nor `any` is given. */
export function tagged({ all, any }: Tags): (record: NameRecord) => boolean {
  if (!all && !any) throw new BadRequest('yplookup needs all or any')
  const every = all && nameTexts('all', all)
  const some = any && nameTexts('any', any)
  return ({ metadata }) =>
    (every?.every((tag) => metadata.includes(tag)) ?? true) &&
    (some?.some((tag) => metadata.includes(tag)) ?? true)
}
