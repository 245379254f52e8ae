import type { Activity } from '../common/closers.ts'
import { Busy, ConnectionLost, type RemoteError } from '../common/errors.ts'
import { type CallContext, type Caller, currentOrNone } from '../interface/call-context.ts'
import { newStore, release, type Store } from '../interface/session-store.ts'
import { warnOfLostCast } from '../protocol/delivery-warning.ts'
import { Encoder } from '../protocol/encoder.ts'
import { ofOwnCall } from '../protocol/error-codec.ts'
import { packFailure } from '../protocol/error-message.ts'
import {
  type Command,
  type Delay,
  type Frame,
  type Header,
  type Packet,
  pack,
  type Send,
  sizeOf,
} from '../protocol/messages.ts'
import { FragmentReceiver } from '../transport/fragment-receiver.ts'
import { FragmentSender } from '../transport/fragment-sender.ts'
import type { NetworkScope } from '../transport/network-scope.ts'
import { CallWriter, markAgain } from './call-writer.ts'
import type { Load } from './connection-load.ts'
import { Dispatcher } from './dispatcher.ts'
import type { Host } from './incoming-call.ts'
import type { Batch, Call, Made, Target } from './outgoing-call.ts'
import { type CallLimits, connectionClosed, PendingCalls } from './pending-calls.ts'
import { introductionOf } from './references/forwarding.ts'
import { type ReferencePort, ReferenceTable } from './references/reference-table.ts'
import { Releases } from './references/releases.ts'
import { RunningCalls } from './running-calls.ts'
import { SendWindow } from './send-window.ts'
import { settle } from './settle.ts'

/** Makes proxies of services that the peer has introduced. */
export interface ProxyFactory {
  /** The proxy for an introduction by a peer in that scope. */
  proxyFor(introduction: Readonly<Record<string, unknown>>, where: NetworkScope): object
}

/** What one end of a connection is made of. */
export interface LinkOptions {
  send: Send
  host: Host
  caller: Caller
  /** The address that a client has connected to. */
  endpoint?: string | undefined
  /** A function or object for a reference. */
  stub: (link: Link, id: number, kind: 'function' | 'object') => object
  /** Who we are, for calls that do not say so themselves. */
  token?: ((target: Target) => string | undefined) | undefined
  /** Where the peer may be. */
  where: NetworkScope
  /** Where the peer certainly is. It cannot make this end connect to anything that is unknown there. */
  reach: NetworkScope
  /** For the proxies that the peer passes. */
  introductions: ProxyFactory
  /** So many bytes an attachment may have; -1 is no limit. */
  largest: number
  /** So many bytes of JSON the values of a message may have; -1 is no limit. */
  mostValues: number
  /** The maximum number of bytes that the peer may leave unread before its calls wait; -1 means no limit. */
  mostUnread: number
  /** What the connection has us do. */
  load: Load
}

/** For who has called us this says nothing of their call. */
const unread = (): RemoteError => ofOwnCall(new Busy('Too much data is waiting for the peer to read it'))

/** Milliseconds after a response until the peer is told that it has arrived, because there may be no further call. */
const QUIET = 500

/**
 * One end of a connection over which both ends call each other. It outlives the connection: when that comes back,
 * {@link resume} has everything go on.
 */
export class Link implements ReferencePort {
  readonly table: ReferenceTable
  readonly store: Store = newStore()
  readonly running: RunningCalls
  /** Calls that wait for answers. */
  readonly calls: PendingCalls
  /** Attachments of a message that is to come. */
  readonly parts: FragmentReceiver
  readonly #options: LinkOptions
  readonly #send: Send
  readonly #dispatcher: Dispatcher
  readonly #outgoing: FragmentSender
  readonly #window: SendWindow
  readonly #writer: CallWriter
  readonly #releases: Releases
  /** The number of our last DROP. */
  #lastDrop = 0
  /** Runs when answers have come since the other side was told: one for all of them. */
  #telling: NodeJS.Timeout | undefined
  /** The id of the first call after the last one-way call; 0 once a response has shown that the peer has read that. */
  #lastCast = 0
  /** Whether the connection was lost, and has not been restored. */
  #isLost = false
  #ended = false

