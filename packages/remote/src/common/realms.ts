/**
 * Type checks that work across realms. `node:vm`, Jest and others run code in realms with their own `Object`,
 * `Map` and `Error`, so `instanceof` and prototype comparisons do not recognise their values.
 */
import { types } from 'node:util'

/** Whether a prototype is null, or the `Object.prototype` of any realm. */
export function isPlainPrototype(prototype: object | null): boolean {
  if (prototype === null || prototype === Object.prototype) return true
  return Object.getPrototypeOf(prototype) === null && Object.hasOwn(prototype, 'isPrototypeOf')
}

/**
 * Whether a value is an error. This includes a `DOMException`, and an object that only inherits from
 * `Error.prototype`.
 */
export function isError(value: unknown): value is Error {
  return types.isNativeError(value) || value instanceof Error || value instanceof DOMException
}

/** Whether a value is a native promise, and not just a thenable. */
export function isPromise(value: unknown): value is Promise<unknown> {
  return types.isPromise(value)
}

/** Whether a value is an array of bytes, such as a `Buffer`. */
export function isBytes(value: unknown): value is Uint8Array {
  return types.isUint8Array(value)
}

/** Whether a value is a URL, including jsdom's. */
export function isUrl(value: object): value is URL {
  if (value instanceof URL) return true
  return Reflect.get(value, Symbol.toStringTag) === 'URL' && typeof Reflect.get(value, 'href') === 'string'
}

const TypedArray = Object.getPrototypeOf(Uint8Array.prototype) as object

/** Returns the name of a view's built-in class, such as `Uint8Array` for an instance of a subclass. */
export function getViewName(value: ArrayBufferView): string {
  if (Buffer.isBuffer(value)) return 'Buffer'
  return String(Reflect.get(TypedArray, Symbol.toStringTag, value) ?? 'DataView')
}
