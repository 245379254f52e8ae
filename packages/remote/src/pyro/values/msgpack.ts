// Reads and writes MessagePack with Pyro's extension types. The numbers inside those types are little-endian
// on all supported platforms.
//
// The package @msgpack/msgpack is unsuitable: it allocates the size that a header announces, reads `{1: 2}`
// as `{'1': 2}`, accepts invalid UTF-8, and refuses the keys `None` and `__proto__`. Working around that
// would take as much code as this file.
import { createMalformedError, decodeUtf8, type ValueBuilder } from './builder.ts'
import { Complex, Float, isInt, type PythonValue, Tuple } from './python.ts'

const EXTENSION_TYPE = { COMPLEX: 0x30, INTEGER: 0x31, TIMESTAMP: 0x32, DATE: 0x33 } as const
/** Python's ordinal of `date(1970, 1, 1)`. */
const EPOCH_ORDINAL = 719_163
/** Python's ordinal of `date.max`. */
const MAX_ORDINAL = 3_652_059

/**
 * Parses one MessagePack value.
 *
 * @throws BadRequest if the data is malformed; TooLarge if the value exceeds a limit.
 */
export function readMsgpack(data: Buffer, builder: ValueBuilder): unknown {
  return new Reader(data, builder).readAll()
}

class Reader {
  readonly #data: Buffer
  readonly #builder: ValueBuilder
  #offset = 0

  constructor(data: Buffer, builder: ValueBuilder) {
    this.#data = data
    this.#builder = builder
  }

  readAll(): unknown {
    const value = this.#readValue(0)
    if (this.#offset < this.#data.length) throw createMalformedError('it has data after its end')
    return value
  }

  /** Advances by `size` bytes, and returns their offset. */
  #skip(size: number): number {
    if (size > this.#data.length - this.#offset) throw createMalformedError('it is cut off')
    this.#offset += size
    return this.#offset - size
  }

  #readUnsigned(size: number): number {
    return this.#data.readUIntBE(this.#skip(size), size)
  }

