import { BadRequest, RemoteError } from '../common/errors.ts'
import { findId } from '../protocol/json-scan.ts'
import { type Frame, type Header, pack, prependAddress } from '../protocol/messages.ts'
import type { ConnectionLoads } from '../session/connection-load.ts'
import { type IncomingMessage, MESSAGES_PER_READ, type ServerSocket } from '../transport/server-socket.ts'

/**
 * The maximum number of messages that a connection may send outside a session in one burst. A burst lasts
 * until the daemon has read everything that has arrived. No well-behaved client has this many calls in
 * flight.
 */
const MAX_BURST_MESSAGES = 20_000
/**
 * A connection counts as flooding only if it exceeds {@link MAX_BURST_MESSAGES}, and has also sent more than
 * an eighth of all messages in the burst.
 */
const FLOOD_SHARE_DIVISOR = 8

/**
 * Limits the traffic with peers that have no session. Flow control is impossible without a session, because
 * the peer cannot be asked how much it has read. So the daemon ignores a peer that sends too much or reads
 * too little.
 */
export class SessionlessTraffic {
  readonly #socket: ServerSocket
  readonly #loads: ConnectionLoads
  readonly #maxUnread: number
  /** The current burst. It ends when all messages that have arrived have been read. */
  #burst = { number: 0, messages: 0 }
  /**
   * The connection that has flooded the current burst. Its further messages are discarded without being
   * parsed.
   */
  #flooder: Buffer | null = null

  constructor(socket: ServerSocket, loads: ConnectionLoads, maxUnread: number) {
    this.#socket = socket
    this.#loads = loads
    this.#maxUnread = maxUnread
  }

  /** Returns the messages of one read, without those from a connection that floods the daemon. */
  filterFlooder(messages: readonly IncomingMessage[], hasMore: boolean): readonly IncomingMessage[] {
    if (messages.length < MESSAGES_PER_READ && !hasMore) {
      this.#burst = { number: this.#burst.number + 1, messages: 0 }
      this.#flooder = null
    }
    this.#burst.messages += messages.length
    const flooder = this.#flooder
    return flooder ? messages.filter(({ frames: [id] }) => !id?.equals(flooder)) : messages
  }

  /** Replies that a message is refused. */
  refuse(address: Buffer[], body: Buffer[], error: unknown): void {
    const id = findId(body[1])
    const remoteError = error instanceof RemoteError ? error : new BadRequest('The message is malformed')
    const header: Header = {
      ...(typeof id === 'number' && { id }),
      code: remoteError.code,
      error: remoteError.message,
    }
    this.sendIfRoom(address, pack('FAIL', header))
  }

  /**
   * Sends a message unless the peer has too much unread data, and returns whether it was sent. The results of
   * executed calls must not be dropped, so they use {@link send}.
   */
  sendIfRoom(address: Buffer[], frames: Frame[]): boolean {
    return !this.#loads.forAddress(address).sessionless.exceeds(this.#maxUnread) && this.send(address, frames)
  }

  send(address: Buffer[], frames: Frame[]): boolean {
    const { sessionless } = this.#loads.forAddress(address)
    const { wantsMarker } = sessionless
    const marker = wantsMarker ? this.#socket.sendMarked(address, frames) : null
    const sent = wantsMarker ? marker !== null : this.#socket.send(prependAddress(address, frames))
    if (sent) sessionless.recordSent(frames, marker)
    return sent
  }

  /**
   * Whether a peer's messages are to be discarded, because it leaves too much unread or sends faster than the
   * daemon reads. Discarding must be quick, because libzmq queues everything that arrives.
   */
  isIgnored(address: Buffer[]): boolean {
    return (
      this.countAndCheckFlood(address) || this.#loads.forAddress(address).sessionless.exceeds(this.#maxUnread)
    )
  }

  /** Counts a message, and returns whether its connection has sent too many. */
  countAndCheckFlood(address: Buffer[]): boolean {
    const load = this.#loads.forAddress(address)
    const { number, messages } = this.#burst
    if (!load.countAndCheckFlood(number, Math.max(MAX_BURST_MESSAGES, messages / FLOOD_SHARE_DIVISOR)))
      return false
    if (load.sessions === 0) this.#flooder = address[0] ?? null
    return true
  }
}
