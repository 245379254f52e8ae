import { randomUUID } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import type { Introductions } from '../client/introductions.ts'
import { listenerFor } from '../client/stubs.ts'
import { type Activity, Closers } from '../common/closers.ts'
import { AccessDenied, BadRequest, Busy, Moved, RemoteError, SessionExpired } from '../common/errors.ts'
import { after } from '../common/timer.ts'
import { Draining } from '../interface/draining.ts'
import type { Stacks } from '../protocol/error-codec.ts'
import type { ServerHandshake } from '../protocol/handshake.ts'
import {
  addressed,
  commandIn,
  type Frame,
  type Header,
  type Packet,
  pack,
  parseHeader,
  reply10,
  sizeOf,
  splitAddress,
  unpack,
  VERSION,
} from '../protocol/messages.ts'
import type { Host } from '../session/incoming-call.ts'
import { scopeOf } from '../transport/network-scope.ts'
import { AT_ONCE, type Incoming, type ServerSocket } from '../transport/server-socket.ts'
import { Admission } from './admission.ts'
import { addressKey, Session, SessionTable, SessionTable10 } from './client-sessions.ts'
import type { Instances, Provider } from './provider.ts'
import { ZeroJson10Calls } from './zerojson10-calls.ts'

/** So many messages outside of sessions a connection may have sent that are not read here: no honest client has as many calls in flight. */
const MOST_BEHIND = 20_000
/** Nor is it the one to blame who has sent less than this part of the backlog. */
const LARGE_PART = 8

/** So many milliseconds calls have that waited for the end of all others, when that has taken too long. */
const LAST_ANSWERS = 250

/** What a {@link Reception} needs to know of its daemon. */
export interface ReceptionOptions {
  socket: ServerSocket
  provider: Provider
  boot: string
  service: string
  stacks: Stacks
  maxInFlight: number
  /** So many bytes an attachment may have; -1 is no limit. */
  maxMessageSize: number
  /** So many bytes of JSON the values of a call may have; -1 is no limit. */
  mostValues: number
  /** So many bytes a client may leave unread. */
  maxUnread: number
  /** Accepts clients, or rejects them by an error. */
  handshake: ServerHandshake | undefined
  /** Connects to the services whose proxies clients pass. */
  introductions: Introductions
  /** Milliseconds within which a client whose connection broke can reconnect. */
  linger: number
}

