import { constants } from 'node:buffer'
import { CzmqError } from '../common/errors.ts'

/** Signals that a message does not match its picture. {@link decodeOrThrow} converts it to a `CzmqError`. */
class PictureMismatch extends Error {}

/** Aborts the decoding of a message. */
export function throwMismatch(reason: string): never {
  throw new PictureMismatch(reason)
}

/**
 * Runs `decode`, and attaches the message's frames to any `CzmqError`.
 *
 * @throws {@link CzmqError} `ERR_CZMQ_PICTURE` if the message does not match the picture, or the error of
 *   `decode`.
 */
export function decodeOrThrow<Value>(
  picture: string,
  frames: Buffer[],
  syscall: string,
  decode: () => Value,
): Value {
  try {
    return decode()
  } catch (error) {
    if (error instanceof CzmqError) throw Object.assign(error, { frames })
    if (!(error instanceof PictureMismatch)) throw error
    const message = `The message does not fit the picture '${picture}': ${error.message}; it is in this error's frames`
    throw new CzmqError('ERR_CZMQ_PICTURE', message, { frames, syscall })
  }
}

/** Decodes a frame as UTF-8, as `zstr` does. */
export function decodeString(frame: Buffer): string {
  if (frame.length > constants.MAX_STRING_LENGTH)
    throwMismatch(`${frame.length} bytes do not fit into a string`)
  return frame.toString()
}

/** Reads packed values in sequence, with bounds checks. */
export class Reader {
  readonly #bytes: Buffer
  #offset = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  /** The number of unread bytes. */
  get remaining(): number {
    return this.#bytes.length - this.#offset
  }

  /** Reads and copies the next `size` bytes. */
  readBytes(size: number): Buffer {
    if (size > this.remaining) throwMismatch(`${size} bytes are needed, but only ${this.remaining} are left`)
    const start = this.#offset
    this.#offset += size
    return Buffer.from(this.#bytes.subarray(start, this.#offset))
  }

  /** Reads an unsigned integer in network byte order. */
  readUint(size: 1 | 2 | 4): number {
    return this.readBytes(size).readUIntBE(0, size)
  }
}

/** Decodes a dictionary in the format of `zhashx_pack`. */
export function decodeHash(frame: Buffer): Map<string, string> {
  const reader = new Reader(frame)
  const map = new Map<string, string>()
  const count = reader.readUint(4)
  for (let index = 0; index < count; index++) {
    const name = decodeString(reader.readBytes(reader.readUint(1)))
    if (map.has(name)) throwMismatch('the dictionary has a duplicate key')
    map.set(name, decodeString(reader.readBytes(reader.readUint(4))))
  }
  if (reader.remaining > 0) throwMismatch(`${reader.remaining} bytes follow the dictionary`)
  return map
}
