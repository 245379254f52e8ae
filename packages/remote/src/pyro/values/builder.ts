import { isUtf8 } from 'node:buffer'
import { BadRequest, TooLarge } from '../../common/errors.ts'
import { createSparseObject, mayBeIndex } from '../../common/sparse-object.ts'
import { codecForName, isForbidden, MAX_VALUE_DEPTH } from '../../protocol/type-codecs.ts'
import { formatLocation } from '../uri.ts'
import { MAX_INT_DIGITS } from './python.ts'

/** The serialised state of a proxy. */
export interface ProxyState {
  readonly uri: string
  readonly methods: readonly string[]
  readonly attributes: readonly string[]
  readonly handshake: unknown
}

/** Creates the local value for a proxy that a peer has sent. */
export type ProxyImporter = (state: ProxyState) => unknown

/**
 * The nesting levels that Pyro's protocol can add to a user's value, on top of `MAX_VALUE_DEPTH`. They come
 * from a call inside a batch, and from the dict that encodes bytes.
 */
const ENVELOPE_DEPTH = 5
/** The maximum number of values in one message. */
const MAX_VALUES = 32_000_000
/** The number of values that a list or dict counts as. In V8, it takes about as much memory as 8 numbers. */
const CONTAINER_COST = 8
/** The number of values that a `Set`, `Map` or `Buffer` counts as, also by its memory use in V8. */
const LARGE_CONTAINER_COST = 24
const MAX_HASH_COLLISIONS = 1000

export function createMalformedError(what: string): BadRequest {
  return new BadRequest(`The Pyro message is malformed: ${what}`)
}

export function decodeUtf8(bytes: Buffer, start: number, end: number): string {
  const text = bytes.toString('utf8', start, end)
  if (text.includes('\ufffd') && !isUtf8(bytes.subarray(start, end)))
    throw createMalformedError('it is not UTF-8')
  return text
}

/** Returns the items of a list or set of strings. */
export function toStringList(value: unknown): string[] {
  const items: unknown[] = Array.isArray(value) || value instanceof Set ? [...value] : [null]
  if (items.every((each) => typeof each === 'string')) return items
  throw createMalformedError('expected a list of strings')
}

/** Builds the values of one decoded message, and enforces the limits on their number and depth. */
export class ValueBuilder {
  readonly #importer: ProxyImporter | undefined
  #remainingCost = MAX_VALUES

  constructor(importer?: ProxyImporter) {
    this.#importer = importer
  }

