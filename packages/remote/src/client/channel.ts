import { randomUUID } from 'node:crypto'
import { detached } from '../common/async-scope.ts'
import { AccessDenied, ConnectionLost, type RemoteError, ServiceNotAvailable } from '../common/errors.ts'
import { after } from '../common/timer.ts'
import { Draining } from '../interface/draining.ts'
import { type ClientHandshake, checkWelcome, helloOf, refusalIn } from '../protocol/handshake.ts'
import {
  type Frame,
  type Header,
  type Packet,
  pack,
  splitAddress,
  unpack,
  VERSION,
} from '../protocol/messages.ts'
import { Load } from '../session/connection-load.ts'
import type { Host } from '../session/incoming-call.ts'
import { Link, type LinkOptions } from '../session/link.ts'
import {
  type ClientSocket,
  type ClientSocketEvents,
  type ClientSocketOptions,
  FULL,
} from '../transport/client-socket.ts'
import { scopeOf } from '../transport/network-scope.ts'
import { createClientSocket } from '../transport/sockets.ts'
import type { Introductions } from './introductions.ts'
import { stubFor } from './stubs.ts'

/** How connections are made; times are in milliseconds. */
export interface ChannelOptions extends ClientSocketOptions {
  connectTimeout: number
  /** How long calls that may not be done twice wait for a lost connection to come back. */
  patience: number
  /** How long a session waits for it. */
  linger: number
  token?: LinkOptions['token']
  introductions: Introductions
  handshake: ClientHandshake | undefined
  /** Is told before there is a connection that must be closed; throws when there may be none. */
  opening: (channel: Channel) => void
  /** Is told when the connection broke, and when the daemon has ended. */
  lost?: (() => void) | undefined
}

/** What a daemon has told about an interface. */
export interface Meta {
  idempotent: ReadonlySet<string>
  session: boolean
}

/** A client answers nothing but what it has sent by reference. */
const HOST: Omit<Host, 'stacks'> = {
  invoke: () => {
    throw new AccessDenied('A client provides no interfaces')
  },
  around: (_, next) => next(),
  hasHooks: () => false,
  traits: () => ({ oneway: false, idempotent: false }),
  maxInFlight: 16_384,
  draining: new Draining(),
}
/** Between attempts at a daemon that does not welcome us. */
const PAUSE = 100
/** So long a call waits for a new connection that others can answer. */
const SOON = 1000

/** Milliseconds after which a process that could open no more sockets may have closed some. */
const FULL_FOR = 1000
let fullUntil = 0

/** Node keeps random bits for many of them ready; to ask for bytes takes 70 µs. */
const newSessionId = (): string => randomUUID().replaceAll('-', '')

/** The one connection to a daemon that all proxies share. It is made by the first call, and again when it breaks. */
export class Channel {
  readonly #options: ChannelOptions
  #link: Link
  #connection: ClientSocket | null = null
  /** Made here, so that a session can be resumed even when the daemon's welcome was lost. */
  #sessionId = newSessionId()
  #boot: string | null = null
  /** Whether the daemon may know the session. */
  #introduced = false
  #meta = new Map<string, Meta>()
  /** Whether anything was sent in the session. */
  #begun = false
  /** Tells sessions of the connection from each other. */
  session = 0
  /** Whether this connection is the session's first. */
  #isFirst = true
  #usable = false
  #welcome = false
  #closed = false
  #connecting: NodeJS.Timeout | undefined
  #hurrying: NodeJS.Timeout | undefined
  /** Those that have not come. */
  readonly #timers = new Set<NodeJS.Timeout>()
  #failing = false
  /** Who was there, as nameservers have said. */
  readonly #told = new Set<string>()

  constructor(options: ChannelOptions) {
    this.#options = options
    this.#link = this.#newLink()
  }

  #newLink(): Link {
    const caller = { key: this.#options.key ?? null, token: null, address: null }
    const send = (frames: Frame[]): boolean => this.#usable && this.#connection?.send(frames) === true
    const { token, introductions, endpoint } = this.#options
    const where = scopeOf([endpoint])
    return new Link({
      send,
      // As a daemon does: paths and code are nobody's business elsewhere
      host: { ...HOST, stacks: where !== 'anywhere' },
      caller,
      stub: stubFor,
      token,
      where,
      reach: where,
      introductions,
      largest: -1,
      mostValues: -1,
      mostUnread: -1,
      load: new Load(),
    })
  }

  get endpoint(): string {
    return this.#options.endpoint
  }

  /** Whether connecting has failed, or would for want of descriptors, so that others are better. */
  get failing(): boolean {
    return this.#failing || (this.#connection === null && performance.now() < fullUntil)
  }

  /** Whether the daemon has answered. */
  get connected(): boolean {
    return this.#usable && this.#welcome
  }

  /** Whether nothing is lost when nobody has it: it has no connection, and no session that could go on. */
  get isIdle(): boolean {
    return this.#connection === null && this.#boot === null && this.#link.pending === 0
  }

