import { estimateSize, type Frame } from '../protocol/messages.ts'
import { type FlushMarker, toRoutingKey } from '../transport/server-socket.ts'

/**
 * The work that one connection causes at a daemon. The daemon's limits apply per connection, and not per
 * client, because clients can be faked. A peer can forge return addresses to pose as a proxy for any number
 * of clients. It cannot forge its connection's routing id.
 */
export class ConnectionLoad {
  /** The number of sessions that use the connection. */
  sessions = 0
  /** The number of calls that are running, or held until their client is accepted. */
  running = 0
  /** The data sent to the connection outside of sessions. */
  readonly sessionless: SessionlessOutput = new SessionlessOutput()
  /**
   * The last burst in which this connection sent messages outside a session: the burst's sequence number, and
   * the count of those messages. A burst is a period of reading that ends when the daemon has no more
   * messages to read.
   */
  #burst = { number: 0, messages: 0 }

  /**
   * Counts a sessionless message, and returns whether the connection has exceeded the limit in this burst.
   */
  countAndCheckFlood(burst: number, limit: number): boolean {
    if (this.#burst.number !== burst) this.#burst = { number: burst, messages: 0 }
    return ++this.#burst.messages > limit
  }
}

/** The number of sent bytes after which the next message gets a {@link FlushMarker}. */
const MARKER_INTERVAL_BYTES = 64 * 1024
/**
 * Determines how long the count of unread bytes is kept for an idle connection. The count is kept for one
 * sweep (the daemon's periodic cleanup) for every 256 bytes, so a larger count is kept longer.
 */
const FORGOTTEN_BYTES_PER_SWEEP = 256
/**
 * The maximum number of sweeps for which the count of an idle connection is kept. Keeping it longer would not
 * help, because the peer can reset its count by reconnecting.
 */
const MAX_IDLE_SWEEPS = 600
/**
 * The interval at which a {@link FlushMarker} is polled while calls wait. No event reports that the data
 * before a marker has been sent.
 */
const MARKER_POLL_MS = 10

/**
 * Tracks the unread data that was sent to a peer without a session. Such a peer cannot be asked how much it
 * has read. Instead, a {@link FlushMarker} is sent with a message. The marker is "passed" once the socket has
 * handed all earlier data to the operating system.
 *
 * The count restarts at zero when a marker is passed, although data sent after the marker may still be
 * queued. So about twice the limit can be queued.
 */
class SessionlessOutput {
  #bytes = 0
  #marker: FlushMarker | null = null
  #sweeps = 0
  /** The calls that wait until there is room for their replies, with their sizes in bytes. */
  #waiting: { begin: () => void; size: number }[] = []
  #heldBytes = 0
  #isStartingCalls = false

  /**
   * Resolves when a call may start, which is when the unread data is within the limit. Calls start one at a
   * time, because each reply may exceed the limit again. Returns null instead of queueing the call if the
   * calls that are already waiting are larger than the limit in total.
   */
  waitForTurn(size: number, limit: number): Promise<void> | null {
    if (!this.#isStartingCalls && !this.exceeds(limit)) {
      this.#scheduleNext(limit)
      return Promise.resolve()
    }
    if (limit >= 0 && this.#heldBytes > limit) return null
    this.#heldBytes += size
    return new Promise((begin) => {
      this.#waiting.push({ begin, size })
      if (!this.#isStartingCalls) this.#startNext(limit)
    })
  }

  #scheduleNext(limit: number): void {
    this.#isStartingCalls = true
    setImmediate(() => this.#startNext(limit))
  }

  #startNext(limit: number): void {
    const [first] = this.#waiting
    this.#isStartingCalls = first !== undefined
    if (!first) return
    if (this.exceeds(limit)) {
      setTimeout(() => this.#startNext(limit), MARKER_POLL_MS).unref()
      return
    }
    this.#waiting.shift()
    this.#heldBytes -= first.size
    first.begin()
    this.#scheduleNext(limit)
  }

  /** Discards the waiting calls. */
  discardWaitingCalls(): void {
    this.#waiting = []
  }

  /**
   * Whether the unread bytes exceed the limit; -1 means no limit. The result is false while no marker is
   * pending, because only a pending marker shows that data is still unread.
   */
  exceeds(limit: number): boolean {
    this.#checkMarker()
    return this.#marker !== null && limit >= 0 && this.#bytes > limit
  }

  #checkMarker(): void {
    if (!this.#marker?.isPassed) return
    this.#marker = null
    this.#bytes = 0
  }

  /** Whether the next message should have a marker. */
  get wantsMarker(): boolean {
    return this.#marker === null && this.#bytes > MARKER_INTERVAL_BYTES
  }

  /** Counts a message that was sent, and keeps its marker if it has one. */
  recordSent(frames: readonly Frame[], marker: FlushMarker | null): void {
    this.#bytes += estimateSize(frames)
    this.#marker ??= marker
    this.#sweeps = 0
  }

  /** Counts a sweep, and returns whether this record can be discarded. */
  sweep(): boolean {
    this.#checkMarker()
    return (
      this.#marker === null &&
      ++this.#sweeps > Math.min(this.#bytes / FORGOTTEN_BYTES_PER_SWEEP, MAX_IDLE_SWEEPS)
    )
  }
}

/** The loads of all connections of a daemon. */
export class ConnectionLoads {
  readonly #byId = new Map<string | number, ConnectionLoad>()

  /** Returns the load of the connection that a return address belongs to. */
  forAddress([first]: readonly Buffer[]): ConnectionLoad {
    const id = first ? toRoutingKey(first) : ''
    const existingLoad = this.#byId.get(id)
    if (existingLoad) return existingLoad
    const load = new ConnectionLoad()
    this.#byId.set(id, load)
    return load
  }

  /** Discards the waiting calls of all connections. */
  discardWaitingCalls(): void {
    for (const { sessionless } of this.#byId.values()) sessionless.discardWaitingCalls()
  }

  /** Forgets idle connections. */
  sweep(): void {
    for (const [id, { sessions, running, sessionless }] of this.#byId)
      if (sessions === 0 && running === 0 && sessionless.sweep()) this.#byId.delete(id)
  }
}
