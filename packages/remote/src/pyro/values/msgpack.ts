// MessagePack with Pyro's extensions, whose numbers are little-endian on all platforms that we support.
// @msgpack/msgpack does not fit: it allocates what a header announces, reads `{1: 2}` as `{'1': 2}`, accepts
//   invalid UTF-8, and refuses the keys `None` and `__proto__`. The checks and conversions around it would be
//   as long as this file.
import { type Builder, malformed, utf8Of } from './builder.ts'
import { Complex, Float, isInt, type Python, Tuple } from './python.ts'

const EXTENSION = { COMPLEX: 0x30, INTEGER: 0x31, TIMESTAMP: 0x32, DATE: 0x33 } as const
/** Python's ordinals of `date(1970, 1, 1)` and `date.max`. */
const [EPOCH, LAST_DAY] = [719_163, 3_652_059]

/** @throws BadRequest, TooLarge */
export function readMsgpack(data: Buffer, builder: Builder): unknown {
  return new Reader(data, builder).all()
}

class Reader {
  readonly #data: Buffer
  readonly #builder: Builder
  #at = 0

  constructor(data: Buffer, builder: Builder) {
    this.#data = data
    this.#builder = builder
  }

  all(): unknown {
    const value = this.#value(0)
    if (this.#at < this.#data.length) throw malformed('it has data after its end')
    return value
  }

  /** Advances by `size` bytes, and returns their offset. */
  #skip(size: number): number {
    if (size > this.#data.length - this.#at) throw malformed('it is cut off')
    this.#at += size
    return this.#at - size
  }

  #unsigned(size: number): number {
    return this.#data.readUIntBE(this.#skip(size), size)
  }

