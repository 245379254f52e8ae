import { POLLIN, POLLOUT } from '../../raw/generated/constants.ts'
import { isPatched } from '../../raw/io/libzmq-build.ts'
import { eventsOf, processCommands, releaseEndedPipes } from '../../raw/io/socket-state.ts'
import type { Pointer } from '../../raw/types.ts'
import { SocketType } from '../socket-types.ts'
import type { ReadAhead } from './read-ahead.ts'

// If a constant had the name of a class, the bundler would rename that class, as in `Router2`
const { Subscriber: SUB, XSubscriber: XSUB, Router: ROUTER, Reply: REP, Stream: STREAM } = SocketType
const { Dish: DISH, Server: SERVER, Peer: PEER, Pair: PAIR, Channel: CHANNEL } = SocketType

/** The socket types for which reading `ZMQ_EVENTS` makes libzmq prefetch the next message's first frame. */
const PEEKING_TYPES: readonly number[] = [SUB, XSUB, ROUTER, REP, STREAM, DISH]

/** The socket types that send each message to one particular peer, and wait if that peer's queue is full. */
const PEER_BOUND_TYPES: readonly number[] = [ROUTER, STREAM, SERVER, PEER, PAIR, CHANNEL]

/** The members of a receiver that {@link EventReader} uses. */
export interface MessageStore {
  readonly hasMessage: boolean
  readonly readAhead: ReadAhead
  /** Reads one whole message from libzmq and stores it. It does not throw. */
  storeNext(): void
}

/**
 * Reads a socket's `ZMQ_EVENTS` and processes its commands, without corrupting a multipart message.
 *
 * For {@link PEEKING_TYPES}, reading the events makes libzmq prefetch the first frame of a message. If a
 * connection is then removed, an unpatched libzmq joins that frame to another message, or aborts. So this
 * class reads and stores the whole message before a connection can be removed. It does so as late as
 * possible, because a stored message can no longer be received through the handle, or with its metadata.
 */
export class EventReader {
  readonly #pointer: Pointer
  readonly #type: number
  readonly #peeks: boolean
  /**
   * Holds the messages that were read ahead. It is null until the socket's receiver registers itself here.
   */
  store: MessageStore | null = null
  /** Whether libzmq has prefetched the first frame of a message. Code that receives must reset this flag. */
  hasPeeked = false
  /**
   * Whether libzmq may corrupt a partly read message when it processes the socket's commands. Set by
   * `expectRemovedConnections`.
   */
  mayBreakMessages = false
  /**
   * Whether the socket may have been bound. A bound socket must free the routing ids of disconnected
   * peers, so that a restarted peer can reuse its id.
   */
  mayListen = false
  /** Whether a new connection takes over the routing id of an old one. */
  hasHandover = false

  constructor(pointer: Pointer, type: number) {
    this.#pointer = pointer
    this.#type = type
    this.#peeks = PEEKING_TYPES.includes(type)
  }

  /** Whether a REP socket has read a request from libzmq that the program has not received yet. */
  get holdsRequest(): boolean {
    return this.#type === REP && this.store?.hasMessage === true
  }

  /**
   * Returns the socket's events as a bit mask of `POLLIN` and `POLLOUT`. `POLLIN` is also set if a message
   * that was read ahead is still stored.
   */
  read(): number {
    if (!this.store?.hasMessage) return this.#readFromLibzmq()
    if (!this.#peeks || !this.mayBreakMessages) return this.#readFromLibzmq() | POLLIN
    // Do not read ZMQ_EVENTS, which would prefetch another message. Instead, report POLLOUT based on the
    // socket type alone. The result may be wrong, as for a full Router with `mandatory`, but the next send
    // then detects the full queue
    processCommands(this.#pointer)
    return this.#type === SUB || this.#type === DISH || this.#type === REP ? POLLIN : POLLIN | POLLOUT
  }

  #readFromLibzmq(): number {
    const events = eventsOf(this.#pointer)
    if (!this.#peeks || !(events & POLLIN)) return events
    this.hasPeeked = true
    if (this.mayBreakMessages && this.store?.readAhead.mayStore) this.finishMessage()
    return events
  }

  /**
   * Processes libzmq's internal commands for a socket on which no call is waiting. Returns false if the
   * context was terminated.
   *
   * libzmq releases disconnected peers only during a receive or a read of `ZMQ_EVENTS`, so this method
   * normally reads that option. For {@link PEEKING_TYPES}, the read is skipped because it would prefetch
   * a frame. The exception is a listening Router or Reply without `handover`, which needs the read to
   * free the routing ids of disconnected peers.
   */
  processWhileIdle(): boolean {
    if (!this.#peeks) return releaseEndedPipes(this.#pointer)
    const mustFreeIds = (this.#type === ROUTER || this.#type === REP) && this.mayListen && !this.hasHandover
    if (mustFreeIds && (!this.mayBreakMessages || this.store?.readAhead.mayStore)) this.read()
    return processCommands(this.#pointer)
  }

  /** Whether a send waits for one particular peer, and so must be retried when that peer disconnects. */
  get sendsToOnePeer(): boolean {
    return PEER_BOUND_TYPES.includes(this.#type)
  }

  /**
   * Whether a waiting send must poll to detect an error. This is true for a Router, because libzmq signals no
   * event when a peer with a full queue disconnects.
   */
  get hidesSendErrors(): boolean {
    return this.#type === ROUTER
  }

  /** If libzmq has prefetched the first frame of a message, reads and stores that whole message. */
  finishMessage(): void {
    if (this.hasPeeked) this.store?.storeNext()
  }

  /**
   * Turns on the protection of partly read messages, which an unpatched libzmq can break when it removes
   * their connection. Call it before `disconnect`, and when an option such as `immediate` is set.
   */
  expectRemovedConnections(): void {
    if (isPatched()) return
    this.finishMessage()
    this.mayBreakMessages = true
  }
}