  constructor(options: LinkOptions) {
    const { host, caller, token } = options
    this.#outgoing = new FragmentSender(
      options.send,
      (id) => this.calls.notDone(id),
      (id) => this.calls.progressed(id),
    )
    this.#window = new SendWindow(options.mostUnread, () => this.allRead())
    const send: Send = (frames) => {
      const sent = this.#outgoing.send(frames)
      if (sent) this.#window.add(frames)
      return sent
    }
    this.#options = options
    this.#send = send
    this.parts = new FragmentReceiver(options.largest, options.mostValues)
    this.table = new ReferenceTable(this)
    this.calls = new PendingCalls(send, (id) => this.emit('CANCEL', { id }))
    this.#writer = new CallWriter({ table: this.table, calls: this.calls, store: this.store, token })
    this.#releases = new Releases(
      send,
      () => this.calls.nextId,
      () => this.allRead(),
    )
    this.running = new RunningCalls({
      host,
      send,
      table: this.table,
      caller,
      store: this.store,
      window: this.#window,
      load: options.load,
      scopeOf: ({ object, within }) => this.calls.scopeOf(within, object) ?? this.table.scopeOf(object),
    })
    this.#dispatcher = new Dispatcher({
      calls: this.calls,
      running: this.running,
      table: this.table,
      incoming: this.parts,
      outgoing: this.#outgoing,
      window: this.#window,
      sendFirst: options.send,
      emit: (command, header) => this.emit(command, header),
      answered: (packet) => this.#answered(packet),
    })
  }

  /** The peer's address, if it is known. */
  get address(): string | undefined {
    return this.#options.endpoint ?? this.#options.caller.address ?? undefined
  }

  /** How many calls wait for answers. */
  get pending(): number {
    return this.calls.size
  }

  /** Whether one-way calls may not have arrived yet. */
  get hasUnconfirmedCasts(): boolean {
    return this.#lastCast > 0
  }

  /** The peer's HELLO, or its reply to ours, has arrived. */
  greeted({ smallParts, pythonTypes }: Header): void {
    this.table.pythonTypes.peer = pythonTypes === true
    this.#outgoing.line.takesSmallParts = smallParts === true
  }

  get ended(): boolean {
    return this.#ended
  }

  /** Calls what the other end has; with `batch`, many times in one message. */
  call(call: Call, batch?: Batch): Made {
    const id = this.calls.nextId
    try {
      return this.start(call, batch)
    } catch (error) {
      return { id, result: call.recover?.(error) ?? Promise.reject(error as Error) }
    }
  }

  /** {@link call}, but it throws at once for arguments that cannot be sent. */
  start(call: Call, batch?: Batch): Made {
    const id = this.calls.newId()
    return { id, result: this.#startInTurn(id, this.#write(id, call, batch), call) }
  }

  #write(id: number, call: Call, batch: Batch | undefined): Frame[] {
    this.#checkOpen()
    this.table.collect()
    try {
      return batch ? this.#writer.batch(call, id, batch) : this.#writer.call(call, id)
    } finally {
      call.references = this.table.takeCollected()
    }
  }

  /** What is sent after the end would wait for ever. */
  #checkOpen(): void {
    if (this.#ended) throw connectionClosed()
  }

  /** What the other end has given us to call is called when it has read enough. */
  #startInTurn(id: number, frames: Frame[], call: Call): Promise<unknown> {
    if (!this.#window.isAwaited) return this.calls.start(id, frames, call)
    const result = this.calls.start(id, frames, { ...call, isHeld: true })
    if (!this.#window.wait(() => this.calls.sendHeld(id), sizeOf(frames))) this.calls.refuse(id, unread())
    return result
  }

  #tellSoon(): NodeJS.Timeout {
    return setTimeout(() => {
      this.#telling = undefined
      this.emit('PING', this.calls.settled)
    }, QUIET).unref()
  }

  /** Asks whether the other end is there; resolves with the milliseconds that it took. */
  async ping(timeout: number, { hurried }: Pick<CallLimits, 'hurried'> = {}): Promise<number> {
    this.#checkOpen()
    const start = performance.now()
    const id = this.calls.newId()
    await this.calls.start(id, pack('PING', { id }), { timeout, idempotent: true, hurried })
    return performance.now() - start
  }

  /** Resolves when the other end has read what was sent until now. */
  allRead(): Promise<unknown> {
    const id = this.calls.newId()
    // When the connection is lost for too long nobody need know any more
    const limits = { timeout: Number.POSITIVE_INFINITY, idempotent: false }
    const answer = this.calls.start(id, pack('PING', { id, last: true }), limits)
    return answer.then(() => this.#releases.answered(id))
  }

  /** Makes a one-way call; false if there is no connection. */
  cast(call: Call): boolean {
    // Encoding would export the callbacks among the arguments, and take their streams
    if (this.#isLost) return false
    const frames = this.#writer.call(call, undefined)
    this.#lastCast = this.calls.nextId
    if (!this.#window.isAwaited) return this.#send(frames)
    if (!this.#window.wait(() => this.#send(frames), sizeOf(frames)))
      warnOfLostCast(this.#options.host.draining, unread())
    return true
  }

  /** A message has arrived. Throws what is to be told to the sender. */
  receive(message: Packet, delay?: Delay): void {
    this.#dispatcher.receive(message, delay)
  }

  /** A call has come that was given up meanwhile. */
  passOver({ header }: Packet): void {
    if (header.parts !== undefined) this.parts.clear()
    this.running.decline(header)
  }

  #answered(packet: Packet): void {
    const pending = this.calls.take(packet.header.id)
    if (!pending) return
    this.#telling ??= this.#tellSoon()
    if (pending.id >= this.#lastCast && this.#outgoing.isIdle) this.#lastCast = 0
    settle(pending, packet, this.table)
  }

  /** {@link StreamPort} */
  emit(command: Command, header: Header): void {
    const frames = pack(command, header)
    if (command === 'CANCEL' || command === 'DROP') this.#releases.say(frames)
    else this.#send(frames)
  }

  sendOn(frames: Frame[]): void {
    this.#send(frames)
  }

  encoder(): Encoder {
    return new Encoder(this.table)
  }

  packFailure(header: Header, error: unknown): Frame[] {
    return packFailure('END', header, error, { stacks: this.#options.host.stacks, references: this.table })
  }

  drop(id: number, count: number): void {
    if (!this.#ended) this.emit('DROP', { refs: [[id, count]], seq: ++this.#lastDrop })
  }

  stub(id: number, kind: 'function' | 'object'): object {
    return this.#options.stub(this, id, kind)
  }

  introduce(proxy: object): object | null {
    return introductionOf(proxy, this.#options.where)
  }

  introduced(introduction: Readonly<Record<string, unknown>>): object {
    return this.#options.introductions.proxyFor(introduction, this.#options.reach)
  }

  streamContext(): CallContext {
    return currentOrNone()?.derived() ?? this.running.contextOf()
  }

  /** What runs here for the other end: calls, and streams unless nobody reads them. */
  activities(isRead: boolean): Activity[] {
    const streams = isRead ? [...this.table.outflows.values()].map((each) => each.activity) : []
    return [...this.running.activities, ...streams]
  }

  /** Resolves when all messages are on their way. */
  sent(): Promise<void> {
    return this.#outgoing.idle()
  }

  /** There is no connection: what waits behind a large message was not sent. */
  lost(): void {
    this.#isLost = true
    this.#outgoing.reset()
    this.#window.clear()
    this.table.stopWaiting()
  }

  /** Sends what waits for a connection. */
  flush(): void {
    this.#isLost = false
    this.#outgoing.reset()
    this.calls.resend(markAgain)
  }

  /** There is a connection again, with the same other end. */
  resume(): void {
    this.flush()
    this.#telling ??= this.#tellSoon()
    this.#releases.repeat()
    for (const each of this.table.inflows.values()) each.resume()
  }

  /** There is a connection, but the other end has forgotten everything. */
  restart(): void {
    this.calls.restart()
    this.table.clear()
    this.#releases.clear()
    this.#lastDrop = 0
    this.#dispatcher.lastDrop = 0
    this.flush()
  }

  /** There will be no connection any more; `unsent` is for calls that were never sent. */
  end(unsent?: RemoteError, sent?: RemoteError): void {
    if (this.#ended) return
    this.#ended = true
    clearTimeout(this.#telling)
    this.#outgoing.reset()
    this.calls.end((wasSent) =>
      wasSent
        ? (sent ?? new ConnectionLost('The connection was lost while the call was in flight'))
        : (unsent ?? connectionClosed()),
    )
    this.running.end()
    this.table.end()
    this.#releases.clear()
    if (this.store.resources.size === 0) return
    const resources = [...this.store.resources]
    this.store.resources.clear()
    void release(resources)
  }
}
