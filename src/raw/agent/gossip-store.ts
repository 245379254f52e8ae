import { createHash } from 'node:crypto'
import { BoundedMap } from '../../../packages/shared/src/bounded-map.ts'

/**
 * The values of a gossip node. Each value has a version, which is its publication time in microseconds,
 * raised if necessary to exceed the previous version. Every node keeps the value with the greater version, so
 * all nodes eventually agree, and no value circulates forever. A value from an unversioned node (a node that
 * does not support versions, such as CZMQ's) is given a version when it arrives.
 */

/** How a value got its version. The origin is stored in the two lowest bits of the version. */
export const ORIGIN = {
  /** A node that supports versions has published the value. */
  published: 0,
  /** An unversioned node has forwarded the value. */
  forwarded: 1,
  /** An unversioned node sent the value in its initial list after connecting, so it may be outdated. */
  listed: 2,
} as const
export type Origin = (typeof ORIGIN)[keyof typeof ORIGIN]

const ORIGIN_COUNT = 4
/** The number of earlier values that are remembered for each key, as hashes. */
const MAX_EARLIER_VALUES = 64

/** A key and a value. */
export interface Pair {
  readonly key: Buffer
  readonly value: Buffer
}

/** A value that this node has stored. */
export interface Tuple extends Pair {
  readonly version: number
  /** The peer from which the value was received; null if this node has published the value. */
  readonly source: object | null
  /** The position of this change among all changes of this node. */
  readonly sequence: number
}

/** Describes a previous value of a key. */
export interface EarlierValue {
  readonly origin: Origin
  readonly replacedAt: number
}

export class GossipStore {
  readonly #tuples = new Map<string, Tuple>()
  readonly #earlierValues = new Map<string, Map<string, EarlierValue>>()
  readonly #onChange: (tuple: Tuple, previous: Tuple | undefined) => void
  #sequence = 0

  constructor(onChange: (tuple: Tuple, previous: Tuple | undefined) => void) {
    this.#onChange = onChange
  }

  get size(): number {
    return this.#tuples.size
  }

  /** The sequence number of the latest change. */
  get sequence(): number {
    return this.#sequence
  }

  get(key: Buffer): Tuple | undefined {
    return this.#tuples.get(nameOf(key))
  }

  list(): Tuple[] {
    return [...this.#tuples.values()]
  }

  /** Looks up `value` among the key's earlier values. Returns undefined if it is not found. */
  findEarlier({ key, value }: Pair): EarlierValue | undefined {
    return this.#earlierValues.get(nameOf(key))?.get(hash(value))
  }

  /** Stores a value that this node publishes, with a version above `minimum`. */
  publish(pair: Pair, minimum = 0): void {
    this.#put(pair, this.#nextVersion(pair, ORIGIN.published, minimum), null)
  }

  /** Stores an unversioned value as the key's newest value, unless it equals the current value. */
  adopt(pair: Pair, origin: Origin, source: object): void {
    if (!this.get(pair.key)?.value.equals(pair.value))
      this.#put(pair, this.#nextVersion(pair, origin, 0), source)
  }

  /**
   * Stores a received value if its version is greater than the stored version. If the versions are
   * equal, the value that sorts last in byte order wins.
   *
   * There is one exception. An unversioned peer may resend an old value when it connects, and that value
   * then gets a new version. If this node published the key's current value, it ignores the old value
   * and republishes the current one.
   */
  merge(pair: Pair, version: number, source: object): void {
    const current = this.get(pair.key)
    if (current && (version - current.version || pair.value.compare(current.value)) <= 0) return
    const isOutdated =
      current?.source === null && originOf(version) === ORIGIN.listed && this.findEarlier(pair)
    if (isOutdated) this.publish(current, version)
    else this.#put(pair, version, source)
  }

  #nextVersion({ key }: Pair, origin: Origin, minimum: number): number {
    const replaced = Math.max(this.get(key)?.version ?? 0, minimum)
    return Math.max(currentVersion(), replaced - originOf(replaced) + ORIGIN_COUNT) + origin
  }

  #put({ key, value }: Pair, version: number, source: object | null): void {
    const previous = this.get(key)
    const tuple = { key, value, version, source, sequence: ++this.#sequence }
    this.#tuples.set(nameOf(key), tuple)
    if (previous && !previous.value.equals(value)) this.#remember(previous, value)
    this.#onChange(tuple, previous)
  }

  #remember({ key, value, version }: Tuple, replacement: Buffer): void {
    const values = this.#earlierValues.getOrInsertComputed(
      nameOf(key),
      () => new BoundedMap(MAX_EARLIER_VALUES),
    )
    values.delete(hash(replacement))
    values.set(hash(value), { origin: originOf(version), replacedAt: performance.now() })
  }
}

/** Returns the version of a value that is published now. */
export function currentVersion(): number {
  return Date.now() * 1000
}

/** Returns a key as a string that can index a map. */
export function nameOf(key: Buffer): string {
  return key.toString('latin1')
}

function originOf(version: number): Origin {
  return (version % ORIGIN_COUNT) as Origin
}

function hash(value: Buffer): string {
  return createHash('sha256').update(value).digest('base64')
}