  #readBytes(size: number): Buffer {
    return this.#data.subarray(this.#skip(size), this.#offset)
  }

  #readString(size: number): string {
    return decodeUtf8(this.#data, this.#skip(size), this.#offset)
  }

  #readValue(depth: number): unknown {
    this.#builder.count()
    const type = this.#data[this.#skip(1)] ?? 0

    // These types include their value or length
    if (type < 0x80 || type >= 0xe0) return (type << 24) >> 24
    if (type < 0x90) return this.#readDict(type - 0x80, depth)
    if (type < 0xa0) return this.#readList(type - 0x90, depth)
    if (type < 0xc0) return this.#readString(type - 0xa0)

    if (type === 0xc1) throw createMalformedError('it has the unused type 0xc1')
    if (type < 0xc4) return type === 0xc0 ? null : type === 0xc3
    if (type >= 0xde) return this.#readDict(this.#readUnsigned(2 << (type - 0xde)), depth)
    if (type >= 0xdc) return this.#readList(this.#readUnsigned(2 << (type - 0xdc)), depth)
    if (type >= 0xd9) return this.#readString(this.#readUnsigned(1 << (type - 0xd9)))
    if (type >= 0xca && type < 0xd4) return this.#readNumber(type)

    // The remaining types are bytes and extensions
    this.#builder.enter(depth)
    if (type < 0xc7)
      return this.#builder.bytes(Buffer.from(this.#readBytes(this.#readUnsigned(1 << (type - 0xc4)))))
    const size = type < 0xca ? this.#readUnsigned(1 << (type - 0xc7)) : 1 << (type - 0xd4)
    return decodeExtension(this.#readUnsigned(1), this.#readBytes(size), this.#builder)
  }

  #readNumber(type: number): number | bigint {
    const data = this.#data
    if (type < 0xcc) return type === 0xca ? data.readFloatBE(this.#skip(4)) : data.readDoubleBE(this.#skip(8))
    const size = 1 << (type & 3)
    if (size < 8) return type < 0xd0 ? this.#readUnsigned(size) : data.readIntBE(this.#skip(size), size)
    const integer = type < 0xd0 ? data.readBigUInt64BE(this.#skip(8)) : data.readBigInt64BE(this.#skip(8))
    return Number.isSafeInteger(Number(integer)) ? Number(integer) : integer
  }

  #readList(length: number, depth: number): unknown[] {
    this.#builder.enter(depth)
    const items: unknown[] = []
    while (items.length < length) items.push(this.#readValue(depth + 1))
    return this.#builder.list(items)
  }

  #readDict(length: number, depth: number): unknown {
    this.#builder.enter(depth)
    const keys: unknown[] = []
    const values: unknown[] = []
    while (keys.length < length) {
      keys.push(this.#readValue(depth + 1))
      values.push(this.#readValue(depth + 1))
    }
    return this.#builder.dict(keys, values)
  }
}

function decodeExtension(code: number, data: Buffer, builder: ValueBuilder): unknown {
  if (code === EXTENSION_TYPE.COMPLEX && data.length === 16)
    return { __class__: 'complex', real: data.readDoubleLE(0), imag: data.readDoubleLE(8) }
  if (code === EXTENSION_TYPE.INTEGER && /^-?\d+$/.test(data.toString()))
    return builder.integer(data.toString())
  if (code === EXTENSION_TYPE.TIMESTAMP && data.length === 8)
    return new Date(Math.round(data.readDoubleLE() * 1000))
  // A date is a day number in a C long, which has 4 bytes on Windows and 8 elsewhere
  const day =
    code === EXTENSION_TYPE.DATE && (data.length === 4 || data.length === 8) ? data.readInt32LE() : 0
  if (day >= 1 && day <= MAX_ORDINAL)
    return new Date((day - EPOCH_ORDINAL) * 86_400_000).toISOString().slice(0, 10)
  throw createMalformedError(`it has an unknown or invalid value of the extension ${code}`)
}

export function writeMsgpack(value: PythonValue): Buffer {
  return new Writer().writeAll(value)
}

class Writer {
  #data = Buffer.allocUnsafe(128)
  #size = 0

  writeAll(value: PythonValue): Buffer {
    this.#writeValue(value)
    return this.#data.subarray(0, this.#size)
  }

  /**
   * Writes a type byte, reserves `extraBytes` bytes after it, and returns their offset. This may replace
   * `#data` with a larger buffer, so read `#data` only afterwards.
   */
  #writeType(type: number, extraBytes: number): number {
    if (this.#size + extraBytes >= this.#data.length)
      this.#data = Buffer.concat([this.#data], 2 * this.#size + extraBytes + 64)
    this.#data[this.#size] = type
    this.#size += 1 + extraBytes
    return this.#size - extraBytes
  }

  /** Like `#writeType`, but also writes a 32-bit length. */
  #writeTypeAndLength(type: number, length: number, extraBytes: number): number {
    const at = this.#writeType(type, 4 + extraBytes)
    return this.#data.writeUInt32BE(length, at)
  }

  #writeValue(value: PythonValue): void {
    if (typeof value === 'string') this.#writeString(value)
    else if (typeof value === 'number' && !isInt(value)) this.#writeFloat(value)
    else if (typeof value === 'number' || typeof value === 'bigint') this.#writeInteger(value)
    else if (typeof value === 'boolean') this.#writeType(value ? 0xc3 : 0xc2, 0)
    else if (value === null) this.#writeType(0xc0, 0)
    else if (Array.isArray(value)) this.#writeItems(0xdd, value.length, value)
    else if (value instanceof Map) this.#writeItems(0xdf, value.size, [...value].flat())
    else if (value instanceof Set) this.#writeValue([...value])
    else if (value instanceof Float) this.#writeFloat(value.value)
    else if (value instanceof Complex)
      this.#writeExtension(EXTENSION_TYPE.COMPLEX, Buffer.from(Float64Array.from(value.value).buffer))
    else if (value instanceof Tuple) this.#writeItems(0xdd, value.value.length, value.value)
    else this.#writeBytes(value)
  }

  #writeItems(type: number, length: number, items: readonly PythonValue[]): void {
    this.#writeTypeAndLength(type, length, 0)
    for (const each of items) this.#writeValue(each)
  }

  #writeString(value: string): void {
    const length = Buffer.byteLength(value)
    const at =
      length < 32 ? this.#writeType(0xa0 + length, length) : this.#writeTypeAndLength(0xdb, length, length)
    this.#data.write(value, at)
  }

  #writeFloat(value: number): void {
    const at = this.#writeType(0xcb, 8)
    this.#data.writeDoubleBE(value, at)
  }

  #writeInteger(value: number | bigint): void {
    if (value >= -32 && value < 128) this.#writeType(Number(value) & 0xff, 0)
    else if (value < -(2 ** 63) || value >= 2 ** 64)
      this.#writeExtension(EXTENSION_TYPE.INTEGER, Buffer.from(String(value)))
    else {
      const at = this.#writeType(value < 0 ? 0xd3 : 0xcf, 8)
      this.#data.writeBigUInt64BE(BigInt.asUintN(64, BigInt(value)), at)
    }
  }

  #writeBytes(bytes: Uint8Array): void {
    const at = this.#writeTypeAndLength(0xc6, bytes.length, bytes.length)
    this.#data.set(bytes, at)
  }

  #writeExtension(code: number, bytes: Uint8Array): void {
    this.#writeTypeAndLength(0xc9, bytes.length, 0)
    const at = this.#writeType(code, bytes.length)
    this.#data.set(bytes, at)
  }
}