  #bytes(size: number): Buffer {
    return this.#data.subarray(this.#skip(size), this.#at)
  }

  #string(size: number): string {
    return utf8Of(this.#data, this.#skip(size), this.#at)
  }

  #value(depth: number): unknown {
    this.#builder.count()
    const type = this.#data[this.#skip(1)] ?? 0
    if (type < 0x80 || type >= 0xe0) return (type << 24) >> 24
    if (type < 0x90) return this.#dict(type - 0x80, depth)
    if (type < 0xa0) return this.#list(type - 0x90, depth)
    if (type < 0xc0) return this.#string(type - 0xa0)
    if (type === 0xc1) throw malformed('it has the unused type 0xc1')
    if (type < 0xc4) return type === 0xc0 ? null : type === 0xc3
    if (type >= 0xde) return this.#dict(this.#unsigned(2 << (type - 0xde)), depth)
    if (type >= 0xdc) return this.#list(this.#unsigned(2 << (type - 0xdc)), depth)
    if (type >= 0xd9) return this.#string(this.#unsigned(1 << (type - 0xd9)))
    if (type >= 0xca && type < 0xd4) return this.#number(type)
    this.#builder.enter(depth)
    if (type < 0xc7) return this.#builder.bytes(Buffer.from(this.#bytes(this.#unsigned(1 << (type - 0xc4)))))
    const size = type < 0xca ? this.#unsigned(1 << (type - 0xc7)) : 1 << (type - 0xd4)
    return extension(this.#unsigned(1), this.#bytes(size), this.#builder)
  }

  #number(type: number): number | bigint {
    const data = this.#data
    if (type < 0xcc) return type === 0xca ? data.readFloatBE(this.#skip(4)) : data.readDoubleBE(this.#skip(8))
    const size = 1 << (type & 3)
    if (size < 8) return type < 0xd0 ? this.#unsigned(size) : data.readIntBE(this.#skip(size), size)
    const large = type < 0xd0 ? data.readBigUInt64BE(this.#skip(8)) : data.readBigInt64BE(this.#skip(8))
    return Number.isSafeInteger(Number(large)) ? Number(large) : large
  }

  #list(length: number, depth: number): unknown[] {
    this.#builder.enter(depth)
    const items: unknown[] = []
    while (items.length < length) items.push(this.#value(depth + 1))
    return this.#builder.list(items)
  }

  #dict(length: number, depth: number): unknown {
    this.#builder.enter(depth)
    const [keys, values]: [unknown[], unknown[]] = [[], []]
    while (keys.length < length) {
      keys.push(this.#value(depth + 1))
      values.push(this.#value(depth + 1))
    }
    return this.#builder.dict(keys, values)
  }
}

function extension(code: number, data: Buffer, builder: Builder): unknown {
  if (code === EXTENSION.COMPLEX && data.length === 16)
    return { __class__: 'complex', real: data.readDoubleLE(0), imag: data.readDoubleLE(8) }
  if (code === EXTENSION.INTEGER && /^-?\d+$/.test(data.toString())) return builder.integer(data.toString())
  if (code === EXTENSION.TIMESTAMP && data.length === 8)
    return new Date(Math.round(data.readDoubleLE() * 1000))
  // A C long, which has 4 bytes on Windows
  const day = code === EXTENSION.DATE && (data.length === 4 || data.length === 8) ? data.readInt32LE() : 0
  if (day >= 1 && day <= LAST_DAY) return new Date((day - EPOCH) * 86_400_000).toISOString().slice(0, 10)
  throw malformed(`it has an unknown or invalid value of the extension ${code}`)
}

export function writeMsgpack(value: Python): Buffer {
  return new Writer().all(value)
}

class Writer {
  #data = Buffer.allocUnsafe(128)
  #size = 0

  all(value: Python): Buffer {
    this.#value(value)
    return this.#data.subarray(0, this.#size)
  }

  /** Writes a type byte, reserves `more` bytes, and returns their offset. It may replace the buffer. */
  #begin(type: number, more: number): number {
    if (this.#size + more >= this.#data.length)
      this.#data = Buffer.concat([this.#data], 2 * this.#size + more + 64)
    this.#data[this.#size] = type
    this.#size += 1 + more
    return this.#size - more
  }

  /** Like `#writeType`, but also writes a 32-bit length. */
  #sized(type: number, length: number, more: number): number {
    const at = this.#begin(type, 4 + more)
    return this.#data.writeUInt32BE(length, at)
  }

  #value(value: Python): void {
    if (typeof value === 'string') this.#string(value)
    else if (typeof value === 'number' && !isInt(value)) this.#float(value)
    else if (typeof value === 'number' || typeof value === 'bigint') this.#integer(value)
    else if (typeof value === 'boolean') this.#begin(value ? 0xc3 : 0xc2, 0)
    else if (value === null) this.#begin(0xc0, 0)
    else if (Array.isArray(value)) this.#items(0xdd, value.length, value)
    else if (value instanceof Map) this.#items(0xdf, value.size, [...value].flat())
    else if (value instanceof Set) this.#value([...value])
    else if (value instanceof Float) this.#float(value.value)
    else if (value instanceof Complex)
      this.#extension(EXTENSION.COMPLEX, Buffer.from(Float64Array.from(value.value).buffer))
    else if (value instanceof Tuple) this.#items(0xdd, value.value.length, value.value)
    else this.#bytes(value)
  }

  #items(type: number, length: number, items: readonly Python[]): void {
    this.#sized(type, length, 0)
    for (const each of items) this.#value(each)
  }

  #string(value: string): void {
    const length = Buffer.byteLength(value)
    const at = length < 32 ? this.#begin(0xa0 + length, length) : this.#sized(0xdb, length, length)
    this.#data.write(value, at)
  }

  #float(value: number): void {
    const at = this.#begin(0xcb, 8)
    this.#data.writeDoubleBE(value, at)
  }

  #integer(value: number | bigint): void {
    if (value >= -32 && value < 128) this.#begin(Number(value) & 0xff, 0)
    else if (value < -(2 ** 63) || value >= 2 ** 64)
      this.#extension(EXTENSION.INTEGER, Buffer.from(String(value)))
    else {
      const at = this.#begin(value < 0 ? 0xd3 : 0xcf, 8)
      this.#data.writeBigUInt64BE(BigInt.asUintN(64, BigInt(value)), at)
    }
  }

  #bytes(bytes: Uint8Array): void {
    const at = this.#sized(0xc6, bytes.length, bytes.length)
    this.#data.set(bytes, at)
  }

  #extension(code: number, bytes: Uint8Array): void {
    this.#sized(0xc9, bytes.length, 0)
    const at = this.#begin(code, bytes.length)
    this.#data.set(bytes, at)
  }
}
