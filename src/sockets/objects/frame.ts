import { invalidType } from '../../common/errors.ts'
import { isHandle } from '../../handles/handle.ts'
import { type Zframe, zframeKind } from '../../handles/message-kinds.ts'
import * as zframe from '../../zframe/index.ts'

/**
 * A frame as an object, with the functions of `zframe` as methods. Like a `zframe`, it is not
 * garbage-collected: add it to a message, send it, destroy it, or declare it with `using`. A frame in a
 * {@link Message} is destroyed with the message.
 *
 * A deep comparison does not look at the content: use {@link equals}, or compare `data`.
 *
 * @example
 * ```ts
 * using frame = new types.Frame('hello')
 * frame.data // <Buffer 68 65 6c 6c 6f>
 * ```
 */
export class Frame {
  /** The handle, for use with the namespaces. */
  readonly handle: Zframe

  /**
   * Creates a frame with a copy of the bytes or the UTF-8 string, or an empty frame. The caller owns it.
   * Given the handle of a frame, wraps it without taking ownership.
   *
   * @throws TypeError `ERR_INVALID_ARG_TYPE`; {@link CzmqError} `ERR_CZMQ_DESTROYED`, `ERR_CZMQ_TAKEN`,
   *   `ENOMEM`.
   */
  constructor(content: Uint8Array | string | Zframe = '') {
    this.handle = handleFor(content)
  }

  /** The size in bytes. */
  get size(): number {
    return zframe.size(this.handle)
  }

  /** A copy of the content. */
  get data(): Buffer {
    return zframe.data(this.handle)
  }

  /** Whether more frames of the same message followed when it was received. */
  get more(): boolean {
    return zframe.more(this.handle)
  }

  /**
   * Returns a connection property of a received frame, such as `'Peer-Address'`, `'Socket-Type'` or
   * `'User-Id'`. Returns `null` if the property is not set.
   *
   * Trust only the address of a TCP peer and the properties set by an {@link Authenticator}, which always
   * sets `'User-Id'`. The peer may have chosen any other property itself.
   *
   * The routing id frame of a ROUTER may have no metadata; use {@link Message.metadata} instead.
   *
   * C: `zframe_meta`
   */
  metadata(property: string): string | null {
    return zframe.meta(this.handle, property)
  }

  /** Returns a copy, which the caller owns. */
  dup(): Frame {
    return new Frame(zframe.dup(this.handle))
  }

  /** Whether another frame holds the same bytes. */
  equals(other: Frame): boolean {
    if (!(other instanceof Frame)) throw invalidType('other', 'a Frame', other)
    return zframe.eq(this.handle, other.handle)
  }

  /** Replaces the content with a copy of the argument. */
  reset(data: Uint8Array): void {
    zframe.reset(this.handle, data)
  }

  /** Returns the content as a string. Bytes that are not valid UTF-8 become U+FFFD. */
  toString(): string {
    return zframe.strdup(this.handle)
  }

  /** Iterates over the bytes. */
  [Symbol.iterator](): IterableIterator<number> {
    return this.data.values()
  }

  /** Destroys the frame. Does nothing if it was already destroyed, sent or taken. */
  destroy(): void {
    zframe.destroy(this.handle)
  }

  /** Calls {@link destroy}, for `using`. */
  [Symbol.dispose](): void {
    this.destroy()
  }
}

function handleFor(content: Uint8Array | string | Zframe): Zframe {
  if (typeof content === 'string') return zframe.from(content)
  if (!isHandle(zframeKind, content)) return zframe.new(content)
  zframe.size(content)
  return content
}
