// Marks values as Python floats or tuples, which JavaScript does not distinguish from integers and lists. The
// marks use `Symbol.for`, because an engine loads two copies of this module, and both need the same symbols.

const FLOAT_BRAND = Symbol.for('czmq.engine.float')
const TUPLE_BRAND = Symbol.for('czmq.engine.tuple')

/**
 * Marks a number so that Python receives a `float`, even if it is whole. Without this, `1.0` arrives as the
 * `int` 1.
 *
 * @returns a `Number` object for a whole number, so compare it with `==` or convert it with `Number()`
 * @throws TypeError if the value is not a number
 * @example
 * ```ts
 * await pythons.run(train, kwargs({ max_samples: float(1) }))
 * ```
 */
export function float(value: number): number {
  if (isFloat(value)) return value
  if (typeof value !== 'number') throw new TypeError('float() takes a number, such as float(1)')
  // All other numbers are floats in Python anyway
  if (!Number.isSafeInteger(value) || Object.is(value, -0)) return value
  return Object.defineProperty(Object(value), FLOAT_BRAND, { value: true })
}

/**
 * Returns a copy of an array that Python receives as a `tuple`. Node.js engines receive an array.
 *
 * @throws TypeError if the value is not an array
 * @example
 * ```ts
 * await pythons.run(vectorise, kwargs({ ngram_range: tuple([1, 2]) }))
 * ```
 */
export function tuple<Values extends readonly unknown[]>(values: readonly [...Values]): Values {
  if (!Array.isArray(values)) throw new TypeError('tuple() takes an array, such as tuple([1, 2])')
  return Object.defineProperty([...values], TUPLE_BRAND, { value: true }) as unknown as Values
}

export function isFloat(value: unknown): boolean {
  return typeof value === 'object' && value !== null && FLOAT_BRAND in value
}

export function isTuple(value: readonly unknown[]): boolean {
  return TUPLE_BRAND in value
}
