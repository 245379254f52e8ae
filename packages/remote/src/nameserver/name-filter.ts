import { BadRequest } from '../common/errors.ts'
import { LinearRegExp } from '../common/linear-regexp.ts'
import { isPlainPrototype } from '../common/realms.ts'
import { isForbidden } from '../protocol/type-codecs.ts'
import type { NameData, NameFilter, NameRecord } from '../services/nameserver-api.ts'

const MOST_STRINGS = 1000
const LONGEST_NAME = 255

/** @throws {@link BadRequest} for what is no name. */
export function nameText(name: string, value: unknown): string {
  if (typeof value !== 'string' || value === '' || value.length > LONGEST_NAME)
    throw new BadRequest(`${name} must be a string of 1 to ${LONGEST_NAME} characters`)
  return value
}

/** @throws {@link BadRequest} for what is no list of names. */
export function nameTexts(name: string, value: unknown): string[] {
  const isList = Array.isArray(value) && value.length <= MOST_STRINGS
  if (!isList || !value.every((each) => typeof each === 'string' && each.length <= LONGEST_NAME))
    throw new BadRequest(
      `${name} must be a list of at most ${MOST_STRINGS} strings of at most ${LONGEST_NAME} characters`,
    )
  return value
}

const LARGEST_DATA = 16 * 1024
/** Deeper data could not be told to others, who get them inside of lists of records. */
const DEEPEST_DATA = 32

/** @throws {@link BadRequest} for what is no object of JSON, or too large to be kept with a name. */
export function nameData(value: unknown): NameData {
  const isObject = typeof value === 'object' && value !== null && !Array.isArray(value)
  if (!isObject || !isJson(value) || JSON.stringify(value).length > LARGEST_DATA)
    throw new BadRequest(`data must be a JSON object with at most ${LARGEST_DATA} characters`)
  return value as NameData
}

/** Whether a value is the same after it was written as JSON and read, and can be told to all who ask: clients of 1.0 can send more. */
function isJson(value: unknown, depth: number = 0): boolean {
  if (typeof value !== 'object' || value === null)
    return value === null || ['string', 'boolean'].includes(typeof value) || Number.isFinite(value)
  if (depth > DEEPEST_DATA) return false
  if (Array.isArray(value)) return value.every((each) => isJson(each, depth + 1))
  if (!isPlainPrototype(Object.getPrototypeOf(value) as object | null)) return false
  return Object.entries(value).every(([key, each]) => !isForbidden(key, each) && isJson(each, depth + 1))
}

/** What matches the beginning of a text, as PyCOM has it; everything if absent. */
export async function anchored(
  source: string | null | undefined,
  end: '' | '$' = '',
): Promise<(text: string) => boolean> {
  if (source === null || source === undefined) return () => true
  // By itself first: it must not end the group that it is put into
  await LinearRegExp.compile(String(source))
  const expression = await LinearRegExp.compile(`^(?:${source})${end}`)
  return (text) => expression.test(text)
}

/** Whether a record is meant. */
export async function filtering(
  filter: NameFilter | undefined | null,
): Promise<(record: NameRecord) => boolean> {
  const { prefix = '', regex, interface: name } = filter ?? {}
  const isWhole = await anchored(regex, '$')
  return ({ service, interfaces }) =>
    service.startsWith(prefix) && isWhole(service) && (name === undefined || interfaces.includes(name))
}

/**
 * A filter by which something is done that cannot be undone.
 *
 * @throws {@link BadRequest} when it means all services, as one does whose fields are misspelt.
 */
export function demanded(filter: NameFilter | undefined | null): NameFilter {
  const { prefix, regex, interface: name } = filter ?? {}
  if (!filter || !(prefix || regex || name))
    throw new BadRequest('A prefix, a regex or an interface is needed')
  return filter
}

/** Tags that are asked for. */
export interface Tags {
  all?: readonly string[]
  any?: readonly string[]
}

/** @throws {@link BadRequest} when nothing is asked for. */
export function tagged({ all, any }: Tags): (record: NameRecord) => boolean {
  if (!all && !any) throw new BadRequest('yplookup needs all or any')
  const every = all && nameTexts('all', all)
  const some = any && nameTexts('any', any)
  return ({ metadata }) =>
    (every?.every((tag) => metadata.includes(tag)) ?? true) &&
    (some?.some((tag) => metadata.includes(tag)) ?? true)
}