/** Takes in what clients send to a daemon: of 2.0 with sessions, of 1.0 one by one. */
export class Reception {
  readonly #options: ReceptionOptions
  readonly #socket: ServerSocket
  readonly #provider: Provider
  readonly #sessions: SessionTable
  readonly #sessions10 = new SessionTable10()
  readonly #calls10: ZeroJson10Calls
  readonly #admission: Admission | null
  /** Calls of 1.0, with their correlation ids. */
  readonly #running10 = new Map<Promise<void>, string>()
  #givenUp: ReadonlySet<string> | null = null
  #malformed = 0
  /** A backlog ends when everything was read that had come. */
  #backlog = { number: 0, messages: 0 }
  /** Who has sent too much of the backlog: what else it sends is not even looked at. */
  #flooder: Buffer | null = null
  readonly #draining = new Draining()
  /** Calls that wait until the daemon has ended. */
  readonly closers: Closers = new Closers(() => this.#activities)

  constructor(options: ReceptionOptions) {
    this.#options = options
    this.#socket = options.socket
    this.#provider = options.provider
    const { handshake, stacks, maxInFlight } = options
    this.#admission = handshake ? new Admission(handshake, stacks !== false, maxInFlight) : null
    const limits = {
      draining: this.#draining,
      largest: options.maxMessageSize,
      mostValues: options.mostValues,
    }
    this.#calls10 = new ZeroJson10Calls(options.provider, this.#sessions10, limits)
    this.#sessions = new SessionTable(options.linger, (session) => this.#send(session, pack('PING', {})))
  }

  /** What it has to do. */
  get statistics(): { sessions: number; running: number; malformed: number } {
    return { sessions: this.#sessions.size, running: this.#running, malformed: this.#malformed }
  }

  get #running(): number {
    return [...this.#sessions].reduce((sum, { link }) => sum + link.running.size, this.#running10.size)
  }

  /** The instances that sessions have. */
  get instances(): Iterable<Instances> {
    return [...this.#sessions, ...this.#sessions10].map((each) => each.instances)
  }

  /** Tells clients that are there what is special about an interface now; the others learn it when they come. */
  tellOf(name: string): void {
    const meta = { [name]: this.#provider.special(name) }
    for (const each of this.#sessions) if (each.address) this.#send(each, pack('HELLO', { meta }))
  }

  /**
   * Receives up to 256 messages at once. Calls that are cancelled among them are not started, so a daemon that was busy does no work for clients that
   * have given up.
   */
  receive(messages: readonly Incoming[]): void {
    if (messages.length < AT_ONCE) {
      this.#backlog = { number: this.#backlog.number + 1, messages: 0 }
      this.#flooder = null
    }
    this.#backlog.messages += messages.length
    const heard = this.#flooder ? withoutThoseOf(this.#flooder, messages) : messages
    this.#malformed += messages.length - heard.length
    this.#givenUp = givenUpIn(heard)
    for (const { frames, key } of heard) this.#receive(frames, key)
  }

  #receive(frames: Buffer[], key: string | null): void {
    const parts = splitAddress(frames)
    if (!parts || parts.body.length === 0) {
      this.#malformed++
      return
    }
    try {
      if (this.#isHeld(parts.address, () => this.#receive(frames, key))) return
      this.#dispatch(parts.address, parts.body, key)
    } catch (error) {
      this.#malformed++
      this.#refuse(parts.address, parts.body, error)
    }
  }

  #isHeld(address: Buffer[], message: () => void): boolean {
    return this.#admission?.holds(address, () => this.#sessions.loads.of(address), message) === true
  }

  #dispatch(address: Buffer[], body: Buffer[], key: string | null): void {
    const session = this.#sessions.at(address, key)
    if (!session) {
      const isHello = commandIn(body[0]) === 'HELLO'
      if (isHello ? this.#isIgnored(address) : this.#floods(address)) this.#malformed++
      else if (isHello) this.#hello(address, unpack(body), key)
      else this.#withoutSession(address, body, key)
      return
    }
    const packet = unpack(body)
    if (packet.command === 'HELLO' && this.#isIgnored(address)) this.#malformed++
    else if (packet.command === 'HELLO') this.#hello(address, packet, key)
    else if (packet.command === 'BYE') this.#sessions.end(session)
    else if (this.#isGivenUp(address, packet)) session.link.passOver(packet)
    else session.link.receive(packet)
  }

  #isGivenUp(address: Buffer[], { command, header }: Packet): boolean {
    if (this.#givenUp === null || (command !== 'CALL' && command !== 'BATCH')) return false
    return this.#givenUp.has(callKey(address, header.id))
  }

  /** A message without a session is of 1.0, or of a client of 2.0 that was away for too long. */
  #withoutSession(address: Buffer[], body: Buffer[], key: string | null): void {
    const command = commandIn(body[0])
    if (command !== undefined && command !== 'CALL') {
      this.#expired(address, body)
      return
    }
    if (command === 'CALL' && 'id' in headerOrEmpty(body[1])) {
      this.#expired(address, body)
      return
    }
    if (this.#draining.begun) {
      this.#refuse(address, body, new Moved('The daemon is shutting down'))
      return
    }
    this.#answer10(address, body, key)
  }

  #answer10(address: Buffer[], body: Buffer[], key: string | null): void {
    if (this.#admission) {
      const { code, message } = new AccessDenied(
        'This daemon requires a handshake, which ZeroJSON 1.0 does not support',
      )
      this.#tell(address, ['', ...reply10({ code, error: message })])
      return
    }
    const { maxInFlight } = this.#options
    const load = this.#sessions.loads.of(address)
    if (load.running >= maxInFlight) {
      this.#refuse(address, body, new Busy(`More than ${maxInFlight} calls are in flight`))
      return
    }
    const turn = load.sessionless.turn(sizeOf(body), this.#options.maxUnread)
    if (!turn) {
      this.#malformed++
      return
    }
    load.running++
    const id = randomUUID()
    const answering = turn
      .then(() => this.#calls10.answer(body, key, id))
      .then((frames) => {
        this.#running10.delete(answering)
        load.running--
        this.#say(address, ['', ...frames])
      })
    this.#running10.set(answering, id)
  }

  #expired(address: Buffer[], body: Buffer[]): void {
    this.#refuse(address, body, new SessionExpired('The session has expired'))
  }

  #hello(address: Buffer[], packet: Packet, key: string | null): void {
    const { header } = packet
    if (header.version !== VERSION) throw new BadRequest(`HELLO requires version ${VERSION}`)
    const known = this.#sessions.at(address, key)
    const resumed = known ?? this.#sessions.resume(header.session_id, key, address)
    const { boot, service, maxInFlight } = this.#options
    if (!resumed && this.#sessions.loads.of(address).sessions >= maxInFlight) {
      const { code, message } = new Busy(`More than ${maxInFlight} clients have the same connection`)
      this.#tell(address, pack('FAIL', { code, error: message, refused: true }))
      return
    }
    const session = resumed ?? this.#newSession(header.session_id, address, key)
    const about = { code: 0, session_id: session.id, boot, service, resumed: resumed !== undefined }
    const answer = { ...about, meta: this.#provider.meta() }
    if (!resumed && this.#admission) {
      void this.#admission.admit(session, address, packet, answer, (frames, isAccepted) => {
        if (isAccepted) this.#sessions.add(session)
        this.#tell(address, frames)
        if (!isAccepted) session.end()
      })
      return
    }
    if (!resumed) this.#sessions.add(session)
    if (!this.#tell(address, pack('OK', answer))) this.#sessions.park(session)
    if (resumed) session.link.resume()
  }

  #newSession(id: unknown, address: Buffer[], key: string | null): Session {
    return new Session(this.#sessions.idFor(id), address, key, (made) => ({
      send: (frames) => this.#send(made, frames),
      host: this.#hostFor(made),
      caller: { key, token: null, address: this.#socket.peerOf(address) },
      stub: listenerFor,
      where: scopeOf(this.#socket.places),
      reach: this.#socket.whereIs(address),
      introductions: this.#options.introductions,
      largest: this.#options.maxMessageSize,
      mostValues: this.#options.mostValues,
      mostUnread: this.#options.maxUnread,
      load: this.#sessions.loads.of(address),
    }))
  }

  #hostFor(session: Session): Host {
    const provider = this.#provider
    return {
      invoke: (invocation) => provider.invoke(invocation, session.instances),
      around: (invocation, next) => provider.around(invocation, next),
      hasHooks: () => provider.hasHooks,
      traits: (name, method) => provider.traits(name, method),
      stacks: this.#options.stacks,
      maxInFlight: this.#options.maxInFlight,
      draining: this.#draining,
    }
  }

  /** A client that cannot be reached has lost its connection. */
  #send(session: Session, frames: (Uint8Array | string)[]): boolean {
    if (!session.address) return false
    const sent = this.#socket.send(addressed(session.address, frames))
    if (!sent) this.#sessions.park(session)
    return sent
  }

  #refuse(address: Buffer[], body: Buffer[], error: unknown): void {
    const { id } = headerOrEmpty(body[1])
    const known = error instanceof RemoteError ? error : new BadRequest('The message is malformed')
    const header = { ...(typeof id === 'number' && { id }), code: known.code, error: known.message }
    this.#tell(address, pack('FAIL', header))
  }

