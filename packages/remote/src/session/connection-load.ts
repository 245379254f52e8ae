import { type Frame, sizeOf } from '../protocol/messages.ts'
import { type FlushMarker, keyOf } from '../transport/server-socket.ts'

/** What one connection has a daemon do. Who sends can make up what return addresses are behind it, but not its own. */
export class Load {
  /** Clients that are reached over it. */
  sessions = 0
  /** Calls that run, or wait until their client has been accepted. */
  running = 0
  /** What it was sent outside of sessions. */
  readonly sessionless: SessionlessOutput = new SessionlessOutput()
  /** In which backlog it has sent messages outside of sessions, and how many. */
  #backlog = { number: 0, messages: 0 }

  /** Counts a message outside of sessions: whether there are more than so many in this backlog. */
  floods(backlog: number, most: number): boolean {
    if (this.#backlog.number !== backlog) this.#backlog = { number: backlog, messages: 0 }
    return ++this.#backlog.messages > most
  }
}

/** So many bytes are sent without asking the socket what has become of them. */
const UNMARKED = 64 * 1024
/** So many bytes are forgotten at each sweep of who is silent, ... */
const FORGOTTEN = 256
/** ... and all after so many: who waits that long could have connected anew as well. */
const MOST_SWEEPS = 600
/** Delay in milliseconds before a marker is checked again: the socket does not report when it has passed it on. */
const PAUSE = 10

/**
 * What a connection was sent outside of sessions: there nobody can be asked how far it has read, but the socket knows what it has
 * passed on. About twice as much as is allowed can wait there, because what was sent behind a {@link FlushMarker} does not count any more
 * when that is passed.
 */
export class SessionlessOutput {
  #bytes = 0
  #marker: FlushMarker | null = null
  #sweeps = 0
  /** Calls that are made when there is room for their answers, and how many bytes they have. */
  #waiting: { begin: () => void; size: number }[] = []
  #held = 0
  #isBeginning = false

  /**
   * Resolves when a call can be made: when who has made it has read enough, and one after the other, because each answer may fill it again. Null when
   * more wait already than may be unread.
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

  /** What waits is not made any more. */
  end(): void {
    this.#waiting = []
  }

  /** Whether more than so many bytes wait for who reads; -1 is no limit. Unknown without a marker, so the next message has one. */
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

  /** A message was sent, with a marker or without. */
  sent(frames: readonly Frame[], marker: FlushMarker | null): void {
    this.#bytes += sizeOf(frames)
    this.#marker ??= marker
    this.#sweeps = 0
  }

  /** Whether it can be forgotten; asked at each sweep. */
  isOld(): boolean {
    this.#look()
    return this.#marker === null && ++this.#sweeps > Math.min(this.#bytes / FORGOTTEN, MOST_SWEEPS)
  }
}

/** The loads of all connections of a daemon. */
export class Loads {
  readonly #byId = new Map<string | number, Load>()

  /** That of the connection by which somebody with this return address is reached. */
  of([first]: readonly Buffer[]): Load {
    const id = first ? keyOf(first) : ''
    const known = this.#byId.get(id)
    if (known) return known
    const made = new Load()
    this.#byId.set(id, made)
    return made
  }

  /** What waits is not made any more. */
  end(): void {
    for (const { sessionless } of this.#byId.values()) sessionless.end()
  }

  /** Forgets connections that do nothing. */
  sweep(): void {
    for (const [id, { sessions, running, sessionless }] of this.#byId)
      if (sessions === 0 && running === 0 && sessionless.isOld()) this.#byId.delete(id)
  }
}
