// Distinguishes a slow link from a lost request and from a silent server.
//
// The connection keeps messages in order, so a ping cannot overtake a request, and a pong cannot
// overtake a response. A request counts as lost only after the server has answered several later pings.
// A slow link delays those pings too, so it never makes a request look lost.
//
// The monitor cannot use the NATS client's built-in pings, for two reasons. Their interval is fixed
// before the queue's `ackWait` is known. And when they fail, the client waits to flush its unsent data,
// which a frozen server never reads.

import type { Socket } from 'node:net'
import type { NatsConnection } from '@nats-io/transport-node'
import { NO_RESPONSE } from './server-errors.ts'
import type { Wait, Waits } from './waits.ts'

/** Time is counted in ticks, so that timeouts do not advance while this process is paused or blocked. */
const TICK_MS = 1000
/**
 * An unanswered request counts as lost once the server has answered this many later pings. At most one
 * ping is sent per tick.
 */
const MAX_PONGS = 6
/** An operation that sets `endsOnStall` is given up once the server has been silent for this long. */
const STALL_MS = 5000
const MIN_SILENCE_MS = 3000
/**
 * The assumed upload speed, 1 Mbit/s. The server cannot respond until an upload is complete, so the allowed
 * silence grows with the size of the upload.
 */
const UPLOAD_BYTES_PER_MS = 125
/** Only uploads above this size extend the allowed silence. */
const LARGE_UPLOAD_BYTES = 8000

/** An operation that waits for the server. The monitor calls `onLost` when it gives up on the response. */
export interface Expectation {
  /** The number of pings that were sent before the wait began. */
  earlierPings?: number
  /** The size of the request. */
  readonly uploadBytes?: number
  /** The number of seconds by which this operation's timeout is extended. */
  readonly extraSeconds?: number
  /** Whether the wait also ends if the server is silent or unreachable for several seconds. */
  readonly endsOnStall?: boolean
  onLost(): void
}

export class LinkMonitor {
  /**
   * The requester's map of unanswered requests. The monitor reads the map directly, which saves a call of
   * `add` and `remove` for every request.
   */
  requests: ReadonlyMap<unknown, Expectation> = new Map()
  pingCount = 0
  readonly #nats: NatsConnection
  readonly #waits: Waits
  readonly #isConnected: () => boolean
  readonly #expectations = new Set<Expectation>()
  #isPinging = false
  #received = 0
  /** How long the server has been silent. Grows only during an outage or while a ping is unanswered. */
  #silentMs = 0
  #idleMs = 0
  /** The silence after which the connection is dropped; null while the queue is being opened. */
  #maxSilenceMs: number | null = null
  /** Multiplies the allowed silence during a large upload. Doubles whenever such an upload is cut off. */
  #uploadFactor = 1
  #silenceWait: Wait | null = null

  constructor(nats: NatsConnection, waits: Waits, isConnected: () => boolean) {
    this.#nats = nats
    this.#waits = waits
    this.#isConnected = isConnected
    const timer = setInterval(() => this.#tick(), TICK_MS).unref()
    void nats.closed().then(() => {
      clearInterval(timer)
      this.#endSilence('abandoned')
    })
  }

  /**
   * Sets how long the server may be silent. The monitor drops the connection after 75% of that time,
   * but not before `MIN_SILENCE_MS`. Until a limit is set, a silent server makes all requests fail.
   */
  limitSilence(milliseconds: number): void {
    this.#maxSilenceMs = Math.max(MIN_SILENCE_MS, 0.75 * milliseconds)
  }

  add(expectation: Expectation): void {
    expectation.earlierPings = this.pingCount
    this.#expectations.add(expectation)
  }

  remove(expectation: Expectation): void {
    this.#expectations.delete(expectation)
  }

  recordResponse({ uploadBytes = 0, earlierPings }: Expectation): void {
    // A large upload that finished within one tick shows that the link is fast, so reset the extra time
    // allowed for uploads
    if (uploadBytes > LARGE_UPLOAD_BYTES && earlierPings === this.pingCount && !this.#isPinging)
      this.#uploadFactor = 1
  }

  #listExpectations(): Expectation[] {
    return [...this.#expectations, ...this.requests.values()]
  }

  #tick(): void {
    // Count bytes rather than messages if possible, because one message may take many ticks to arrive
    const received = getSocket(this.#nats)?.bytesRead ?? this.#nats.stats().inMsgs
    if (this.#isConnected() && (received !== this.#received || !this.#isPinging)) this.#endSilence('over')
    else this.#handleSilence()
    this.#received = received
    this.#idleMs += TICK_MS
    const isDue =
      this.#expectations.size + this.requests.size > 0 || this.#idleMs >= (this.#maxSilenceMs ?? 0) / 3
    if (isDue && !this.#isPinging && this.#isConnected()) void this.#ping()
  }

  async #ping(): Promise<void> {
    this.#isPinging = true
    this.#idleMs = 0
    this.pingCount++
    const hasReturned = await this.#nats.flush().then(
      () => true,
      () => false,
    )
    this.#isPinging = false
    if (!hasReturned) return
    this.#endSilence('over')
    for (const expectation of this.#listExpectations())
      if (this.pingCount - (expectation.earlierPings ?? 0) >= MAX_PONGS + (expectation.extraSeconds ?? 0))
        this.#lose(expectation)
  }

  #lose(expectation: Expectation): void {
    this.#expectations.delete(expectation)
    expectation.onLost()
  }

  #handleSilence(): void {
    this.#silentMs += TICK_MS

    const expectations = this.#listExpectations()
    const bytes = expectations.reduce((largest, { uploadBytes = 0 }) => Math.max(largest, uploadBytes), 0)
    const isUploading = bytes > LARGE_UPLOAD_BYTES
    const exceeds = (limitMs: number) =>
      this.#silentMs >=
      (isUploading
        ? this.#uploadFactor * Math.max(limitMs, MIN_SILENCE_MS + bytes / UPLOAD_BYTES_PER_MS)
        : limitMs)

    if (exceeds(STALL_MS))
      for (const each of expectations) if (each.endsOnStall || this.#maxSilenceMs === null) this.#lose(each)

    // Do not warn while disconnected, because `Connection` already warns of the outage
    if (!this.#isConnected() || this.#maxSilenceMs === null) return
    this.#silenceWait ??= this.#waits.begin(performance.now() - TICK_MS)
    if (expectations.length > 0) this.#silenceWait.report(NO_RESPONSE)

    if (!exceeds(this.#maxSilenceMs)) return
    if (isUploading) this.#uploadFactor *= 2
    this.#silentMs = 0
    dropConnection(this.#nats)
  }

  #endSilence(outcome: 'over' | 'abandoned'): void {
    this.#silentMs = 0
    this.#silenceWait?.end(outcome)
    this.#silenceWait = null
  }
}

/** Returns the NATS client's socket. It is not public API, so a later version of the client may lack it. */
function getSocket(nats: NatsConnection): Socket | undefined {
  return (nats as { protocol?: { transport?: { socket?: Socket } } }).protocol?.transport?.socket
}

/** Closes the socket without waiting for unsent data. The client then reconnects. */
function dropConnection(nats: NatsConnection): void {
  const socket = getSocket(nats)
  if (socket === undefined) nats.reconnect().catch(() => {})
  else socket.destroy()
}
