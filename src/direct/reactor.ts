/** The direct sockets of the addon (`native/direct/direct.h`), and their place in the event loop. */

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
  /** For unsent messages, if the thread or the process ends while the connection is open. */
  linger: number
  /** The number of bytes of the peer's greeting that must arrive before all of ours is sent. */
  awaited: number
}

/** A host is an IP address, or a path if the port is -1. */
type Open = (
  notifier: NativeSocket,
  host: string,
  port: number,
  opening: Buffer,
  settings: Settings,
) => NativeSocket | number

/** A number instead of a socket is -errno. No function blocks, and all of them borrow their buffers. */
interface Functions {
  /** Becomes readable when the addon's I/O thread has accepted connections or read ahead. */
  notifier(): NativeSocket | number
  /** Lists the sockets for which it has done so, and returns their number. */
  news(notifier: NativeSocket, descriptors: Int32Array): number
  listen: Open
  connect: Open
  accept(listener: NativeSocket): NativeSocket | number
  descriptor(socket: NativeSocket): number
  port(listener: NativeSocket): number
  /** As libzmq's `Peer-Address`, or ''. */
  peer(socket: NativeSocket): string
  /** Returns the number of bytes, or -errno at the end. If the buffer is full, more may wait although the descriptor is not readable. */
  read(socket: NativeSocket, target: Buffer, offset: number): number
  /** The least number of milliseconds that the bytes of the last `read` have waited. If it is above 0, more may wait. */
  waited(socket: NativeSocket): number
  /** Sends or queues a whole message. True if it is held back until `flush`, or for 5 ms. */
  write(socket: NativeSocket, bytes: Buffer, size: number): boolean
  writeParts(socket: NativeSocket, parts: Uint8Array[]): boolean
  flush(socket: NativeSocket): void
  /** The number of bytes that the system has taken so far. */
  position(socket: NativeSocket, withQueued: boolean): number
  /** Reports a PING of the peer. True if a PONG is needed. */
  pinged(socket: NativeSocket, timeToLive: number): boolean
  /** Changes these settings from the next PING on. */
  setHeartbeat(socket: NativeSocket, interval: number, timeToLive: number): void
  close(socket: NativeSocket, linger: number): void
}

interface Addon {
  directSockets?: () => Functions
  watch(descriptor: number, onReady: (hasStopped?: true) => void): object
  start(watcher: object): void
  reference(watcher: object): void
  unreference(watcher: object): void
  close(watcher: object): void
  yieldCore: () => boolean
}

/** The direct sockets of this thread in its event loop. They keep the process alive. */
export class Reactor {
  readonly native: Functions
  readonly notifier: NativeSocket
  /** Lets other threads run. Returns false, without doing so, if the event loop has events to handle. */
  readonly yieldCore: () => boolean
  readonly #addon: Addon
  readonly #watcher: object
  readonly #subscribers = new Map<number, () => void>()
  readonly #news = new Int32Array(256)

  constructor(addon: Addon, native: Functions, notifier: NativeSocket) {
    this.#addon = addon
    this.native = native
    this.notifier = notifier
    this.yieldCore = addon.yieldCore
    this.#watcher = addon.watch(native.descriptor(notifier), () => {
      const count = native.news(notifier, this.#news)
      for (const each of this.#news.subarray(0, count)) this.#subscribers.get(each)?.()
    })
    addon.start(this.#watcher)
  }

  /** Calls `onNews` when the I/O thread has something for a socket. Returns a function that stops it. */
  #subscribe(socket: NativeSocket, onNews: () => void): () => void {
    const descriptor = this.native.descriptor(socket)
    // Otherwise it would run in the asynchronous context of the thread's first socket
    const scope = new AsyncResource('czmq:socket', { requireManualDestroy: true })
    this.#subscribers.set(descriptor, () => scope.runInAsyncScope(onNews))
    this.#addon.reference(this.#watcher)
    return () => {
      scope.emitDestroy()
      this.#subscribers.delete(descriptor)
      if (this.#subscribers.size === 0) this.#addon.unreference(this.#watcher)
    }
  }

  /** Calls `onReadable` when there is something to read or accept. Returns the function that ends this: call it once, before the socket is closed. */
  watch(socket: NativeSocket, onReadable: () => void): () => void {
    const watcher = this.#addon.watch(this.native.descriptor(socket), (hasStopped) => {
      // After a reset, the last messages are read first, and the error at the next call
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

let found: Reactor | null = null

/** Null without the addon, on other systems than Linux, and while the system refuses the thread or its descriptors. */
export function findReactor(): Reactor | null {
  found ??= openReactor()
  return found
}

function openReactor(): Reactor | null {
  if (process.platform !== 'linux' || process.env.CZMQ_EVENT_LOOP === 'poll') return null
  const path = library.addon?.path
  if (path === undefined) return null
  // Bundlers and test runners replace an imported createRequire
  const addon = process.getBuiltinModule('node:module').createRequire(path)(path) as Addon
  const native = addon.directSockets?.()
  const notifier = native?.notifier()
  return native && typeof notifier === 'object' ? new Reactor(addon, native, notifier) : null
}
