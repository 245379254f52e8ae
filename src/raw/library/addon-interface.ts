/** What the files in `native/` export. */
export interface Addon {
  /** The version of these exports: `INTERFACE` in `native/module.c`. */
  interface: number
  configure: (addresses: BigUint64Array) => void
  watch: (descriptor: number, onReady: () => void) => object
  start: (watcher: object) => void
  stop: (watcher: object) => void
  reference: (watcher: object) => void
  unreference: (watcher: object) => void
  close: (watcher: object) => void
  /** Lets other threads run. Returns false, without doing so, if the event loop has events to handle. */
  yieldCore: () => boolean
  /** Returns a weak reference, which `deleteWeak` frees. */
  createWeak: (object: object) => bigint
  isWeakCleared: (reference: bigint) => boolean
  deleteWeak: (reference: bigint) => void
  /** Tells V8 by how many bytes the C memory that depends on its objects has changed. */
  adjustMemory: (bytes: number) => void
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
  /**
   * Receives a frame. Returns its size if it fits into `target` and is the last of its message; otherwise the
   * frame, or -errno. Sets `more[0]` to 1 if more frames follow.
   */
  receiveInto: (socket: bigint, target: Uint8Array, more: Int32Array) => number | Buffer
  /**
   * Returns a socket's function that sends a frame, by default with `ZMQ_DONTWAIT`, and returns undefined or
   * errno.
   */
  sender: (socket: bigint) => (frame: Uint8Array | string, flags?: number) => number | undefined
  /**
   * Returns a socket's function that sends a whole message, and returns undefined, errno, or -errno if a
   * frame in the middle was refused.
   */
  partsSender: (socket: bigint) => (...frames: (Uint8Array | string)[]) => number | undefined
  /** Returns a socket's function that sends a string without flags, and returns undefined or errno. */
  textSender: (socket: bigint) => (text: string) => number | undefined
  /**
   * Returns a socket's function that receives a frame as a string. It returns -errno, or a Buffer if the
   * frame is too long.
   */
  receiver: (socket: bigint) => (flags: number) => string | number | Buffer
  /**
   * Returns 0, or errno if the system refuses that many descriptors or threads. Both numbers are at most 256.
   */
  checkHeadroom: (descriptors: number, threads: number) => number
  /**
   * Opens a socket and tracks it: it is closed when this worker ends, with its context's linger if that has
   * one. Returns the socket, or -errno. For CZMQ's own context, `context` is 0n.
   */
  openSocket: (kind: TrackedKind, context: bigint, type: number, linger: number | null) => bigint | number
  /** Closes a tracked socket; returns false for any other. */
  closeSocket: (socket: bigint) => boolean
  /** Tracks a socket that was opened elsewhere. Its poller, a `void **`, is destroyed first. */
  keepSocket: (socket: bigint, poller: bigint | null) => void
  /** Tracks, in place of a socket, the `zlist_t **` whose destruction closes that socket. */
  keepLent: (socket: bigint, list: bigint) => void
  /** Creates a context, which is terminated when this worker ends, after its sockets are closed. Returns it, or -errno. */
  openContext: (linger: number | null) => bigint | number
  /**
   * Tracks the context whose address is in this memory when the worker ends, if any. It needs no `configure`.
   */
  keepShared: (address: BigUint64Array) => void
  /** Changes the linger of a tracked socket or context. */
  setLinger: (address: bigint, linger: number | null) => void
  /**
   * Starts to terminate a context on its own thread; process exit waits for it as long as `linger` allows.
   * Returns an id for {@link hasEnded}, or 0 if no thread can start.
   */
  endContext: (context: bigint, linger: number | null) => number
  /**
   * Terminates a context at process exit, after the JavaScript of all threads has ended, and waits for it.
   */
  endAtExit: (context: bigint, linger: number | null) => void
  /** Limits how long process exit waits for sockets with the default linger. */
  limitExit: () => void
  /** Records a linger that the program has set, which that limit does not shorten. */
  noteLinger: (milliseconds: number) => void
  /** Waits up to `milliseconds` for the context to terminate; returns whether it did. */
  hasEnded: (ending: number, milliseconds: number) => boolean
  /**
   * Starts the thread of an actor, which then ends with this worker. The addresses are its context, its function, the argument,
   * and three sockets. Returns the thread, or 0n. Call {@link forget} before ending it in another way.
   */
  startActor: (addresses: BigUint64Array) => bigint
  /** Takes the PAIR of a monitor, and closes it after its last event. */
  discardEvents: (pair: bigint) => void
  /**
   * Like {@link discardEvents}, and reports failed handshakes. `socket` is 0n if it is closed. `context`, unless it is 0n, is
   * not terminated while the closed socket lingers. A warning that is not taken within `delay` ms is written to stderr.
   * With a `pair` of 0n, it only delays the socket's close.
   */
  watchEvents: (pair: bigint, socket: bigint, context: bigint, role: WatchRole, delay: number) => void
  /** Waits briefly for the handshakes of a socket that is to be closed; with `mayTake` 1, may take the socket and return true. */
  closeWatched: (socket: bigint, mayTake: number, hasOnePeer: number) => boolean
  /** Waits for the closed, watched sockets of a context, or with 0n for all such servers; returns whether they have ended. */
  awaitWatched: (context: bigint, milliseconds: number) => boolean
  /** Sets the function that is called when there are warnings. With null, they are written to stderr. */
  onWarning: (listener: (() => void) | null) => void
  takeWarning: () => string | undefined
  /** Records the linger and type of a socket that is about to be closed, for one of its endpoints. Windows lacks it. */
  noteClosed: (endpoint: string, linger: number, type: number) => void
  /** Writes a message to stderr when this worker ends. The caller chooses the id. */
  setExitMessage: (id: number, text: string) => void
  /** Removes a message that {@link setExitMessage} has registered. */
  clearExitMessage: (id: number) => void
  /**
   * Patches koffi, so that terminating this worker neither aborts the process nor leaks koffi's stack. Loads
   * koffi's file for the C library of this process. That file and the addon then stay loaded.
   */
  patchKoffi: (own: string, usual: string, musl: string) => void
  /** Stops tracking a socket that another thread now owns, or an actor's context. */
  forget: (address: bigint) => void
  /** Makes this thread the owner of a socket, until {@link disown} or the thread's end. */
  own: (address: bigint) => void
  disown: (address: bigint) => void
  /** Whether another thread owns a socket. */
  isElsewhere: (address: bigint) => boolean
  /**
   * Whether the listeners of a signal are still to be called, or a handler other than Node's may have run.
   * Bit N of `wanted` selects signal N.
   */
  signalled: (wanted: number) => boolean
  /** Sets the two C variables at these addresses in the handlers of SIGINT and SIGTERM; null undoes that. */
  catchInterrupts: (flags: BigUint64Array | null) => void
  /** Returns how often the handlers have set the variables of {@link catchInterrupts}. */
  interruptCount: () => number
  /**
   * Sets a socket's `RCVTIMEO` or `SNDTIMEO` to 1 ms, unless it is 0, and returns the former value. Returns
   * undefined, without a change, if the socket is invalid or thread-safe. It resolves a `zsock_t` or an actor.
   */
  shortenTimeout: (socket: bigint, option: number) => number | undefined
  /** Undoes the last {@link shortenTimeout}. */
  restoreTimeout: () => void
  /** Whether a listener for SIGINT or SIGTERM has received its signal. */
  wasAskedToEnd: () => boolean
  /** Lets SIGHUP, SIGINT and SIGTERM end the process, even if it is the first one of a container. */
  resetSignals: () => void
}

/**
 * The kinds of tracked sockets. `plain` is a libzmq socket of any context. `counted` is a libzmq socket of
 * CZMQ's own context, which counts its sockets. `zsock` is a `zsock_t` of that context. `monitor` is a plain socket
 * that receives a monitor's events.
 */
export const TRACKED_KIND = { plain: 0, counted: 1, zsock: 2, monitor: 3 } as const
export type TrackedKind = (typeof TRACKED_KIND)[keyof typeof TRACKED_KIND]

/** Why the handshakes of a socket are watched. */
export const WATCH_ROLE = { client: 1, connectingServer: 2 } as const
export type WatchRole = (typeof WATCH_ROLE)[keyof typeof WATCH_ROLE]
