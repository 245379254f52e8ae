import { randomBytes } from 'node:crypto'
import { ConnectionLost, SessionExpired } from '../common/errors.ts'
import type { Caller } from '../interface/call-context.ts'
import { disposeOf } from '../interface/dispose.ts'
import { newStore, release, type Store } from '../interface/session-store.ts'
import { type Load, Loads } from '../session/connection-load.ts'
import { Link, type LinkOptions } from '../session/link.ts'
import { keyOf } from '../transport/server-socket.ts'
import type { Instances } from './provider.ts'

/** A client of 2.0: it outlives its connection. */
export class Session {
  readonly id: string
  readonly key: string | null
  readonly caller: Caller
  readonly link: Link
  /** Where it is reached; null while it is not. */
  address: Buffer[] | null
  /** That of its connection. */
  load: Load
  /** Whether the client makes its calls elsewhere when it is told that the daemon shuts down. */
  moves = false
  /** Whether it was heard since the last look. */
  heard = true
  /** The milliseconds between two PINGs that the client has asked for, and when it got the last one. */
  readonly pings = { interval: 0, sentAt: 0 }
  /** When its connection was lost, as `performance.now()` counts. */
  lostAt = 0

  constructor(id: string, address: Buffer[], key: string | null, link: (session: Session) => LinkOptions) {
    this.id = id
    this.address = address
    this.key = key
    const options = link(this)
    this.load = options.load
    this.load.sessions++
    this.caller = options.caller
    this.link = new Link(options)
  }

  get instances(): Instances {
    return this.link.store.instances
  }

  /** It has come back, or has another connection. */
  moveTo(address: Buffer[], load: Load): void {
    if (this.address !== null) this.load.sessions--
    load.sessions++
    this.link.running.moveTo(load)
    this.load = load
    this.address = address
  }

  /** Its connection is gone. */
  park(): void {
    if (this.address === null) return
    this.address = null
    this.load.sessions--
    this.lostAt = performance.now()
    this.link.lost()
  }

  /** It will not come back. */
  end(): void {
    this.park()
    const error = this.link.pending > 0 ? new ConnectionLost('The client has disconnected') : undefined
    this.link.end(error, error)
    for (const each of this.instances.values()) void disposeOf(each).catch(() => undefined)
    this.instances.clear()
  }
}

/** What a session is known by while it is connected: a number for the ids that libzmq makes, which begin with 0. */
export function addressKey(address: readonly Buffer[]): string | number {
  const [first] = address
  if (!first || address.length !== 2)
    return address.map((each) => `${each.length}:${each.toString('latin1')}`).join()
  const key = keyOf(first)
  // Clients choose their ids: none may look like the address of another behind a proxy
  return typeof key === 'number' ? key : `#${key}`
}

/**
 * The sessions of a daemon. It notices that a client has disconnected by `mandatory` of its ROUTER: a message that cannot be routed has no
 * connection. So it sends a PING to clients that have been silent for a heartbeat interval, unless the socket knows that they are connected. That needs no metadata of libzmq, and works over inproc,
 * too.
 */
export class SessionTable {
  readonly loads: Loads = new Loads()
  readonly #byId = new Map<string, Session>()
  readonly #byAddress = new Map<string | number, Session>()
  readonly #probe: (session: Session) => boolean
  readonly #linger: number

  /** @param probe - Returns whether a session can be reached. */
  constructor(linger: number, probe: (session: Session) => boolean) {
    this.#linger = linger
    this.#probe = probe
  }

  get size(): number {
    return this.#byId.size
  }

  [Symbol.iterator](): IterableIterator<Session> {
    return this.#byId.values()
  }

  /** The session at an address, if it has that key. Clients choose their ids, so another client may have taken the address. */
  at(address: readonly Buffer[], key: string | null): Session | undefined {
    const session = this.#byAddress.get(addressKey(address))
    if (!session) return undefined
    if (session.key !== key) {
      this.park(session)
      return undefined
    }
    session.heard = true
    return session
  }

