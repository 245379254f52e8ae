// Encodes values as JSON, with the bytes of arrays in separate frames. A value that JSON cannot represent
// becomes a tagged object with the key "$".

import { constants } from 'node:buffer'
import { types } from 'node:util'
import { isFloat, isTuple } from './marked.ts'
import { NdArray } from './nd-array.ts'
import { alternative, describe, inside } from './places.ts'
import { Table } from './table.ts'
import { sentColumn } from './table-codec.ts'

/** The maximum nesting depth. It also stops the traversal of circular values. */
export const DEEPEST = 500

const LARGEST = Number.MAX_SAFE_INTEGER

/** Named arguments for a Python function. They must be the last argument of a call. */
export class NamedArguments {
  readonly values: Readonly<Record<string, unknown>>

  constructor(values: Readonly<Record<string, unknown>>) {
    this.values = values
  }
}

/** The error for a value that cannot be sent to or from an engine. */
export class SerializationError extends TypeError {}

/**
 * Converts a value to a form that `JSON.stringify` can serialise.
 *
 * @param frames receives the bytes of arrays, which are borrowed and not copied
 * @param place the value's name, for error messages
 * @throws SerializationError with the path to the part that cannot be sent
 */
export function encode(value: unknown, frames: Uint8Array[], place = 'value'): unknown {
  return isPlain(value) ? value : new Encoder(frames).encode(value, place, 0)
}

/** Like `encode`, but returns the JSON string. */
export function encodeText(value: unknown, frames: Uint8Array[], place: string): string {
  const encoded = encode(value, frames, place)
  try {
    return JSON.stringify(encoded)
  } catch (cause) {
    throw new SerializationError(`${place} ${TOO_LONG}`, { cause })
  }
}

export const TOO_LONG: string = `is too long as JSON: a string of Node.js has at most ${constants.MAX_STRING_LENGTH} characters. Send it as a Buffer, or in pieces`

/**
 * Returns whether a value needs no encoding. Numbers outside the safe range do: Python would read them as
 * integers, and send them back as bigints.
 */
export function isPlain(value: unknown): boolean {
  const type = typeof value
  if (type === 'number')
    return (value as number) <= LARGEST && (value as number) >= -LARGEST && !Object.is(value, -0)
  return type === 'string' || type === 'boolean' || value === null
}

class Encoder {
  readonly #frames: Uint8Array[]

  constructor(frames: Uint8Array[]) {
    this.#frames = frames
  }

  encode(value: unknown, place: string, depth: number): unknown {
    if (isPlain(value)) return value
    if (typeof value === 'object' && value !== null) return this.#object(value, place, depth)
    if (value === undefined) return { $: ['undefined'] }
    if (typeof value === 'number') return { $: ['number', Object.is(value, -0) ? '-0' : String(value)] }
    if (typeof value === 'bigint') return { $: ['int', String(value)] }
    throw refusal(value, place)
  }

  #object(value: object, place: string, depth: number): unknown {
    if (depth === DEEPEST) throw tooDeep(place)
    if (Array.isArray(value)) {
      const list = this.#list(value, place, depth)
      return isTuple(value) ? { $: ['tuple', list] } : list
    }
    if (isPlainObject(value)) {
      const fields = this.#fields(value as Record<string, unknown>, place, depth)
      return Object.hasOwn(value, '$') ? { $: ['object', fields] } : fields
    }
    return this.#special(value, place, depth)
  }

  /** Encodes an array. Returns the same array if no element needs encoding. */
  #list(list: readonly unknown[], place: string, depth: number): unknown {
    let changed: unknown[] | null = null
    for (let index = 0; index < list.length; index++) {
      const each = list[index]
      if (isPlain(each)) continue
      changed ??= [...list]
      changed[index] = this.encode(each, inside(place, index), depth + 1)
    }
    return changed ?? list
  }

  #fields(value: Readonly<Record<string, unknown>>, place: string, depth: number): unknown {
    const fields: Record<string, unknown> = {}
    for (const key of Object.keys(value)) {
      if (key === '__proto__')
        throw new SerializationError(
          `${place} has a key __proto__, which cannot be sent to or from an engine`,
        )
      const each = value[key]
      fields[key] = isPlain(each) ? each : this.encode(each, inside(place, key), depth + 1)
    }
    return fields
  }

  #special(value: object, place: string, depth: number): unknown {
    if (Buffer.isBuffer(value)) return { $: ['bytes', this.#frames.push(value)] }
    if (ArrayBuffer.isView(value)) return this.#array(value, place)
    if (value instanceof NdArray) return this.#array(value.data, place, value.shape)
    if (value instanceof Table) return this.#table(value, place, depth)
    if (types.isDate(value)) return { $: ['date', this.encode(value.getTime(), place, depth)] }
    if (types.isMap(value)) return { $: ['map', this.#list([...value], place, depth)] }
    if (types.isSet(value)) return { $: ['set', this.#list([...value], place, depth)] }
    if (value instanceof NamedArguments) return { $: ['kwargs', this.#fields(value.values, place, depth)] }
    if (isFloat(value)) return { $: ['number', `${value}.0`] }
    throw refusal(value, place)
  }

  #table(table: Table, place: string, depth: number): unknown {
    const sent = table.names.map((name) => [name, ...sentColumn(table.columns[name] ?? [])] as const)
    const columns = sent.map(([name, kind, data]) => [
      ...[name, kind],
      this.encode(data, inside(`${place}.columns`, name), depth + 1),
    ])
    const encoded = { $: ['table', table.length, columns] }
    const columnTypes = sent.map(([, , , type]) => type)
    return columnTypes.some((type) => type !== null) ? { ...encoded, types: columnTypes } : encoded
  }

  #array(value: ArrayBufferView, place: string, shape?: readonly number[]): unknown {
    const name = Object.prototype.toString.call(value).slice(8, -1)
    if (!ARRAYS.has(name)) throw refusal(value, place)
    const frame = this.#frames.push(new Uint8Array(value.buffer, value.byteOffset, value.byteLength))
    return { $: shape === undefined ? ['array', frame, name] : ['array', frame, name, shape] }
  }
}

const ARRAYS = new Set([
  ...['Int8Array', 'Uint8Array', 'Uint8ClampedArray', 'Int16Array', 'Uint16Array', 'Int32Array'],
  ...['Uint32Array', 'BigInt64Array', 'BigUint64Array', 'Float32Array', 'Float64Array'],
])

/**
 * Returns whether the prototype is null or the `Object.prototype` of any realm. Jest and `node:vm` create
 * additional realms.
 */
export function isPlainObject(value: object): boolean {
  const prototype = Object.getPrototypeOf(value)
  return prototype === Object.prototype || prototype === null || Object.getPrototypeOf(prototype) === null
}

function refusal(value: unknown, place: string): SerializationError {
  return new SerializationError(
    `${place} is ${describe(value)}, which cannot be sent to or from an engine. ${alternative(value)}`,
  )
}

function tooDeep(place: string): SerializationError {
  const start = place.length > 60 ? `${place.slice(0, 60)}…` : place
  return new SerializationError(`${start} is nested more than ${DEEPEST} deep, or refers to itself`)
}
