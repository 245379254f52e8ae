/** Integrates the addon's direct sockets (`native/direct/direct.h`) with the event loop. */

import { AsyncResource } from 'node:async_hooks'
import { library } from '../index.ts'

declare const brand: unique symbol
/** A connection, a listener or a notifier. It must not be used after it is closed. */
export type NativeSocket = { readonly [brand]: 'socket' }

/** The settings of a connection; times are in milliseconds. */
export interface Settings {
  heartbeatInterval: number
  heartbeatTimeout: number
  heartbeatTimeToLive: number
  /** How long queued messages may linger if the thread or process exits while the connection is open. */
  linger: number
  /** How many bytes of the peer's greeting must arrive before the rest of our greeting is sent. */
  awaited: number
}

/** Opens a socket. `host` is an IP address, or a path if `port` is -1. */
type OpenFunction = (
  notifier: NativeSocket,
  host: string,
  port: number,
  opening: Buffer,
  settings: Settings,
) => NativeSocket | number

/**
 * The addon's socket functions. A number returned instead of a socket is -errno. The functions never block,
 * and do not keep the buffers passed to them.
 */
interface NativeFunctions {
  /**
   * Creates a notifier: a descriptor that becomes readable when the addon's I/O thread has accepted a
   * connection or read input for one of this thread's sockets.
   */
  notifier(): NativeSocket | number
  /**
   * Fills `descriptors` with the descriptors of the sockets for which the I/O thread has accepted connections
   * or read input. Returns how many it has filled in.
   */
  news(notifier: NativeSocket, descriptors: Int32Array): number
  listen: OpenFunction
  connect: OpenFunction
  accept(listener: NativeSocket): NativeSocket | number
  descriptor(socket: NativeSocket): number
  port(listener: NativeSocket): number
  /** Returns the peer's address in the format of libzmq's `Peer-Address`, or ''. */
  peer(socket: NativeSocket): string
  /**
   * Returns the number of bytes read, or -errno if the connection has ended. If the buffer was filled, more
   * input may be pending even though the descriptor is not readable.
   */
  read(socket: NativeSocket, target: Buffer, offset: number): number
  /**
   * Returns a lower bound, in milliseconds, on how long the bytes of the last `read` had waited. If it is
   * above 0, more input may be pending.
   */
  waited(socket: NativeSocket): number
  /**
   * Sends or queues a whole message. Returns true if the message was buffered: it is then sent by the next
   * `flush`, or after 5 ms at the latest.
   */
  write(socket: NativeSocket, bytes: Buffer, size: number): boolean
  writeParts(socket: NativeSocket, parts: Uint8Array[]): boolean
  flush(socket: NativeSocket): void
  /**
   * Returns the number of bytes that the kernel has accepted so far, plus the queued bytes if `withQueued` is
   * set.
   */
  position(socket: NativeSocket, withQueued: boolean): number
  /** Records a PING from the peer. Returns true if a PONG must be sent. */
  pinged(socket: NativeSocket, timeToLive: number): boolean
  /** Changes the heartbeat settings. Takes effect with the next PING. */
  setHeartbeat(socket: NativeSocket, interval: number, timeToLive: number): void
  close(socket: NativeSocket, linger: number): void
}

interface Addon {
  directSockets?: () => NativeFunctions
  watch(descriptor: number, onReady: (hasStopped?: true) => void): object
  start(watcher: object): void
  reference(watcher: object): void
  unreference(watcher: object): void
  close(watcher: object): void
  yieldCore: () => boolean
}

/** Watches this thread's direct sockets in its event loop. Watched sockets keep the process alive. */
export class Reactor {
  readonly native: NativeFunctions
  readonly notifier: NativeSocket
  /** Lets other threads run. Returns false, without doing so, if the event loop has events to handle. */
  readonly yieldCore: () => boolean
  readonly #addon: Addon
  readonly #watcher: object
  readonly #subscribers = new Map<number, () => void>()
  readonly #readyDescriptors = new Int32Array(256)

  constructor(addon: Addon, native: NativeFunctions, notifier: NativeSocket) {
    this.#addon = addon
    this.native = native
    this.notifier = notifier
    this.yieldCore = addon.yieldCore
    this.#watcher = addon.watch(native.descriptor(notifier), () => {
      const count = native.news(notifier, this.#readyDescriptors)
      for (const each of this.#readyDescriptors.subarray(0, count)) this.#subscribers.get(each)?.()
    })
    addon.start(this.#watcher)
  }

  /**
   * Calls `onNews` when the I/O thread has input or connections for a socket. Returns a function that
   * unsubscribes.
   */
  #subscribe(socket: NativeSocket, onNews: () => void): () => void {
    const descriptor = this.native.descriptor(socket)
    // Run the callback in its own asynchronous context. All sockets share the notifier's watcher, which has
    // the context of the thread's first socket
    const scope = new AsyncResource('czmq:socket', { requireManualDestroy: true })
    this.#subscribers.set(descriptor, () => scope.runInAsyncScope(onNews))
    this.#addon.reference(this.#watcher)
    return () => {
      scope.emitDestroy()
      this.#subscribers.delete(descriptor)
      if (this.#subscribers.size === 0) this.#addon.unreference(this.#watcher)
    }
  }

  /**
   * Calls `onReadable` when there is something to read or accept. Returns a function that stops watching;
   * call it once, before closing the socket.
   */
  watch(socket: NativeSocket, onReadable: () => void): () => void {
    const watcher = this.#addon.watch(this.native.descriptor(socket), (hasStopped) => {
      // The watcher stops when the peer resets the connection. Restart it, because this call reads only the
      // last messages, and another call is needed to read the error
      if (hasStopped) this.#addon.start(watcher)
      onReadable()
    })
    this.#addon.start(watcher)
    const unsubscribe = this.#subscribe(socket, onReadable)
    return () => {
      this.#addon.close(watcher)
      unsubscribe()
    }
  }
}

let cachedReactor: Reactor | null = null

/**
 * Returns this thread's reactor. Returns null without the addon, on systems other than Linux, or if the I/O
 * thread or its descriptors cannot be created right now.
 */
export function findReactor(): Reactor | null {
  cachedReactor ??= openReactor()
  return cachedReactor
}

function openReactor(): Reactor | null {
  if (process.platform !== 'linux' || process.env.CZMQ_EVENT_LOOP === 'poll') return null
  const path = library.addon?.path
  if (path === undefined) return null
  // Get createRequire at run time, because bundlers and test runners replace an imported one
  const addon = process.getBuiltinModule('node:module').createRequire(path)(path) as Addon
  const native = addon.directSockets?.()
  const notifier = native?.notifier()
  return native && typeof notifier === 'object' ? new Reactor(addon, native, notifier) : null
}