  /** The id of a new session: the client's own, so that it can come back even when it was not welcomed. */
  idFor(wanted: unknown): string {
    const isFree = typeof wanted === 'string' && /^[\da-f]{32}$/.test(wanted) && !this.#byId.has(wanted)
    return isFree ? wanted : randomBytes(16).toString('hex')
  }

  /** A client may have connected twice before it was accepted: the later session is the current one. */
  add(session: Session): void {
    const earlier = this.#byId.get(session.id)
    if (earlier) this.end(earlier)
    this.#byId.set(session.id, session)
    if (session.address) this.#byAddress.set(addressKey(session.address), session)
  }

  /** The session that a client had before its connection broke, if it is still there and the client's. */
  resume(id: unknown, key: string | null, address: Buffer[]): Session | undefined {
    const session = this.#byId.get(String(id))
    if (!session || session.key !== key) return undefined
    if (session.address) this.#byAddress.delete(addressKey(session.address))
    session.moveTo(address, this.loads.of(address))
    session.heard = true
    this.#byAddress.set(addressKey(address), session)
    return session
  }

  /** It cannot be reached at present. */
  park(session: Session): void {
    if (session.address) this.#byAddress.delete(addressKey(session.address))
    session.park()
  }

  end(session: Session): void {
    this.park(session)
    this.#byId.delete(session.id)
    session.end()
  }

  /** Finds out who has gone, and ends those who have been away for too long. */
  sweep(): void {
    this.loads.sweep()
    for (const session of [...this.#byId.values()]) {
      if (session.address && !session.heard && !this.#probe(session)) this.park(session)
      if (!session.address && performance.now() - session.lostAt >= this.#linger) this.end(session)
      session.heard = false
    }
  }
}

/** A client of 1.0 that uses an interface with sessions. */
export interface Session10 {
  readonly id: string
  readonly store: Store
  readonly instances: Instances
  readonly caller: Caller
  usedAt: number
}

const IDLE = 3_600_000
const MOST_SESSIONS = 20_000

/**
 * The sessions of 1.0: known by their ids, and ended when nobody used them for an hour, or when there are too many, those first
 * that were not used for longest: whoever sends no id gets a new one.
 */
export class SessionTable10 {
  /** In the order in which they were used. */
  readonly #sessions = new Map<string, Session10>()
  readonly #idle: number
  readonly #most: number

  constructor(idle: number = IDLE, most: number = MOST_SESSIONS) {
    this.#idle = idle
    this.#most = most
  }

  [Symbol.iterator](): IterableIterator<Session10> {
    return this.#sessions.values()
  }

  /** @throws {@link SessionExpired} for an id that is not known, or another caller's. */
  find(id: string, caller: Caller): Session10 {
    const session = this.#sessions.get(id)
    if (!session || session.caller.key !== caller.key || this.#isOver(session))
      throw new SessionExpired('Session expired')
    session.usedAt = performance.now()
    this.#sessions.delete(id)
    this.#sessions.set(id, session)
    return session
  }

  create(caller: Caller): Session10 {
    const id = randomBytes(16).toString('hex')
    const store = newStore()
    const session = { id, store, instances: store.instances, caller, usedAt: performance.now() }
    this.#sessions.set(id, session)
    const [oldest] = this.#sessions.values()
    if (oldest && this.#sessions.size > this.#most) this.#end(oldest)
    return session
  }

  #isOver({ usedAt }: Session10): boolean {
    return performance.now() - usedAt > this.#idle
  }

  sweep(): void {
    for (const each of this.#sessions.values()) if (this.#isOver(each)) this.#end(each)
  }

  #end({ id, store, instances }: Session10): void {
    this.#sessions.delete(id)
    void release(store.resources)
    for (const each of instances.values()) void disposeOf(each).catch(() => undefined)
  }

  clear(): void {
    for (const each of [...this.#sessions.values()]) this.#end(each)
  }
}