  /** A nameserver says who is there: somebody new is worth a try. */
  told(boot: string): void {
    if (this.#told.has(boot)) return
    this.#told.add(boot)
    this.#failing = false
  }

  /** How many calls are in flight. */
  get pending(): number {
    return this.#link.pending
  }

  /** The link, with a connection under way. */
  get link(): Link {
    if (this.#usable || this.#closed) return this.#link
    if (this.#connection) this.#awaitConnection()
    else detached(() => this.#open())
    return this.#link
  }

  /** What is known of an interface, once the daemon has answered. */
  meta(name: string): Meta | undefined {
    return this.#meta.get(name)
  }

  #open(): void {
    this.#options.opening(this)
    const ours = (action: (connection: ClientSocket) => void) => (connection: ClientSocket) => {
      if (connection === this.#connection) action(connection)
    }
    this.#connection = this.#newConnection({
      ready: ours((connection) => this.#hello(connection)),
      received: (connection, frames) => connection === this.#connection && this.#receive(frames),
      lost: ours(() => this.#lost()),
      failed: ours(() => this.#hurry()),
      refused: (connection, error) => {
        if (connection !== this.#connection) return
        this.#failing = true
        this.#forget(error)
      },
    })
    this.#welcome = false
    this.#awaitConnection()
    this.#hurrying = this.#after(SOON, () => this.#hurry())
    try {
      this.#connection.begin()
    } catch (error) {
      this.#stopWaiting()
      this.#disconnect()
      throw this.#notOpened(error)
    }
  }

  #newConnection(events: ClientSocketEvents): ClientSocket {
    try {
      return createClientSocket(this.#options, events)
    } catch (error) {
      throw this.#notOpened(error)
    }
  }

  /** When the process can open nothing else, daemons with which there are connections serve for a while. */
  #notOpened(cause: unknown): unknown {
    const { code } = (cause ?? {}) as { code?: unknown }
    if (!FULL.has(code)) return cause
    fullUntil = performance.now() + FULL_FOR
    const text = `Cannot connect to ${this.endpoint}: this process has reached its limit of open files or sockets (${code})`
    return new ServiceNotAvailable(text, { cause })
  }

  /** Introduces ourselves. Who was here before first learns whether it is still known. */
  #hello(connection: ClientSocket): void {
    this.#isFirst = !this.#introduced
    this.#introduced = true
    const { handshake, endpoint, key } = this.#options
    const header = { version: VERSION, session_id: this.#sessionId }
    try {
      connection.send(handshake ? helloOf(header, handshake, { endpoint, key }) : pack('HELLO', header))
    } catch (error) {
      this.#refuse(error as RemoteError)
      return
    }
    // With a handshake nothing is sent before it has succeeded
    if (!this.#isFirst || handshake) return
    this.#stopWaiting()
    this.#usable = true
    this.#begin()
  }

  /** Sends the first calls of the session. */
  #begin(): void {
    this.#begun = true
    this.#link.flush()
  }

  #after(time: number, action: () => void): NodeJS.Timeout {
    const timer = after(time, () => {
      this.#timers.delete(timer)
      action()
    })
    this.#timers.add(timer)
    return timer
  }

  #stop(timer: NodeJS.Timeout | undefined): void {
    if (timer === undefined) return
    clearTimeout(timer)
    this.#timers.delete(timer)
  }

  /** Whoever calls while there is no connection waits so long for one, also when it was lost long ago. */
  #awaitConnection(): void {
    this.#connecting ??= this.#after(this.#options.connectTimeout, () => {
      this.#connecting = undefined
      this.#unreachable()
    })
  }

