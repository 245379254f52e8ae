// Python's values that JavaScript lacks. The public functions keep the type of their argument, so that a proxy's interface
// can declare plain numbers, tuples and objects.
import { isPlainPrototype } from '../../common/realms.ts'

/** A value that is ready for a serializer. A number is an int if {@link isInt} says so. */
export type Python =
  | null
  | boolean
  | string
  | number
  | bigint
  | Uint8Array
  | Float
  | Complex
  | Tuple<Python>
  | Python[]
  | Set<Python>
  | Map<Python, Python>

/** Python's own limit for the digits of an integer. */
export const MOST_DIGITS = 4300

export class Float {
  readonly value: number

  constructor(value: number) {
    this.value = value
  }
}

export class Complex {
  readonly real: number
  readonly imag: number

  constructor(real: number, imag: number) {
    this.real = real
    this.imag = imag
  }
}

export class Tuple<Item = unknown> {
  readonly items: readonly Item[]

  constructor(items: readonly Item[]) {
    this.items = items
  }
}

export class Keywords {
  readonly values: Readonly<Record<string, unknown>>

  constructor(values: Readonly<Record<string, unknown>>) {
    this.values = values
  }
}

/** An instance of one of Pyro's own classes, which users' data may not imitate. */
export class PyroObject {
  readonly fields: Map<Python, Python>

  constructor(name: string, fields: Readonly<Record<string, Python>>) {
    this.fields = dict({ __class__: name, ...fields })
  }
}

export function dict(fields: Readonly<Record<string, Python>>): Map<Python, Python> {
  return new Map(Object.entries(fields))
}

export function isInt(value: number): boolean {
  return Number.isSafeInteger(value) && !Object.is(value, -0)
}

/** Whether a value is a plain object, as a dict with ordinary keys is. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return (
    typeof value === 'object' && value !== null && isPlainPrototype(Object.getPrototypeOf(value) as object)
  )
}

/** Sends a whole number as a Python `float`: `float(3)` arrives as `3.0`. Use the result only in arguments for Python. */
export function float(value: number): number {
  if (typeof value !== 'number') throw new TypeError('float() takes a number')
  return new Float(value) as unknown as number
}

/** Sends values as a Python `tuple`; an array arrives as a `list`. Use the result only in arguments for Python. */
export function tuple<Items extends unknown[]>(...items: Items): Items {
  return new Tuple(items) as unknown as Items
}

/** Sends keyword arguments, as the last argument of a call: `laser.move(3, kwargs({ fast: true }))`. */
export function kwargs<Values extends object>(values: Values): Values {
  if (!isRecord(values)) throw new TypeError('kwargs() takes a plain object')
  return new Keywords(values) as unknown as Values
}
