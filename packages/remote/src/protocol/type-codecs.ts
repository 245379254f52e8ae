import { isRawJson } from '../../../shared/src/raw-json.ts'

/**
 * Converts functions, streams and exposed objects to references and back. Each {@link Link} has its own
 * references.
 */
export interface References {
  /** Returns the reference to send for a value, or undefined if the value cannot be sent by reference. */
  send(value: object): unknown
  /** Returns the local value for a peer's reference. */
  receive(reference: unknown): unknown
  /**
   * Whether this end (`here`) and the peer have asked to receive Python's float and tuple marks. See
   * `python-types.ts`.
   */
  readonly pythonTypes?: { readonly here: boolean; readonly peer: boolean }
}

/** Describes how instances of a class are encoded. */
export interface TypeCodec<T, Plain> {
  /** The name of the type, which must be the same on both sides. */
  name: string
  /** The class whose instances it encodes. */
  class: abstract new (
    ...args: never
  ) => T
  /** Converts an instance to a value that can be sent. */
  encode: (value: T) => Plain
  /** Restores the instance. `plain` is from a peer, so validate it. */
  decode: (plain: Plain) => T
}

/** A {@link TypeCodec} for any class. */
export interface AnyCodec {
  name: string
  class: abstract new (...args: never) => unknown
  encode: (value: unknown) => unknown
  decode: (plain: unknown) => unknown
}

/** The maximum nesting depth of a value. This limit also rejects circular values. */
export const MAX_VALUE_DEPTH = 100

/**
 * Whether a key and its value could pollute prototypes in a program that merges the object into another one.
 */
export function isForbidden(key: string, value: unknown): boolean {
  if (key === '__proto__') return true
  return key === 'constructor' && Object(value) === value && Object.hasOwn(value as object, 'prototype')
}

/** Describes a key that {@link isForbidden}, for error messages. */
export function describeForbidden(key: string): string {
  return key === 'constructor' ? '"constructor" with a "prototype" in it' : `"${key}"`
}

const codecsByName = new Map<string, AnyCodec>()
const codecsByPrototype = new Map<object, AnyCodec>()

/**
 * Registers a class whose instances are sent by value. Both sides must register it.
 *
 * @example
 * ```ts
 * registerType({
 *   name: 'point',
 *   class: Point,
 *   encode: ({ x, y }) => [x, y],
 *   decode: ([x, y]: number[]) => new Point(x, y),
 * })
 * ```
 * @throws TypeError if the name is taken.
 */
export function registerType<T, Plain>(codec: TypeCodec<T, Plain>): void {
  if (codecsByName.has(codec.name)) throw new TypeError(`The type "${codec.name}" is already registered`)
  codecsByName.set(codec.name, codec as unknown as AnyCodec)
  codecsByPrototype.set(codec.class.prototype as object, codec as unknown as AnyCodec)
}

/** Undoes {@link registerType}, and returns whether the type was registered. */
export function unregisterType(name: string): boolean {
  const codec = codecsByName.get(name)
  if (codec) codecsByPrototype.delete(codec.class.prototype as object)
  return codecsByName.delete(name)
}

/** Returns the codec for values with this prototype. */
export function codecFor(prototype: object): AnyCodec | undefined {
  return codecsByPrototype.get(prototype)
}

/** Returns the codec that is registered under a name. */
export function codecForName(name: string): AnyCodec | undefined {
  return codecsByName.get(name)
}

/** Throws for a value of `JSON.rawJSON`, because the receiver would parse its text, and so round a long number. */
export function refuseRawJson(value: object): void {
  if (isRawJson(value))
    throw new TypeError('A value of JSON.rawJSON cannot be sent. Send a bigint or a string')
}
