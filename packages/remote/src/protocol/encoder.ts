import { types } from 'node:util'
import { TooLarge } from '../common/errors.ts'
import { isError, isPlainPrototype, isUrl, viewName } from '../common/realms.ts'
import { mayBeIndex, sparseObject } from '../common/sparse-object.ts'
import { textOf } from './error-codec.ts'
import { fieldsOfError } from './error-fields.ts'
import { MOST_ATTACHMENTS } from './messages.ts'
import { Float, Tuple } from './python-types.ts'
import { framesOf, Sealed } from './sealed.ts'
import { codecFor, DEEPEST, describeForbidden, isForbidden, type References } from './type-codecs.ts'

type Json = unknown
const tagged = (tag: string, v?: unknown): Json => (v === undefined ? { $: tag } : { $: tag, v })

/** Encodes the values of one message as JSON. Binary data is put into separate frames. */
export class Encoder {
  readonly frames: Uint8Array[] = []
  readonly #references: References

  constructor(references: References) {
    this.#references = references
  }

  /** Like {@link encode}, but converts a value that cannot be sent to a string. */
  encodeOrText(value: unknown): Json {
    try {
      return this.encode(value)
    } catch {
      return textOf(value)
    }
  }

  /** @throws TypeError for a value that cannot be sent. */
  encode(value: unknown, depth: number = 0): Json {
    switch (typeof value) {
      case 'string':
      case 'boolean':
        return value
      case 'number':
        return Number.isFinite(value) && !Object.is(value, -0) ? value : tagged('number', numberText(value))
      case 'undefined':
        return tagged('undefined')
      case 'bigint':
        return tagged('bigint', String(value))
      case 'symbol':
        throw new TypeError('A symbol cannot be sent')
      case 'object':
      case 'function':
        return value === null ? null : this.#object(value, depth + 1)
    }
  }

  #object(value: object, depth: number): Json {
    if (depth > DEEPEST)
      throw new TypeError(`A value that is circular, or has more than ${DEEPEST} levels, cannot be sent`)
    if (Array.isArray(value)) return this.#array(value, depth)
    const prototype = Object.getPrototypeOf(value) as object | null
    if (isPlainPrototype(prototype)) return this.#plain(value, depth)
    const codec = codecFor(prototype as object)
    if (codec) return tagged('type', [codec.name, this.encode(codec.encode(value), depth)])
    return this.#known(value, depth) ?? this.#reference(value)
  }

  /** Encodes an array. An array that is already plain JSON is not copied, unless it has a `toJSON` method. */
  #array(values: readonly unknown[], depth: number): Json {
    let result: Json[] | null = 'toJSON' in values ? [] : null
    for (let index = 0; index < values.length; index++) {
      const value = values[index]
      const json = this.encode(value, depth)
      if (result === null && json !== value) result = values.slice(0, index)
      if (result) result[index] = json
    }
    return result ?? values
  }

  #plain(value: object, depth: number): Json {
    const reference = this.#references.send(value)
    if (reference !== undefined) return tagged('ref', reference)
    const source = value as Record<string, unknown>
    let result: Record<string, Json> | null = null
    const keys = Object.keys(source)
    for (const key of keys) {
      const before = source[key]
      if (isForbidden(key, before)) throw new TypeError(`A key ${describeForbidden(key)} cannot be sent`)
      const json = this.encode(before, depth)
      // Index keys are enumerated first, so it is enough to check the first key
      if (result === null && json !== before)
        result = mayBeIndex(keys[0]) ? Object.assign(sparseObject(), source) : { ...source }
      if (result) result[key] = json
    }
    result ??= source
    return '$' in result ? tagged('object', result) : result
  }

  #known(value: object, depth: number): Json | undefined {
    if (ArrayBuffer.isView(value) || types.isArrayBuffer(value)) return this.#binary(value)
    if (types.isDate(value)) return tagged('date', Number.isNaN(value.getTime()) ? null : value.getTime())
    if (types.isMap(value)) return tagged('map', this.#array([...value].flat(1), depth))
    if (types.isSet(value)) return tagged('set', this.#array([...value], depth))
    if (types.isRegExp(value)) return tagged('regexp', [value.source, value.flags])
    if (isUrl(value)) return tagged('url', value.href)
    if (value instanceof Sealed)
      return tagged(
        'sealed',
        framesOf(value).map((each) => this.#attach(each)),
      )
    if (value instanceof Float || value instanceof Tuple) {
      const json = this.encode(value.value, depth - 1)
      return this.#references.pythonTypes?.peer ? tagged('python', json) : json
    }
    return isError(value) ? this.#error(value, depth) : undefined
  }

  #error(error: Error, depth: number): Json {
    const cause = error.cause === undefined ? undefined : this.encode(error.cause, depth)
    const fields = fieldsOfError(error, 'value')
    return tagged('error', {
      name: error.name,
      message: error.message,
      ...(cause !== undefined && { cause }),
      ...(fields && { fields: this.encode(fields, depth) }),
    })
  }

  #binary(value: ArrayBufferView | ArrayBuffer): Json {
    const isView = ArrayBuffer.isView(value)
    const kind = isView ? viewName(value) : 'ArrayBuffer'
    const [buffer, offset] = isView ? [value.buffer, value.byteOffset] : [value, 0]
    return tagged('bin', [this.#attach(new Uint8Array(buffer, offset, value.byteLength)), kind])
  }

  /**
   * Adds an attachment, and returns its index. Throws if there are too many, because the peer would discard
   * the whole message.
   */
  #attach(frame: Uint8Array): number {
    if (this.frames.length === MOST_ATTACHMENTS)
      throw new TooLarge(`More than ${MOST_ATTACHMENTS} attachments in one message`)
    return this.frames.push(frame) - 1
  }

  #reference(value: object): Json {
    const reference = this.#references.send(value)
    if (reference !== undefined) return tagged('ref', reference)
    const name = (value.constructor as { name?: string } | undefined)?.name ?? 'an unknown class'
    throw new TypeError(
      `An instance of ${name} cannot be sent: registerType() sends it by value, @provides by reference`,
    )
  }
}

function numberText(value: number): string {
  return Object.is(value, -0) ? '-0' : String(value)
}
