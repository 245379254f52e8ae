import { types } from 'node:util'
import { isProxy } from '../client/proxy.ts'
import { RemoteError } from '../common/errors.ts'
import { isError } from '../common/realms.ts'
import { Sealed } from '../protocol/sealed.ts'
import { isAsyncStream } from '../session/streams/stream-iterators.ts'

/** The error for a value that JSON cannot represent, because it contains a remote object or a stream. */
export class NotPlain extends RemoteError {}

/** Whether a result is a stream. */
export function isStream(value: unknown): value is AsyncIterable<unknown> {
  return typeof value === 'object' && value !== null && !isProxy(value) && isAsyncStream(value)
}

/**
 * Serialises a value as plain JSON. Types that JSON lacks become strings or arrays, and bytes become Base64.
 *
 * @throws {@link NotPlain}
 */
export function toPlainJson(value: unknown): string {
  return JSON.stringify(value ?? null, function (this: unknown, name: string, plain: unknown) {
    return replaceValue((this as Record<string, unknown>)[name], plain)
  })
}

/**
 * The replacer for `JSON.stringify`. `value` is the original value, and `plain` is the result of its
 * `toJSON`.
 */
function replaceValue(value: unknown, plain: unknown): unknown {
  if (value instanceof Sealed) return replaceValue(plain, callToJson(plain))
  if (typeof value === 'bigint') return value.toString()
  if (typeof value === 'function' || isProxy(value) || isStream(value))
    throw new NotPlain('The result is an object passed by reference, which JSON cannot represent')
  if (types.isUint8Array(value)) return toBase64(value.buffer, value.byteOffset, value.length)
  if (types.isDataView(value)) return toBase64(value.buffer, value.byteOffset, value.byteLength)
  if (ArrayBuffer.isView(value)) return [...(value as Uint16Array)]
  if (types.isArrayBuffer(value)) return toBase64(value, 0, value.byteLength)
  if (types.isMap(value) || types.isSet(value)) return [...value]
  if (types.isRegExp(value)) return String(value)
  return isError(value) ? { name: value.name, message: value.message } : plain
}

/**
 * Calls a value's `toJSON`, if it has one. `JSON.stringify` calls `toJSON` on a `Sealed` wrapper, but not on
 * the value inside it.
 */
function callToJson(value: unknown): unknown {
  const { toJSON } = (value ?? {}) as { toJSON?: unknown }
  return typeof toJSON === 'function' ? Reflect.apply(toJSON, value, []) : value
}

function toBase64(buffer: ArrayBufferLike, offset: number, length: number): string {
  return Buffer.from(buffer, offset, length).toString('base64')
}
