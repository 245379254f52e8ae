import { constants } from 'node:buffer'
import { CzmqError } from '../common/errors.ts'

/** Signals that a message does not match its picture. {@link fitting} converts it to a `CzmqError`. */
class Misfit extends Error {}

/** Aborts the decoding of a message. */
export function misfit(reason: string): never {
  throw new Misfit(reason)
}

/**
 * Runs `decode`, and attaches the message's frames to any `CzmqError`.
 *
 * @throws {@link CzmqError} `ERR_CZMQ_PICTURE` if the message does not match the picture, or the error of
 *   `decode`.
 */
export function fitting<Value>(
  picture: string,
  frames: Buffer[],
  syscall: string,
  decode: () => Value,
): Value {
  try {
    return decode()
  } catch (error) {
    if (error instanceof CzmqError) throw Object.assign(error, { frames })
    if (!(error instanceof Misfit)) throw error
    const message = `The message does not fit the picture '${picture}': ${error.message}; it is in this error's frames`
    throw new CzmqError('ERR_CZMQ_PICTURE', message, { frames, syscall })
  }
}

/** Decodes a frame as UTF-8, as `zstr` does. */
export function textIn(frame: Buffer): string {
  if (frame.length > constants.MAX_STRING_LENGTH) misfit(`${frame.length} bytes do not fit into a string`)
  return frame.toString()
}

/** Reads packed values in sequence, with bounds checks. */
export class Reader {
  readonly #bytes: Buffer
  #next = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  /** The number of unread bytes. */
  get left(): number {
    return this.#bytes.length - this.#next
  }

  /** Reads and copies the next `size` bytes. */
  take(size: number): Buffer {
    if (size > this.left) misfit(`${size} bytes are needed, but only ${this.left} are left`)
    const start = this.#next
    this.#next += size
    return Buffer.from(this.#bytes.subarray(start, this.#next))
  }

  /** Reads an unsigned integer in network byte order. */
  number(size: 1 | 2 | 4): number {
    return this.take(size).readUIntBE(0, size)
  }
}

/** Decodes a dictionary in the format of `zhashx_pack`. */
export function hashIn(frame: Buffer): Map<string, string> {
  const reader = new Reader(frame)
  const map = new Map<string, string>()
  const count = reader.number(4)
  for (let index = 0; index < count; index++) {
    const name = textIn(reader.take(reader.number(1)))
    if (map.has(name)) misfit('the dictionary has a name twice')
    map.set(name, textIn(reader.take(reader.number(4))))
  }
  if (reader.left > 0) misfit(`${reader.left} bytes follow the dictionary`)
  return map
}
