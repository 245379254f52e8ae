// Wrappers for Python types that JavaScript lacks. `float`, `tuple` and `kwargs` return wrappers, but are
// typed as returning plain values. This lets a proxy's interface declare plain numbers, tuples and objects.
import { isPlainPrototype } from '../../common/realms.ts'
import { Float, MarkedValue, Tuple } from '../../protocol/python-types.ts'

/** A value that is ready for a serializer. A number is written as an int if {@link isInt} returns true. */
export type PythonValue =
  | null
  | boolean
  | string
  | number
  | bigint
  | Uint8Array
  | Float
  | Complex
  | Tuple<PythonValue>
  | PythonValue[]
  | Set<PythonValue>
  | Dict

export type Dict = Map<PythonValue, PythonValue>

/** The names of Pyro's serializers that are supported. */
export type SerializerName = 'serpent' | 'json' | 'msgpack'

/** Python's own limit for the digits of an integer. */
export const MAX_INT_DIGITS = 4300

export { Float, Tuple }
export class Complex extends MarkedValue<readonly [real: number, imag: number]> {}
export class Keywords extends MarkedValue<Readonly<Record<string, unknown>>> {}
/**
 * Wraps a value that this package has already converted, so that `Converter` passes it on unchecked. Unlike
 * user data, it may use Pyro's class names.
 */
export class ConvertedValue extends MarkedValue<PythonValue> {}

export function dict(fields: Readonly<Record<string, PythonValue>>): Dict {
  return new Map(Object.entries(fields))
}

export function isInt(value: number): boolean {
  return Number.isSafeInteger(value) && !Object.is(value, -0)
}

/** Whether a value is a plain object. A Python dict with ordinary string keys is decoded as one. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return (
    typeof value === 'object' && value !== null && isPlainPrototype(Object.getPrototypeOf(value) as object)
  )
}

/**
 * Sends a whole number as a Python `float`: `float(3)` arrives as `3.0`. The return value is a wrapper, so
 * use it only in arguments and results, and do not compute with it. JavaScript peers receive the plain
 * number.
 */
export function float(value: number): number {
  if (typeof value !== 'number') throw new TypeError('float() takes a number')
  return new Float(value) as unknown as number
}

/**
 * Sends values as a Python `tuple`, whereas a plain array arrives as a `list`. The return value is a wrapper,
 * so use it only in arguments and results. JavaScript peers receive an array.
 */
export function tuple<Items extends unknown[]>(...items: Items): Items {
  return new Tuple(items) as unknown as Items
}

/** Sends keyword arguments, as the last argument of a call: `laser.move(3, kwargs({ fast: true }))`. */
export function kwargs<Values extends object>(values: Values): Values {
  if (!isRecord(values)) throw new TypeError('kwargs() takes a plain object')
  return new Keywords(values) as unknown as Values
}
