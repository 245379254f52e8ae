/** Handcrafted ZMTP bytes (RFC 13, 15, 23, 37): well-formed ones, and parts for malformed ones. */

export const MORE = 1
export const LONG = 2
export const COMMAND = 4

/** Returns a ZMTP 3.x greeting: signature, version, mechanism, as-server flag and padding. */
export function greeting(mechanism: string, { asServer = 0, major = 3, minor = 0 } = {}): Buffer {
  const bytes = Buffer.alloc(64)
  bytes[0] = 0xff
  bytes[9] = 0x7f
  bytes[10] = major
  bytes[11] = minor
  bytes.write(mechanism, 12, 20, 'latin1')
  bytes[32] = asServer
  return bytes
}

/**
 * Returns a ZMTP 2.0 greeting: signature, revision and socket type. The identity follows as the first
 * message.
 */
export function greeting2(socketType: number, revision = 1): Buffer {
  return Buffer.from([0xff, 0, 0, 0, 0, 0, 0, 0, 1, 0x7f, revision, socketType])
}

/**
 * Returns a ZMTP 1.0 frame: a length that includes the flags, the flags and the body. That version has no
 * greeting.
 */
export function zmtp1Frame(body: Uint8Array, flags = 0): Buffer {
  const size = body.length + 1
  if (size < 255) return Buffer.concat([Buffer.from([size, flags]), body])
  const head = Buffer.alloc(10)
  head[0] = 255
  head.writeBigUInt64BE(BigInt(size), 1)
  head[9] = flags
  return Buffer.concat([head, body])
}

/** Returns a ZMTP 2 or 3 frame. `size` may differ from the actual size. */
export function frame(body: Uint8Array | string, flags = 0, size: number | bigint = body.length): Buffer {
  const content = Buffer.from(body as string, 'latin1')
  if (!(flags & LONG) && size < 256) return Buffer.concat([Buffer.from([flags, Number(size)]), content])
  const head = Buffer.alloc(9)
  head[0] = flags | LONG
  head.writeBigUInt64BE(BigInt(size), 1)
  return Buffer.concat([head, content])
}

/** Returns the body of a command. `length` may differ from the actual length of the name. */
export function commandBody(name: string, data: Uint8Array = Buffer.alloc(0), length = name.length): Buffer {
  return Buffer.concat([Buffer.from([length]), Buffer.from(name, 'latin1'), data])
}

export function command(name: string, data?: Uint8Array): Buffer {
  return frame(commandBody(name, data), COMMAND)
}

/** Returns a metadata property for READY or INITIATE. `size` may differ from the actual size. */
export function property(name: string, value: Uint8Array | string, size: number = value.length): Buffer {
  const content = Buffer.from(value as string, 'latin1')
  const head = Buffer.alloc(4)
  head.writeUInt32BE(size >>> 0)
  return Buffer.concat([Buffer.from([name.length]), Buffer.from(name, 'latin1'), head, content])
}

export function metadata(socketType: string, identity: Uint8Array | string = ''): Buffer {
  return Buffer.concat([property('Socket-Type', socketType), property('Identity', identity)])
}

/** Returns the body of a PLAIN HELLO. */
export function credentials(username: string, password: string): Buffer {
  const sized = (text: string) => Buffer.concat([Buffer.from([text.length]), Buffer.from(text, 'latin1')])
  return Buffer.concat([sized(username), sized(password)])
}