  /** The estimated size of all values so far, in bytes. */
  get memory(): number {
    return 8 * (MAX_VALUES - this.#remainingCost)
  }

  /** Counts `cost` values, and throws if the message then exceeds `MAX_VALUES`. */
  count(cost: number = 1): void {
    this.#remainingCost -= cost
    if (this.#remainingCost < 0)
      throw new TooLarge(
        `The Pyro message has more than ${MAX_VALUES} values; a collection or bytes count as ${CONTAINER_COST} to ${LARGE_CONTAINER_COST}`,
      )
  }

  /** Counts a container towards `MAX_VALUES`, and throws if it is nested too deeply. */
  enter(depth: number): void {
    if (depth >= MAX_VALUE_DEPTH + ENVELOPE_DEPTH)
      throw new BadRequest(`A value has more than ${MAX_VALUE_DEPTH} levels`)
    this.count(CONTAINER_COST - 1)
  }

  integer(text: string): number | bigint {
    if (text.length - (text[0] === '-' ? 1 : 0) > MAX_INT_DIGITS)
      throw new BadRequest(`An integer has more than ${MAX_INT_DIGITS} digits`)
    const value = Number(text)
    // Adding 0 turns -0 into 0
    return Number.isSafeInteger(value) ? value + 0 : BigInt(text)
  }

  /**
   * Copies a short array to free its unused capacity. V8 reserves room for at least 17 items in an array that
   * was filled by `push`.
   */
  list(items: unknown[]): unknown[] {
    return items.length < 16 ? items.slice() : items
  }

  bytes(bytes: Buffer): Buffer {
    this.count(LARGE_CONTAINER_COST - CONTAINER_COST)
    return bytes
  }

  set(items: readonly unknown[]): Set<unknown> {
    this.#checkKeys(items)
    return new Set(items)
  }

  /** Builds a plain object, a `Map`, or an instance of the class that the key `__class__` names. */
  dict(keys: readonly unknown[], values: readonly unknown[]): unknown {
    const isSparse = keys.some(mayBeIndex)
    if (isSparse) this.count(LARGE_CONTAINER_COST - CONTAINER_COST)
    const fields: Record<string, unknown> = isSparse ? createSparseObject() : {}
    for (let index = 0; index < keys.length; index++) {
      const key = keys[index]
      if (typeof key !== 'string' || isForbidden(key, values[index])) return this.#buildMap(keys, values)
      fields[key] = values[index]
    }
    return typeof fields.__class__ === 'string' ? this.#buildInstance(fields.__class__, fields) : fields
  }

  #buildMap(keys: readonly unknown[], values: readonly unknown[]): Map<unknown, unknown> {
    this.#checkKeys(keys)
    return new Map(keys.map((key, index) => [key, values[index]]))
  }

  /**
   * Counts the keys of a `Map` or `Set` towards `MAX_VALUES`, and rejects too many hash collisions. V8 hashes
   * only the lowest 64 bits of a bigint, so inserting keys that share those bits takes quadratic time.
   */
  #checkKeys(keys: readonly unknown[]): void {
    this.count(LARGE_CONTAINER_COST - CONTAINER_COST + keys.length)
    const counts = new Map<string, number>()
    for (const key of keys) {
      if (typeof key !== 'bigint') continue
      const lowBits = String(BigInt.asUintN(64, key))
      const count = (counts.get(lowBits) ?? 0) + 1
      if (count > MAX_HASH_COLLISIONS)
        throw new BadRequest(
          `More than ${MAX_HASH_COLLISIONS} keys are integers with the same lowest 64 bits`,
        )
      counts.set(lowBits, count)
    }
  }

  #buildInstance(name: string, fields: Record<string, unknown>): unknown {
    if (name === 'float' && fields.value === 'nan') return Number.NaN
    if (name === 'Pyro5.core.URI') return formatUriState(fields.state)
    if (name === 'Pyro5.client.Proxy') return this.#importProxy(fields.state)
    if (name === 'collections.OrderedDict' && Array.isArray(fields.items))
      return this.#buildOrderedDict(fields.items)
    const codec = fields.__exception__ === true ? undefined : codecForName(name)
    if (!codec) return fields
    delete fields.__class__
    return codec.decode(fields)
  }

  #buildOrderedDict(items: readonly unknown[]): unknown {
    if (!items.every((each) => Array.isArray(each))) throw createMalformedError('an OrderedDict has no pairs')
    const column = (index: number): unknown[] => items.map((each): unknown => each[index])
    return this.dict(column(0), column(1))
  }

  #importProxy(state: unknown): unknown {
    const [uri, , methods, attributes, handshake]: unknown[] = Array.isArray(state) ? state : []
    if (typeof uri !== 'string') throw createMalformedError('a proxy has no URI')
    if (!this.#importer) throw new BadRequest('A handshake cannot contain proxies')
    this.count(100 * CONTAINER_COST)
    return this.#importer({
      uri,
      methods: toStringList(methods),
      attributes: toStringList(attributes),
      handshake,
    })
  }
}

function formatUriState(state: unknown): string {
  const [protocol, object, path, host, port]: unknown[] = Array.isArray(state) ? state : []
  if (typeof protocol !== 'string') throw createMalformedError('a URI has no protocol')
  const start = `${protocol}:${typeof object === 'string' ? object : toStringList(object).join(',')}`
  if (typeof host === 'string' && typeof port === 'number')
    return `${start}@${formatLocation({ host, port })}`
  return typeof path === 'string' ? `${start}@${formatLocation({ path })}` : start
}
