import type { Introductions } from '../client/introductions.ts'
import { listenerFor } from '../client/stubs.ts'
import { BadRequest, Busy } from '../common/errors.ts'
import type { Stacks } from '../protocol/error-codec.ts'
import { type Frame, type Packet, pack, VERSION } from '../protocol/messages.ts'
import type { Host } from '../session/incoming-call.ts'
import { requestedInterval } from '../transport/heartbeat.ts'
import { type NetworkScope, scopeOf } from '../transport/network-scope.ts'
import type { ServerSocket } from '../transport/server-socket.ts'
import type { Admission } from './admission.ts'
import { Session, type SessionTable } from './client-sessions.ts'
import type { Provider } from './provider.ts'
import type { SessionlessTraffic } from './sessionless.ts'
import type { Shutdown } from './shutdown.ts'

/** The settings of a daemon that its sessions need. */
export interface SessionOptions {
  socket: ServerSocket
  provider: Provider
  refused: Host['refused']
  boot: string
  service: string
  stacks: Stacks
  maxInFlight: number
  /** The maximum size of an attachment in bytes; -1 means no limit. */
  maxMessageSize: number
  /** The maximum size in bytes of the JSON of a call's values; -1 means no limit. */
  mostValues: number
  /** The maximum number of bytes that a client may leave unread. */
  maxUnread: number
  /** Connects to the services whose proxies clients pass. */
  introductions: Introductions
}

/** The parts of the daemon that a {@link Greeter} works with. */
interface Parts {
  sessions: SessionTable
  traffic: SessionlessTraffic
  admission: Admission | null
  shutdown: Shutdown
  send: (session: Session, frames: Frame[]) => boolean
}

/** Replies to HELLO by resuming the client's session, or opening a new one. */
export class Greeter {
  readonly #options: SessionOptions
  readonly #sessions: SessionTable
  readonly #traffic: SessionlessTraffic
  readonly #admission: Admission | null
  readonly #shutdown: Shutdown
  readonly #send: Parts['send']
  /** The widest scope in which clients may be. */
  readonly #where: NetworkScope

  constructor(options: SessionOptions, { sessions, traffic, admission, shutdown, send }: Parts) {
    this.#options = options
    this.#sessions = sessions
    this.#traffic = traffic
    this.#admission = admission
    this.#shutdown = shutdown
    this.#send = send
    this.#where = scopeOf(options.socket.places)
  }

  /** Handles a HELLO. If it throws, the error is sent to the client. */
  hello(address: Buffer[], packet: Packet, key: string | null): void {
    const { header } = packet
    if (header.version !== VERSION) throw new BadRequest(`HELLO requires version ${VERSION}`)
    const known = this.#sessions.at(address, key)
    const resumed = known ?? this.#sessions.resume(header.session_id, key, address)
    const { boot, service, maxInFlight } = this.#options
    if (!resumed && this.#sessions.loads.of(address).sessions >= maxInFlight) {
      const { code, message } = new Busy(`More than ${maxInFlight} clients have the same connection`)
      this.#traffic.tell(address, pack('FAIL', { code, error: message, refused: true }))
      return
    }
    const session = resumed ?? this.#newSession(header.session_id, address, key)
    const { draining } = this.#shutdown
    const answer = {
      code: 0,
      session_id: session.id,
      boot,
      service,
      resumed: resumed !== undefined,
      meta: this.#options.provider.meta(),
      smallParts: true,
      draining: draining.begun ? true : undefined,
    }
    session.moves = header.moves === true
    session.pings.interval = requestedInterval(header.heartbeat)
    this.#options.socket.slowHeartbeat(address, session.pings.interval)
    session.link.greeted(header)
    if (!resumed && this.#admission) {
      void this.#admission.admit(session, address, packet, answer, (frames, isAccepted) => {
        if (isAccepted) this.#sessions.add(session)
        this.#traffic.tell(address, frames)
        if (!isAccepted) session.end()
        else if (draining.begun) this.#shutdown.tell(session)
      })
      return
    }
    if (!resumed) this.#sessions.add(session)
    if (!this.#traffic.tell(address, pack('OK', answer))) this.#sessions.park(session)
    if (resumed) session.link.resume()
    if (draining.begun) this.#shutdown.tell(session)
  }

  #newSession(id: unknown, address: Buffer[], key: string | null): Session {
    return new Session(this.#sessions.idFor(id), address, key, (made) => ({
      send: (frames) => this.#send(made, frames),
      host: this.#hostFor(made),
      caller: { key, token: null, address: this.#options.socket.peerOf(address) },
      stub: listenerFor,
      where: this.#where,
      reach: this.#options.socket.whereIs(address),
      introductions: this.#options.introductions,
      largest: this.#options.maxMessageSize,
      mostValues: this.#options.mostValues,
      mostUnread: this.#options.maxUnread,
      load: this.#sessions.loads.of(address),
    }))
  }

  #hostFor(session: Session): Host {
    const provider = this.#options.provider
    return {
      invoke: (invocation) => provider.invoke(invocation, session.instances),
      around: (invocation, next) => provider.around(invocation, next),
      hasHooks: () => provider.hasHooks,
      refused: this.#options.refused,
      traits: (name, method) => provider.traits(name, method),
      stacks: this.#options.stacks,
      maxInFlight: this.#options.maxInFlight,
      draining: this.#shutdown.draining,
    }
  }
}
