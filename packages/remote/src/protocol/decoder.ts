import { BadRequest, type Fields } from '../common/errors.ts'
import { giveFields } from './error-fields.ts'
import { parseJson } from './messages.ts'
import { Float, Tuple } from './python-types.ts'
import { Sealed, type SealedFrames } from './sealed.ts'
import { codecNamed, DEEPEST, describeForbidden, isForbidden, type References } from './type-codecs.ts'

/** Smaller attachments share memory with other messages, so they are copied. */
const SMALL = 16_384

/**
 * Decodes the values that a peer has sent. It works in place, so the JSON must not be used afterwards.
 *
 * @throws {@link BadRequest} for malformed values.
 */
export class Decoder {
  /** The attachments, which all decoders of a message share. */
  readonly #frames: (Buffer | null)[]
  readonly #references: References
  readonly #views: Views

  /** @param frames - The attachments. Each is replaced by null when it is used. */
  constructor(frames: (Buffer | null)[], references: References, views: Views = VIEWS) {
    this.#views = views
    this.#frames = frames
    this.#references = references
  }

  decode(json: unknown, depth: number = 0): unknown {
    if (typeof json !== 'object' || json === null) return json
    if (depth > DEEPEST) throw tooDeep()
    if (Array.isArray(json)) return this.#array(json, depth)
    const { $: tag, v } = json as { $?: unknown; v?: unknown }
    return tag === undefined ? this.#plain(json, depth) : this.#tagged(tag, v, depth)
  }

  #array(json: unknown[], depth: number): unknown[] {
    for (let index = 0; index < json.length; index++) {
      const each = json[index]
      if (typeof each === 'object' && each !== null) json[index] = this.decode(each, depth + 1)
    }
    return json
  }

  #plain(json: object, depth: number): object {
    const fields = json as Record<string, unknown>
    for (const key of Object.keys(fields)) {
      const each = fields[key]
      const value = typeof each === 'object' && each !== null ? this.decode(each, depth + 1) : each
      if (isForbidden(key, value)) throw refusedKey(key)
      if (value !== each) fields[key] = value
    }
    return fields
  }

  #tagged(tag: unknown, v: unknown, depth: number): unknown {
    const decode = typeof tag === 'string' && Object.hasOwn(DECODERS, tag) ? DECODERS[tag] : undefined
    if (decode) return sanely(tag, () => decode(v))
    const list = (): unknown[] => this.#array(arrayOf(v), depth)
    switch (tag) {
      case 'bin':
        return sanely(tag, () => this.#binary(arrayOf(v)))
      case 'map':
        return pairs(list())
      case 'set':
        return new Set(list())
      case 'object':
        return this.#plain(objectOf(v), depth + 1)
      case 'error':
        return this.#error(objectOf(v), depth)
      case 'sealed':
        return new Sealed(
          arrayOf(v).map((index) => owned(this.#frame(index))),
          openFrames,
        )
      case 'ref':
        return this.#references.receive(v)
      case 'type':
        return this.#registered(arrayOf(v), depth)
      case 'python':
        return this.#python(this.decode(v, depth + 1))
      default:
        throw new BadRequest(`The tag ${JSON.stringify(tag)} is unknown`)
    }
  }

  #python(value: unknown): Float | Tuple {
    if (!this.#references.pythonTypes?.here)
      throw new BadRequest('The tag "python" is only for Pyro gateways')
    return typeof value === 'number' ? new Float(value) : new Tuple(arrayOf(value))
  }

  #registered([name, plain]: unknown[], depth: number): unknown {
    const codec = codecNamed(String(name))
    if (!codec) throw new BadRequest(`The type ${JSON.stringify(name)} is not registered here`)
    return codec.decode(this.decode(plain, depth + 1))
  }

  #error(json: Record<string, unknown>, depth: number): Error {
    const options = 'cause' in json ? { cause: this.decode(json.cause, depth + 1) } : undefined
    const error = new Error(String(json.message), options)
    error.name = String(json.name)
    const fields = json.fields === undefined ? undefined : this.decode(json.fields, depth + 1)
    if (typeof fields === 'object' && fields !== null) giveFields(error, fields as Fields, true)
    return error
  }

  #binary([index, kind]: unknown[]): unknown {
    const make = typeof kind === 'string' && Object.hasOwn(this.#views, kind) ? this.#views[kind] : undefined
    if (!make) throw new BadRequest(`There is no attachment ${JSON.stringify([index, kind])}`)
    return make(this.#frame(index))
  }

  /**
   * Takes an attachment, which can be used only once. It may be copied, so a short message could otherwise
   * allocate unlimited memory by referring to it often.
   */
  #frame(index: unknown): Buffer {
    const at = Number(index)
    const frame = this.#frames[at]
    if (!frame) throw new BadRequest(`There is no attachment ${JSON.stringify(index)}, or it was used before`)
    this.#frames[at] = null
    return frame
  }
}

