/** The exports of the addon, whose sources are in `native/`. */
export interface Addon {
  /** The version of these exports: `INTERFACE_VERSION` in `native/module.c`. */
  interface: number
  configure: (addresses: BigUint64Array) => void
  watch: (descriptor: number, onReady: () => void) => object
  start: (watcher: object) => void
  stop: (watcher: object) => void
  reference: (watcher: object) => void
  unreference: (watcher: object) => void
  close: (watcher: object) => void
  /** Yields the CPU and returns true, or returns false if the event loop has pending events. */
  yieldCore: () => boolean
  /** Returns a weak reference, which `deleteWeak` frees. */
  createWeak: (object: object) => bigint
  isWeakCleared: (reference: bigint) => boolean
  deleteWeak: (reference: bigint) => void
  /** Reports a change in external memory use to V8. */
  adjustMemory: (bytes: number) => void
  drain: (
    socket: bigint,
    slab: Uint8Array,
    offset: number,
    sizes: Int32Array,
    large: Buffer[],
    maxMessages: number,
  ) => number
  /**
   * Frees large frames that were garbage-collected. Call it some time after a drain that returned large
   * frames.
   */
  freeCollected: () => void
  /**
   * Receives a frame. Returns its size if it fits into `target` and is the last of its message; otherwise the
   * frame, or -errno. Sets `more[0]` to 1 if more frames follow.
   */
  receiveInto: (socket: bigint, target: Uint8Array, more: Int32Array) => number | Buffer
  /**
   * Returns a function that sends a frame on this socket, by default with `ZMQ_DONTWAIT`. The function
   * returns undefined on success, or errno.
   */
  sender: (socket: bigint) => (frame: Uint8Array | string, flags?: number) => number | undefined
  /**
   * Returns a function that sends a whole message on this socket. The function returns undefined on success,
   * or errno, which is negated if a frame in the middle failed.
   */
  partsSender: (socket: bigint) => (...frames: (Uint8Array | string)[]) => number | undefined
  /**
   * Returns a function that sends a string on this socket without flags. The function returns undefined on
   * success, or errno.
   */
  textSender: (socket: bigint) => (text: string) => number | undefined
  /**
   * Returns a function that receives a frame from this socket as a string. The function returns a Buffer if
   * the frame is too long, or -errno on failure.
   */
  receiver: (socket: bigint) => (flags: number) => string | number | Buffer
  /**
   * Returns 0, or errno if the system refuses that many descriptors or threads. Both numbers are at most 256.
   */
  checkHeadroom: (descriptors: number, threads: number) => number
  /**
   * Opens a socket that is closed when this worker ends, using `linger` unless that is null. Returns the
   * socket, or -errno. For CZMQ's own context, `context` is 0n.
   */
  openSocket: (kind: TrackedKind, context: bigint, type: number, linger: number | null) => bigint | number
  /** Closes a tracked socket; returns false for any other. */
  closeSocket: (socket: bigint) => boolean
  /** Tracks a socket that was opened elsewhere. Its poller, a `void **`, is destroyed first. */
  keepSocket: (socket: bigint, poller: bigint | null) => void
  /** Tracks, in place of a socket, the `zlist_t **` whose destruction closes that socket. */
  keepLent: (socket: bigint, list: bigint) => void
  /**
   * Creates a context, which is terminated when this worker ends, after its sockets are closed. Returns it,
   * or -errno.
   */
  openContext: (linger: number | null) => bigint | number
  /**
   * Tracks the context, if any, whose address is in this array when the worker ends. Works without
   * `configure`.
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
  /** Records a linger that the program has set, which {@link limitExit} does not shorten. */
  noteLinger: (milliseconds: number) => void
  /** Waits up to `milliseconds` for the context to terminate; returns whether it did. */
  hasEnded: (ending: number, milliseconds: number) => boolean
  /**
   * Starts an actor's thread, which is stopped when this worker ends. `addresses` holds the actor's context,
   * function, argument and three sockets. Returns the thread, or 0n on failure. Call {@link forget} before
   * stopping the actor yourself.
   */
  startActor: (addresses: BigUint64Array) => bigint
  /** Takes ownership of a monitor's PAIR socket, and closes it after the last event. */
  discardEvents: (pair: bigint) => void
  /**
   * Like {@link discardEvents}, but also reports failed handshakes. `socket` is 0n if it is closed.
   * `context`, unless it is 0n, is not terminated while the closed socket lingers. A warning that is not
   * taken within `delay` ms is written to stderr. If `pair` is 0n, the call only delays the socket's close.
   */
  watchEvents: (pair: bigint, socket: bigint, context: bigint, role: WatchRole, delay: number) => void
  /**
   * Waits briefly for a socket's handshakes before it is closed. If `mayTake` is 1, the addon may instead
   * close the socket later, and then returns true.
   */
  closeWatched: (socket: bigint, mayTake: number, hasOnePeer: number) => boolean
  /**
   * Waits for the closed, watched sockets of a context, or with 0n for all closed servers. Returns false on
   * timeout.
   */
  awaitWatched: (context: bigint, milliseconds: number) => boolean
  /** Sets the function that is called when there are warnings. With null, they are written to stderr. */
  onWarning: (listener: (() => void) | null) => void
  takeWarning: () => string | undefined
  /**
   * Records the linger and type of a socket that is about to be closed, for one of its endpoints. Not
   * available on Windows.
   */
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
  /** Sets the two C variables at these addresses on SIGINT and SIGTERM. null turns this off. */
  catchInterrupts: (flags: BigUint64Array | null) => void
  /** Returns the number of signals that {@link catchInterrupts} has caught. */
  interruptCount: () => number
  /**
   * Sets a socket's `RCVTIMEO` or `SNDTIMEO` to 1 ms, unless it is 0, and returns the previous value. Does
   * nothing and returns undefined if the socket is invalid or thread-safe. `socket` may also be a `zsock_t`
   * or an actor.
   */
  shortenTimeout: (socket: bigint, option: number) => number | undefined
  /** Undoes the last {@link shortenTimeout}. */
  restoreTimeout: () => void
  /** Whether a listener for SIGINT or SIGTERM has received its signal. */
  wasAskedToEnd: () => boolean
  /** Lets SIGHUP, SIGINT and SIGTERM kill the process, even if it is PID 1 in a container. */
  resetSignals: () => void
}

/**
 * The kinds of tracked sockets. `plain` is a libzmq socket of any context. `counted` is a libzmq socket of
 * CZMQ's own context, which counts its sockets. `zsock` is a `zsock_t` of that context. `monitor` is a plain
 * socket that receives a monitor's events.
 */
export const TRACKED_KIND = { plain: 0, counted: 1, zsock: 2, monitor: 3 } as const
export type TrackedKind = (typeof TRACKED_KIND)[keyof typeof TRACKED_KIND]

/** The role of a socket whose handshakes are watched: a client, or a server that connects. */
export const WATCH_ROLE = { client: 1, connectingServer: 2 } as const
export type WatchRole = (typeof WATCH_ROLE)[keyof typeof WATCH_ROLE]
