import { types } from 'node:util'
import { isProxy } from '../client/proxy.ts'
import { RemoteError } from '../common/errors.ts'
import { isError } from '../common/realms.ts'
import { Sealed } from '../protocol/sealed.ts'

/** A value has something in it that plain JSON cannot have: an object by reference, or a stream. */
export class NotPlain extends RemoteError {}

/** Whether a result is a stream. */
export function isStream(value: unknown): value is AsyncIterable<unknown> {
  return typeof value === 'object' && value !== null && !isProxy(value) && Symbol.asyncIterator in value
}

/**
 * A value as plain JSON can have it: what it has no word for becomes text or a list, bytes become base 64.
 *
 * @throws {@link NotPlain}
 */
export function jsonOf(value: unknown): string {
  return JSON.stringify(value ?? null, function (this: unknown, name: string, plain: unknown) {
    return replaced((this as Record<string, unknown>)[name], plain)
  })
}

/** `value` is what there was, `plain` what its own toJSON has made of it. */
function replaced(value: unknown, plain: unknown): unknown {
  if (value instanceof Sealed) return replaced(plain, ownJson(plain))
  if (typeof value === 'bigint') return value.toString()
  if (typeof value === 'function' || isProxy(value) || isStream(value))
    throw new NotPlain('The result is an object passed by reference, which JSON cannot represent')
  if (types.isUint8Array(value)) return base64(value.buffer, value.byteOffset, value.length)
  if (types.isDataView(value)) return base64(value.buffer, value.byteOffset, value.byteLength)
  if (ArrayBuffer.isView(value)) return [...(value as Uint16Array)]
  if (types.isArrayBuffer(value)) return base64(value, 0, value.byteLength)
  if (types.isMap(value) || types.isSet(value)) return [...value]
  if (types.isRegExp(value)) return String(value)
  return isError(value) ? { name: value.name, message: value.message } : plain
}

/** What was sealed is no property of anything, so its own toJSON was not asked. */
function ownJson(value: unknown): unknown {
  const { toJSON } = (value ?? {}) as { toJSON?: unknown }
  return typeof toJSON === 'function' ? Reflect.apply(toJSON, value, []) : value
}

function base64(buffer: ArrayBufferLike, offset: number, length: number): string {
  return Buffer.from(buffer, offset, length).toString('base64')
}