/** Rejects references in a sealed value, because they would belong to another connection. */
const NOTHING_ELSEWHERE: References = {
  send: () => undefined,
  receive: () => {
    throw new BadRequest('A sealed value cannot contain references')
  },
}

/** Decodes the value in a {@link Sealed}. */
export function openFrames(frames: SealedFrames): unknown {
  const [json, ...attachments] = frames.map((each) => Buffer.from(each.buffer, each.byteOffset, each.length))
  return new Decoder(attachments, NOTHING_ELSEWHERE, COPIES).decode(parseJson(json, 'sealed value'))
}

const tooDeep = (): BadRequest => new BadRequest(`The value has more than ${DEEPEST} levels`)
const refusedKey = (key: string): BadRequest => new BadRequest(`The key ${describeForbidden(key)} is refused`)

/**
 * Checks the plain JSON from a ZeroJSON 1.0 peer, and returns it.
 *
 * @throws {@link BadRequest} if it is too deep or has a forbidden key, as for other peers.
 */
export function checkedJson(json: unknown, depth: number = 0): unknown {
  if (typeof json !== 'object' || json === null) return json
  if (depth > DEEPEST) throw tooDeep()
  for (const [key, each] of Object.entries(json)) {
    if (isForbidden(key, each)) throw refusedKey(key)
    checkedJson(each, depth + 1)
  }
  return json
}

function sanely<T>(tag: unknown, decode: () => T): T {
  try {
    return decode()
  } catch (cause) {
    throw new BadRequest(`The value of the tag "${tag}" is malformed`, { cause })
  }
}

function arrayOf(value: unknown): unknown[] {
  if (!Array.isArray(value)) throw new BadRequest('An array was expected')
  return value
}

function objectOf(value: unknown): Record<string, unknown> {
  if (typeof value !== 'object' || value === null) throw new BadRequest('An object was expected')
  return value as Record<string, unknown>
}

/** Creates a map from alternating keys and values. */
function pairs(list: unknown[]): Map<unknown, unknown> {
  const map = new Map<unknown, unknown>()
  for (let index = 0; index + 1 < list.length; index += 2) map.set(list[index], list[index + 1])
  return map
}

const NUMBERS = new Map([
  ['NaN', Number.NaN],
  ['Infinity', Number.POSITIVE_INFINITY],
  ['-Infinity', Number.NEGATIVE_INFINITY],
  ['-0', -0],
])

const DECODERS: Record<string, (v: unknown) => unknown> = {
  undefined: () => undefined,
  number: (v) => {
    const number = NUMBERS.get(v as string)
    if (number === undefined) throw new RangeError('no such number')
    return number
  },
  bigint: (v) => {
    if (typeof v !== 'string' || !/^-?\d{1,10000}$/.test(v)) throw new RangeError('no bigint')
    return BigInt(v)
  },
  date: (v) => new Date(v === null ? Number.NaN : Number(v)),
  regexp: (v) => {
    const [source, flags] = arrayOf(v)
    return new RegExp(String(source), String(flags))
  },
  url: (v) => new URL(String(v)),
}

type Elements = new (buffer: ArrayBuffer) => unknown

/** Copies a frame into a typed array, whose elements must be aligned. */
const copied = (Class: Elements) => (frame: Buffer) => new Class(new Uint8Array(frame).buffer)

/** Copies a small frame. It shares memory with other messages, and would keep all of that memory alive. */
const owned = (frame: Buffer): Buffer => (frame.length < SMALL ? Buffer.from(frame) : frame)

type Views = Readonly<Record<string, (frame: Buffer) => unknown>>

const VIEWS: Views = {
  Buffer: owned,
  Uint8Array: (frame) =>
    frame.length < SMALL
      ? new Uint8Array(frame)
      : new Uint8Array(frame.buffer, frame.byteOffset, frame.length),
  ArrayBuffer: (frame) => new Uint8Array(frame).buffer,
  Int8Array: copied(Int8Array),
  Uint8ClampedArray: copied(Uint8ClampedArray),
  Int16Array: copied(Int16Array),
  Uint16Array: copied(Uint16Array),
  Int32Array: copied(Int32Array),
  Uint32Array: copied(Uint32Array),
  Float32Array: copied(Float32Array),
  Float64Array: copied(Float64Array),
  BigInt64Array: copied(BigInt64Array),
  BigUint64Array: copied(BigUint64Array),
  DataView: copied(DataView),
}

/**
 * Views that always copy. A sealed value can be opened more than once, and may share memory with the code
 * that sealed it.
 */
const COPIES: Views = {
  ...VIEWS,
  Buffer: (frame) => Buffer.from(frame),
  Uint8Array: (frame) => new Uint8Array(frame),
}
