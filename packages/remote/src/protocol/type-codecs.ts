/** What goes by reference: functions, streams and exposed objects. A {@link Link} keeps them. */
export interface References {
  /** What is sent instead of the value; undefined when it cannot go by reference. */
  send(value: object): unknown
  /** What a peer's reference stands for here. */
  receive(reference: unknown): unknown
  /** Which end has asked for the values of `python-types.ts`. */
  readonly pythonTypes?: { readonly here: boolean; readonly peer: boolean }
}

/** Describes how instances of a class are encoded. */
export interface TypeCodec<T, Plain> {
  /** The same on both sides. */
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

/** {@link TypeCodec} of whatever class. */
export interface AnyCodec {
  name: string
  class: abstract new (...args: never) => unknown
  encode: (value: unknown) => unknown
  decode: (plain: unknown) => unknown
}

/** Deeper values are refused; so are circles. */
export const DEEPEST = 100

/** Whether a key and its value could pollute prototypes in a program that merges the object into another one. */
export function isForbidden(key: string, value: unknown): boolean {
  if (key === '__proto__') return true
  return key === 'constructor' && Object(value) === value && Object.hasOwn(value as object, 'prototype')
}

/** How errors name a key that {@link isForbidden}. */
export function describeForbidden(key: string): string {
  return key === 'constructor' ? '"constructor" with a "prototype" in it' : `"${key}"`
}

const byName = new Map<string, AnyCodec>()
const byPrototype = new Map<object, AnyCodec>()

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
 * @throws TypeError when the name is taken.
 */
export function registerType<T, Plain>(codec: TypeCodec<T, Plain>): void {
  if (byName.has(codec.name)) throw new TypeError(`The type "${codec.name}" is registered already`)
  byName.set(codec.name, codec as unknown as AnyCodec)
  byPrototype.set(codec.class.prototype as object, codec as unknown as AnyCodec)
}

/** Undoes {@link registerType}, and returns whether the type was registered. */
export function unregisterType(name: string): boolean {
  const codec = byName.get(name)
  if (codec) byPrototype.delete(codec.class.prototype as object)
  return byName.delete(name)
}

/** How values with this prototype travel. */
export function codecFor(prototype: object): AnyCodec | undefined {
  return byPrototype.get(prototype)
}

/** How values of a registered type come back. */
export function codecNamed(name: string): AnyCodec | undefined {
  return byName.get(name)
}
