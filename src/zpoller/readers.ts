import { CzmqError } from '../common/errors.ts'
import { failure } from '../guards/failure.ts'
import { markUsed, onDestroy } from '../handles/handle.ts'
import type { AnySocket } from '../handles/socket-kinds.ts'
import { C } from '../raw/index.ts'
import { descriptorOf } from '../raw/io/socket-state.ts'
import type { Pointer } from '../raw/types.ts'

/**
 * The sockets of a poller. Each socket has a destroy callback that removes it from the poller. The
 * poller's own destroy callback unregisters those callbacks.
 *
 * These callbacks must not refer to a handle. The finalization registry keeps the callbacks alive, so
 * such a reference would prevent the sockets from being garbage-collected.
 */
export class Readers {
  readonly #poller: Pointer<'zpoller_t'>
  readonly #added = new Map<Pointer, AnySocket>()
  readonly #watches = new Map<Pointer, () => void>()
  /**
   * Whether the last wait was interrupted. This is tracked here because libczmq does not always report it. It
   * reports Ctrl-C on Windows as a timeout. If it was built with libzmq's draft API, it reports neither a
   * signal nor a terminated context.
   */
  wasInterrupted = false

  constructor(poller: Pointer<'zpoller_t'>) {
    this.#poller = poller
  }

  /** The readers, without those that were destroyed. */
  get #handles(): Map<Pointer, AnySocket> {
    if (this.#added.size > this.#watches.size)
      for (const each of this.#added.keys()) if (!this.#watches.has(each)) this.#added.delete(each)
    return this.#added
  }

  get isEmpty(): boolean {
    return this.#handles.size === 0
  }

  has(socket: Pointer): boolean {
    return this.#handles.has(socket)
  }

  get(socket: Pointer): AnySocket | null {
    return this.#handles.get(socket) ?? null
  }

  /**
   * Marks the readers as used, so that their waiting asynchronous calls are retried. Polling may consume the
   * notifications that those calls wait for.
   */
  markUsed(): void {
    for (const each of this.#handles.values()) markUsed(each)
  }

  /** Adds a socket, and removes it automatically when it is destroyed. */
  add(reader: AnySocket, socket: Pointer): void {
    if (C.zpoller_add(this.#poller, socket) === -1) throw failure('zpoller_add')
    this.#handles.set(socket, reader)
    this.#watches.set(socket, onDestroy(reader, createRemover(this.#poller, socket, this.#watches)))
  }

  remove(socket: Pointer): void {
    createRemover(this.#poller, socket, this.#watches)()
    this.#added.delete(socket)
  }

  /** A function that unregisters the readers' destroy callbacks. Call it when the poller is destroyed. */
  get cleanup(): () => void {
    const watches = this.#watches
    return () => {
      for (const unwatch of watches.values()) unwatch()
    }
  }
}

/** Returns a function that removes a reader from its poller. */
function createRemover(
  poller: Pointer<'zpoller_t'>,
  socket: Pointer,
  watches: Map<Pointer, () => void>,
): () => void {
  return () => {
    C.zpoller_remove(poller, socket)
    watches.get(socket)?.()
    watches.delete(socket)
  }
}

/**
 * Rejects the thread-safe draft socket types. They have no descriptor, and CZMQ would mistake their pointer
 * for one.
 */
export function checkPollable(socket: Pointer): void {
  if (descriptorOf(socket) !== -1) return
  const error = failure('zmq_getsockopt')
  if (error.code !== 'EINVAL') throw error
  throw new CzmqError('ERR_CZMQ_SOCKET_TYPE', `A ${C.zsocket_type_str(socket)} socket cannot be polled`)
}
