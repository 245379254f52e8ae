/** What the files in `native/` export. */
export interface Addon {
  /** Which of its functions there are, and how they are called. */
  interface: number
  configure: (addresses: BigUint64Array) => void
  watch: (descriptor: number, onReady: () => void) => object
  start: (watcher: object) => void
  stop: (watcher: object) => void
  reference: (watcher: object) => void
  unreference: (watcher: object) => void
  close: (watcher: object) => void
  drain: (
    socket: bigint,
    slab: Uint8Array,
    offset: number,
    sizes: Int32Array,
    large: Buffer[],
    most: number,
  ) => number
  /** Frees large frames that were garbage-collected; to be called some time after a drain with large frames. */
  freeCollected: () => void
  /** Receives a frame: its size if it fits into `target` and none follows, else the frame; or -errno. `more[0]` is 1 if so. */
  receiveInto: (socket: bigint, target: Uint8Array, more: Int32Array) => number | Buffer
  /** Of one socket: sends a frame, without flags by `ZMQ_DONTWAIT`; undefined, or errno. */
  sender: (socket: bigint) => (frame: Uint8Array | string, flags?: number) => number | undefined
  /** Of one socket: sends a whole message; undefined, errno, or -errno if a frame in the middle was refused. */
  partsSender: (socket: bigint) => (...frames: (Uint8Array | string)[]) => number | undefined
  /** Of one socket: sends a frame of text without flags; undefined, or errno. */
  textSender: (socket: bigint) => (text: string) => number | undefined
  /** Of one socket: receives a frame as text; -errno, or the frame itself when it is too long for the addon. */
  receiver: (socket: bigint) => (flags: number) => string | number | Buffer
  /** 0, or errno when the system does not have so many descriptors and threads; both are at most 256. */
  checkHeadroom: (descriptors: number, threads: number) => number
  /**
   * Opens a socket that is closed at the end of this worker, with the linger of its context if that has one: the socket, or
   * -errno. For kinds other than `KEPT.plain` the context is 0n.
   */
  openSocket: (kind: KeptKind, context: bigint, type: number, linger: number | null) => bigint | number
  /** Closes a socket that it keeps; false when it does not. */
  closeSocket: (socket: bigint) => boolean
  /** Closes one that was opened elsewhere at the end of this worker, after its poller, a `void **`. */
  keepSocket: (socket: bigint, poller: bigint | null) => void
  /** Terminates a context at the end of this worker, when its sockets are closed. */
  keepContext: (context: bigint, linger: number | null) => void
  /** Likewise the context of which the address is in this memory at the end, if there is one; it needs no `configure`. */
  keepShared: (address: BigUint64Array) => void
  /** Changes the linger of a socket or a context that it keeps. */
  setLinger: (address: bigint, linger: number | null) => void
  /**
   * Terminates a context on a thread for which the end of the process waits as long as `linger` says: a number for
   * {@link hasEnded}, or 0 when there can be no thread.
   */
  endContext: (context: bigint, linger: number | null) => number
  /** Terminates a context at the end of the process, when no JavaScript runs any more, in no thread; and waits for it. */
  endAtExit: (context: bigint, linger: number | null) => void
  /** Limits how long process exit waits for sockets with the default linger. */
  limitExit: () => void
  /** The program has given a socket this linger, which the limit does not shorten. */
  noteLinger: (milliseconds: number) => void
  /** Waits up to `milliseconds` for the context to terminate; returns whether it did. */
  hasEnded: (ending: number, milliseconds: number) => boolean
  /**
   * Ends an actor with this worker: a context of its own, its thread, and its three sockets. It is forgotten before it is ended
   * otherwise.
   */
  keepActor: (addresses: BigUint64Array) => void
  /** Writes a message to stderr when this worker ends. The caller chooses the id. */
  setExitMessage: (id: number, text: string) => void
  /** Removes that message. */
  clearExitMessage: (id: number) => void
  /**
   * Keeps koffi from ending the process when this worker is terminated while it begins or binds a function, and from leaving its stack
   * behind. Of its files, one for each C library, that of this process is loaded if it is not there yet; it stays, and so does the addon's own.
   */
  patchKoffi: (own: string, usual: string, musl: string) => void
  /** A socket that another thread has now, or the context of an actor, is left as it is. */
  forget: (address: bigint) => void
  /** This thread has the socket now, until it says otherwise or ends. */
  own: (address: bigint) => void
  disown: (address: bigint) => void
  /** Whether another thread of the process has it. */
  isElsewhere: (address: bigint) => boolean
  /** Whether a signal has come whose listeners are still to be called, or may have come for a handler that is not Node's. */
  signalled: () => boolean
  /** Whether a listener for SIGINT or SIGTERM has received its signal. */
  wasAskedToEnd: () => boolean
  /** Lets SIGHUP, SIGINT and SIGTERM end the process, even if it is the first one of a container. */
  resetSignals: () => void
}

/** Sockets that the addon keeps: of any context, of CZMQ's own, which counts them, and a `zsock_t` there. */
export const KEPT = { plain: 0, counted: 1, zsock: 2 } as const
export type KeptKind = (typeof KEPT)[keyof typeof KEPT]
