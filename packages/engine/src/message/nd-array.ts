/** The typed arrays that can be sent. */
export type TypedArray =
  | Int8Array
  | Uint8Array
  | Uint8ClampedArray
  | Int16Array
  | Uint16Array
  | Int32Array
  | Uint32Array
  | BigInt64Array
  | BigUint64Array
  | Float32Array
  | Float64Array

/**
 * Lets `instanceof` recognise instances of another copy of this class. An engine's runtime has its own copy,
 * and the user's modules import a second one.
 */
const BRAND = Symbol.for('czmq.engine.NdArray')

/**
 * An n-dimensional array in C order: the last index varies fastest. In Python it is a numpy array.
 *
 * @example
 * ```ts
 * const matrix = new NdArray(new Float64Array([1, 2, 3, 4]), [2, 2])
 * ```
 */
export class NdArray<T extends ArrayBufferView = TypedArray> {
  /** All values, in C order. The array is not copied. */
  readonly data: T
  /** The length of each dimension. */
  readonly shape: readonly number[]

  /**
   * Creates an array of the given shape. The data is not copied.
   *
   * @param data a typed array with all values
   * @param shape the length of each dimension
   * @throws RangeError if the shape does not match the number of values
   */
  constructor(data: T, shape: readonly number[]) {
    const length = (data as unknown as { length?: number }).length
    if (!ArrayBuffer.isView(data) || length === undefined)
      throw new TypeError('The data of an NdArray must be a typed array, such as a Float64Array')
    if (!Array.isArray(shape)) throw new TypeError('The shape of an NdArray must be an array, such as [2, 3]')
    const product = shape.reduce((all, each) => all * each, 1)
    if (!shape.every((each) => Number.isSafeInteger(each) && each >= 0) || product !== length)
      throw new RangeError(`An NdArray of shape [${shape}] has ${product} values, but its data has ${length}`)
    this.data = data
    this.shape = Object.freeze([...shape])
  }

  /** @internal */
  get [BRAND](): true {
    return true
  }

  /** @internal */
  static [Symbol.hasInstance](value: unknown): value is NdArray {
    // biome-ignore lint/complexity/noThisInStatic: a subclass must match only its own instances
    const { prototype } = this
    if (typeof value !== 'object' || value === null) return false
    return prototype === NdArray.prototype
      ? BRAND in value
      : Object.prototype.isPrototypeOf.call(prototype, value)
  }
}