  /** Sends what belongs to no session and answers no call that was made; not to who leaves too much unread. */
  #tell(address: Buffer[], frames: Frame[]): boolean {
    const { sessionless } = this.#sessions.loads.of(address)
    return !sessionless.isOver(this.#options.maxUnread) && this.#say(address, frames)
  }

  #say(address: Buffer[], frames: Frame[]): boolean {
    const { sessionless } = this.#sessions.loads.of(address)
    const { wantsMarker } = sessionless
    const marker = wantsMarker ? this.#socket.sendMarked(address, frames) : null
    const sent = wantsMarker ? marker !== null : this.#socket.send(addressed(address, frames))
    if (sent) sessionless.sent(frames, marker)
    return sent
  }

  /**
   * Whether who sends outside of sessions is not answered any more: it leaves too much unread, or sends faster than is read here. libzmq
   * takes in whatever comes, so what is too much has to be thrown away quickly.
   */
  #isIgnored(address: Buffer[]): boolean {
    return (
      this.#floods(address) || this.#sessions.loads.of(address).sessionless.isOver(this.#options.maxUnread)
    )
  }

  #floods(address: Buffer[]): boolean {
    const load = this.#sessions.loads.of(address)
    const { number, messages } = this.#backlog
    if (!load.floods(number, Math.max(MOST_BEHIND, messages / LARGE_PART))) return false
    if (load.sessions === 0) this.#flooder = address[0] ?? null
    return true
  }

  /** Finds out who has gone. */
  sweep(): void {
    this.#sessions.sweep()
    this.#sessions10.sweep()
  }

  get #activities(): Activity[] {
    const others = [...this.#running10].map(([over, correlationId]) => ({ correlationId, over }))
    return [...this.#sessions]
      .flatMap(({ link, address }) => link.activities(address !== null))
      .concat(others)
  }

  /** Resolves when the calls that run are finished and their streams read, or the time of `grace` is over. */
  async finish(grace: number): Promise<void> {
    let timer: NodeJS.Timeout | undefined
    const late = new Promise<void>((resolve) => {
      timer = after(grace, resolve)
    })
    const running = Promise.all([
      // Nobody reads the streams of who is away
      ...[...this.#sessions].map((each) => each.link.running.settled(() => each.address !== null)),
      ...this.#running10.keys(),
    ])
    // Nor does anybody take in what is for them
    const reached = (): Promise<void>[] =>
      [...this.#sessions].flatMap(({ link, address }) => (address ? [link.sent()] : []))
    const sent = running.then(() => Promise.all(reached()))
    const isLate = await Promise.race([sent.then(() => false), late.then(() => true)])
    clearTimeout(timer)
    // Calls that waited for the others learn that the time is over, and can answer
    if (isLate) await Promise.race([this.closers.late(), setTimeout(LAST_ANSWERS)])
    // What a call has answered is sent in the turn after it
    await new Promise((resolve) => setImmediate(resolve))
  }

  /** Refuses new calls from now on, and tells those that would run for ever. */
  refuseCalls(): void {
    this.#draining.begin()
  }

  /** Ends all sessions; clients are told. */
  end(): void {
    for (const session of [...this.#sessions]) {
      this.#send(session, pack('BYE', { latest: session.link.running.latest }))
      this.#sessions.end(session)
    }
    this.#sessions10.clear()
    this.#sessions.loads.end()
  }
}

function headerOrEmpty(json: Buffer | undefined): Header {
  try {
    return parseHeader(json)
  } catch {
    return {}
  }
}

const withoutThoseOf = (sender: Buffer, messages: readonly Incoming[]): Incoming[] =>
  messages.filter(({ frames: [id] }) => !id?.equals(sender))

const callKey = (address: readonly Buffer[], id: unknown): string => `${id} ${addressKey(address)}`

function hasCancel(frames: readonly Buffer[]): boolean {
  for (const each of frames) if (each.length === 6 && commandIn(each) === 'CANCEL') return true
  return false
}

/** The calls that are cancelled among these messages, which is seldom; null for none. */
function givenUpIn(messages: readonly Incoming[]): ReadonlySet<string> | null {
  let found: Set<string> | null = null
  for (const { frames } of messages) {
    if (!hasCancel(frames)) continue
    const parts = splitAddress(frames)
    const { id } = headerOrEmpty(parts?.body[1])
    if (!parts || typeof id !== 'number') continue
    found ??= new Set()
    found.add(callKey(parts.address, id))
  }
  return found
}