  #stopWaiting(): void {
    this.#stop(this.#connecting)
    this.#connecting = undefined
  }

  #clearTimers(): void {
    this.#stopWaiting()
    for (const each of this.#timers) clearTimeout(each)
    this.#timers.clear()
  }

  /** There is no connection yet: what others can answer does not wait for it. */
  #hurry(): void {
    if (this.#usable) return
    this.#failing = true
    this.#link.calls.giveUpHurried(new ServiceNotAvailable(`No service responds at ${this.endpoint}`))
  }

  #unreachable(): void {
    this.#failing = true
    const hint = this.#connection?.turnedAway
      ? ', although the connection was accepted. Check the public key after "#" in its address'
      : ''
    this.#link.calls.giveUpUnsent(new ServiceNotAvailable(`No service responds at ${this.endpoint}${hint}`))
    if (this.#boot === null && this.#link.pending === 0) this.#disconnect()
  }

  /** The connection broke: it is made again, with the same session. */
  #lost(): void {
    if (this.#closed) return
    const wasWelcome = this.#welcome
    this.#disconnect()
    this.#clearTimers()
    this.#failing = true
    const { patience, linger } = this.#options
    this.#after(patience, () => this.#link.calls.giveUp())
    this.#after(linger, () => this.#forget())
    if (wasWelcome) this.#reopen()
    else this.#after(PAUSE, () => this.#reopen())
    if (wasWelcome) this.#options.lost?.()
  }

  /** Nobody is there who could be told when there are no more sockets. */
  #reopen(): void {
    try {
      if (!this.#connection) this.#open()
    } catch {
      this.#forget()
    }
  }

  #disconnect(): void {
    this.#usable = false
    this.#welcome = false
    this.#stop(this.#hurrying)
    this.#connection?.close()
    this.#connection = null
    this.#link.lost()
  }

  /** The session has been away for too long, or there is none. */
  #forget(unsent?: RemoteError, sent?: RemoteError): void {
    this.#disconnect()
    this.#clearTimers()
    this.#sessionId = newSessionId()
    this.#boot = null
    this.#introduced = false
    if (this.#begun) this.session++
    this.#begun = false
    const old = this.#link
    this.#link = this.#newLink()
    old.end(unsent ?? new ServiceNotAvailable(`No service responds at ${this.endpoint}`), sent)
  }

  /** What a daemon sends that no honest one would is passed over. */
  #receive(frames: Buffer[]): void {
    try {
      const packet = unpack(splitAddress(frames)?.body ?? [])
      const { command, header } = packet
      if (command === 'BYE') {
        this.#farewell(header)
        return
      }
      if (!this.#welcome && command === 'OK' && header.id === undefined) {
        this.#answered(packet)
        return
      }
      if (command === 'FAIL' && header.refused === true) {
        this.#refuse(refusalIn(packet))
        return
      }
      if (command === 'HELLO') {
        this.#learn(header.meta)
        return
      }
      if (command === 'FAIL' && header.code === 6) {
        this.#unknown(header)
        return
      }
      this.#link.receive(packet)
    } catch {
      // Nothing can be answered to an answer
    }
  }

  /** HELLO was answered. */
  #answered(packet: Packet): void {
    const { handshake, endpoint, key } = this.#options
    const { resumed, boot } = packet.header
    const isKnown = resumed === true && boot === this.#boot
    if (handshake && resumed === true && !isKnown) {
      // The answer to our handshake was lost, or there was none: only a new session has one
      this.#sessionId = newSessionId()
      this.#lost()
      return
    }
    try {
      if (handshake && !isKnown) checkWelcome(packet, handshake, { endpoint, key })
    } catch (error) {
      this.#refuse(error as RemoteError)
      return
    }
    this.#established(packet.header)
  }

  /** One end wants nothing to do with the other. */
  #refuse(error: RemoteError): void {
    this.#failing = true
    this.#forget(error, error)
  }

  #established(header: Header): void {
    const { session_id: id, boot, resumed, meta } = header
    if (typeof id !== 'string' || typeof boot !== 'string') {
      this.#notSpoken(header)
      return
    }
    const old = this.#boot
    this.#sessionId = id
    this.#boot = boot
    this.#welcome = true
    this.#failing = false
    this.#clearTimers()
    this.#meta.clear()
    this.#learn(meta)
    if (this.#usable) return
    this.#usable = true
    if (!this.#begun) this.#begin()
    else if (resumed === true && (old === null || old === boot)) this.#link.resume()
    else {
      this.session++
      this.#link.restart()
    }
  }

  /** The daemon tells what is special, also when that changes. */
  #learn(meta: unknown): void {
    for (const [name, each] of readMeta(meta)) this.#meta.set(name, each)
  }

  /** The peer does not speak ZeroJSON 2.0. */
  #notSpoken({ error }: Header): void {
    const text = `${this.endpoint} does not speak ZeroJSON ${VERSION}: ${error ?? 'no session'}`
    const failure: RemoteError = new ServiceNotAvailable(text)
    this.#disconnect()
    this.#link.calls.end(() => failure)
  }

  /** The daemon has ended in good order. */
  #farewell({ latest }: Header): void {
    this.#link.lost()
    if (typeof latest === 'number') this.#link.calls.notDoneAfter(latest)
    this.#link.calls.giveUp()
    for (const each of [...this.#link.table.inflows.values()])
      each.fail(new ConnectionLost('The service has shut down'))
    if (this.#link.pending > 0) {
      this.#lost()
      return
    }
    this.#failing = true
    this.#forget()
    this.#options.lost?.()
  }

  /** The daemon does not know us, so it has done nothing: we introduce ourselves again. */
  #unknown({ id }: Header): void {
    this.#link.calls.notDone(id)
    this.#lost()
  }

  /** Ends the connection; calls in flight are lost. Again, it does nothing. */
  close(): void {
    if (this.#closed) return
    this.#closed = true
    this.#clearTimers()
    this.#link.end()
    if (this.#usable) this.#connection?.endWith(pack('BYE', {}))
    this.#disconnect()
  }
}

function* readMeta(meta: unknown): Generator<[name: string, meta: Meta]> {
  if (typeof meta !== 'object' || meta === null) return
  for (const [name, value] of Object.entries(meta as Record<string, Record<string, unknown> | null>)) {
    const list = value?.idempotent
    yield [name, { idempotent: new Set(Array.isArray(list) ? list : []), session: value?.session === true }]
  }
}
