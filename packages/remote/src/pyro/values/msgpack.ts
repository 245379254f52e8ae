// MessagePack with Pyro's extensions, whose numbers are little-endian on all platforms that we support.
// @msgpack/msgpack does not fit: it allocates what a header announces, has no dicts with other keys than strings and
// numbers, and refuses the key `__proto__`. The checks and conversions around it would be as long as this file.
import { isUtf8 } from 'node:buffer'
import { type Builder, malformed } from './builder.ts'
import { Complex, Float, isInt, type Python, Tuple } from './python.ts'

const EXTENSION = { COMPLEX: 0x30, INTEGER: 0x31, TIMESTAMP: 0x32, DATE: 0x33 } as const
/** Python's `date(1970, 1, 1).toordinal()`, and that of `date.max`. */
const [EPOCH, LAST_DAY] = [719_163, 3_652_059]

/** @throws BadRequest, TooLarge */
export function readMsgpack(data: Buffer, builder: Builder): unknown {
  let at = 0
  /** Returns where the next `size` bytes begin. */
  const skip = (size: number): number => {
    if (size > data.length - at) throw malformed('it is cut off')
    at += size
    return at - size
  }
  const unsigned = (size: number): number => data.readUIntBE(skip(size), size)
  const bytes = (size: number): Buffer => data.subarray(skip(size), at)

  const string = (size: number): string => {
    const text = data.toString('utf8', skip(size), at)
    if (text.includes('\ufffd') && !isUtf8(data.subarray(at - size, at))) throw malformed('it is not UTF-8')
    return text
  }

  const list = (length: number, depth: number): unknown[] => {
    builder.enter(depth)
    const items: unknown[] = []
    while (items.length < length) items.push(value(depth + 1))
    return builder.list(items)
  }

  const dict = (length: number, depth: number): unknown => {
    builder.enter(depth)
    const [keys, values]: [unknown[], unknown[]] = [[], []]
    while (keys.length < length) {
      keys.push(value(depth + 1))
      values.push(value(depth + 1))
    }
    return builder.dict(keys, values)
  }

  const value = (depth: number): unknown => {
    builder.count()
    const type = unsigned(1)
    if (type < 0x80 || type >= 0xe0) return (type << 24) >> 24
    if (type < 0x90) return dict(type - 0x80, depth)
    if (type < 0xa0) return list(type - 0x90, depth)
    if (type < 0xc0) return string(type - 0xa0)
    if (type === 0xc1) throw malformed('it has the unused type 0xc1')
    if (type < 0xc4) return type === 0xc0 ? null : type === 0xc3
    if (type >= 0xde) return dict(unsigned(2 << (type - 0xde)), depth)
    if (type >= 0xdc) return list(unsigned(2 << (type - 0xdc)), depth)
    if (type >= 0xd9) return string(unsigned(1 << (type - 0xd9)))
    if (type >= 0xca && type < 0xd4) return number(type)
    builder.enter(depth)
    if (type < 0xc7) return builder.bytes(Buffer.from(bytes(unsigned(1 << (type - 0xc4)))))
    const size = type < 0xca ? unsigned(1 << (type - 0xc7)) : 1 << (type - 0xd4)
    return extension(unsigned(1), bytes(size), builder)
  }

  const number = (type: number): number | bigint => {
    if (type < 0xcc) return type === 0xca ? data.readFloatBE(skip(4)) : data.readDoubleBE(skip(8))
    const size = 1 << (type & 3)
    if (size < 8) return type < 0xd0 ? unsigned(size) : data.readIntBE(skip(size), size)
    const large = type < 0xd0 ? data.readBigUInt64BE(skip(8)) : data.readBigInt64BE(skip(8))
    return Number.isSafeInteger(Number(large)) ? Number(large) : large
  }

  const result = value(0)
  if (at < data.length) throw malformed('it has data after its end')
  return result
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

export function writeMsgpack(root: Python): Buffer {
  let data = Buffer.allocUnsafe(128)
  let size = 0
  /** Writes a type, makes room for `more` bytes, and returns where they begin. */
  const begin = (type: number, more: number): number => {
    if (size + 1 + more > data.length) data = Buffer.concat([data], 2 * size + 1 + more)
    data[size] = type
    size += 1 + more
    return size - more
  }
  /** The same for a type with a length of 32 bits. */
  const sized = (type: number, length: number, more: number): number => {
    const at = begin(type, 4 + more)
    return data.writeUInt32BE(length, at)
  }
  const extended = (code: number, bytes: Uint8Array): void => {
    const at = sized(0xc9, bytes.length, 1 + bytes.length)
    data[at] = code
    data.set(bytes, at + 1)
  }

  const integer = (value: bigint): void => {
    if (value < -(2n ** 63n) || value >= 2n ** 64n) extended(EXTENSION.INTEGER, Buffer.from(String(value)))
    else {
      const at = begin(value < 0 ? 0xd3 : 0xcf, 8)
      data.writeBigUInt64BE(BigInt.asUintN(64, value), at)
    }
  }

  const list = (items: readonly Python[]): void => {
    sized(0xdd, items.length, 0)
    for (const each of items) write(each)
  }

  const write = (value: Python): void => {
    if (value === null || typeof value === 'boolean') begin(value === null ? 0xc0 : 0xc2 + Number(value), 0)
    else if (typeof value === 'bigint') integer(value)
    else if (typeof value === 'number' && isInt(value)) {
      if (value >= -32 && value < 128) begin(value & 0xff, 0)
      else integer(BigInt(value))
    } else if (typeof value === 'number' || value instanceof Float) {
      const at = begin(0xcb, 8)
      data.writeDoubleBE(typeof value === 'number' ? value : value.value, at)
    } else if (typeof value === 'string') {
      const length = Buffer.byteLength(value)
      const at = length < 32 ? begin(0xa0 + length, length) : sized(0xdb, length, length)
      data.write(value, at)
    } else if (Array.isArray(value)) list(value)
    else if (value instanceof Tuple) list(value.items)
    else if (value instanceof Set) list([...value])
    else if (value instanceof Map) {
      sized(0xdf, value.size, 0)
      for (const entry of value) for (const each of entry) write(each)
    } else if (value instanceof Complex)
      extended(EXTENSION.COMPLEX, new Uint8Array(Float64Array.of(value.real, value.imag).buffer))
    else {
      const at = sized(0xc6, value.length, value.length)
      data.set(value, at)
    }
  }

  write(root)
  return data.subarray(0, size)
}
