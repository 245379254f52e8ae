import { type Frame, sizeOf } from '../protocol/messages.ts'
import { type FlushMarker, keyOf } from '../transport/server-socket.ts'

/**
 * The work that one connection causes at a daemon. Limits apply per connection, because a peer can forge the
 * return addresses after its own routing id, but not that id.
 */
export class Load {
  /** The number of sessions that use the connection. */
  sessions = 0
  /** The number of calls that are running, or held until their client is accepted. */
  running = 0
  /** The data sent to the connection outside of sessions. */
  readonly sessionless: SessionlessOutput = new SessionlessOutput()
  /** The last burst in which the connection sent sessionless messages, and their number. */
  #backlog = { number: 0, messages: 0 }

  /**
   * Counts a sessionless message, and returns whether the connection has exceeded the limit in this burst.
   */
  floods(backlog: number, most: number): boolean {
    if (this.#backlog.number !== backlog) this.#backlog = { number: backlog, messages: 0 }
    return ++this.#backlog.messages > most
  }
}

/** The number of bytes after which the next message gets a marker. */
const UNMARKED = 64 * 1024
/** The number of bytes that each sweep forgets for a silent peer. */
const FORGOTTEN = 256
/**
 * The number of sweeps after which a silent peer is forgotten in any case. In that time, it could also have
 * reconnected.
 */
const MOST_SWEEPS = 600
/** The delay before a marker is checked again. The socket has no event for a passed marker. */
const PAUSE = 10

/**
 * Tracks the data sent to a connection outside of sessions. Such a peer cannot be asked how much it has read,
 * but the socket knows how much it has handed to the system. About twice the limit can be queued, because the
 * count restarts when a {@link FlushMarker} is passed, and so omits the data sent after the marker.
 */
export class SessionlessOutput {
  #bytes = 0
  #marker: FlushMarker | null = null
  #sweeps = 0
  /** The calls that wait until there is room for their replies, with their sizes in bytes. */
  #waiting: { begin: () => void; size: number }[] = []
  #held = 0
  #isBeginning = false

  /**
   * Resolves when a call may start, because its caller has read enough. Calls start one at a time, because
   * each reply may reach the limit again. Returns null if the waiting calls already exceed the limit.
   */
  turn(size: number, most: number): Promise<void> | null {
    if (!this.#isBeginning && !this.isOver(most)) {
      this.#nextSoon(most)
      return Promise.resolve()
    }
    if (most >= 0 && this.#held > most) return null
    this.#held += size
    return new Promise((begin) => {
      this.#waiting.push({ begin, size })
      if (!this.#isBeginning) this.#next(most)
    })
  }

  #nextSoon(most: number): void {
    this.#isBeginning = true
    setImmediate(() => this.#next(most))
  }

  #next(most: number): void {
    const [first] = this.#waiting
    this.#isBeginning = first !== undefined
    if (!first) return
    if (this.isOver(most)) {
      setTimeout(() => this.#next(most), PAUSE).unref()
      return
    }
    this.#waiting.shift()
    this.#held -= first.size
    first.begin()
    this.#nextSoon(most)
  }

  /** Discards the waiting calls. */
  end(): void {
    this.#waiting = []
  }

  /**
   * Whether the unread bytes exceed the limit; -1 means no limit. Without a marker, that is unknown, and the
   * result is false.
   */
  isOver(most: number): boolean {
    this.#look()
    return this.#marker !== null && most >= 0 && this.#bytes > most
  }

  #look(): void {
    if (!this.#marker?.isPassed) return
    this.#marker = null
    this.#bytes = 0
  }

  /** Whether the next message should have a marker. */
  get wantsMarker(): boolean {
    return this.#marker === null && this.#bytes > UNMARKED
  }

  /** Counts a message that was sent, and keeps its marker if it has one. */
  sent(frames: readonly Frame[], marker: FlushMarker | null): void {
    this.#bytes += sizeOf(frames)
    this.#marker ??= marker
    this.#sweeps = 0
  }

  /** Counts a sweep, and returns whether this record can be discarded. */
  isOld(): boolean {
    this.#look()
    return this.#marker === null && ++this.#sweeps > Math.min(this.#bytes / FORGOTTEN, MOST_SWEEPS)
  }
}

/** The loads of all connections of a daemon. */
export class Loads {
  readonly #byId = new Map<string | number, Load>()

  /** Returns the load of the connection that a return address belongs to. */
  of([first]: readonly Buffer[]): Load {
    const id = first ? keyOf(first) : ''
    const known = this.#byId.get(id)
    if (known) return known
    const made = new Load()
    this.#byId.set(id, made)
    return made
  }

  /** Discards the waiting calls of all connections. */
  end(): void {
    for (const { sessionless } of this.#byId.values()) sessionless.end()
  }

  /** Forgets idle connections. */
  sweep(): void {
    for (const [id, { sessions, running, sessionless }] of this.#byId)
      if (sessions === 0 && running === 0 && sessionless.isOld()) this.#byId.delete(id)
  }
}
