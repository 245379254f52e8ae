// The timer functions are imported, because fake timers in a program's tests replace the global ones and
// would stop its connections
import { clearTimeout, setTimeout } from 'node:timers'
import { AccessDenied } from '../common/errors.ts'
import type { Frame } from '../protocol/messages.ts'
import {
  type ClientSocket,
  type ClientSocketEvents,
  type ClientSocketOptions,
  createConnectError,
  SOCKET_LIMIT_CODES,
} from './client-socket.ts'
import { isResolved, resolveEndpoint } from './network-scope.ts'
import { createClientSocket } from './sockets.ts'

/** How long an attempt may take before the next address of the same host name is tried in parallel. */
const HEAD_START_MS = 250
/**
 * How long to wait for the last address of a host name before a new round starts with a new lookup. Running
 * attempts are not abandoned then, because the network may just be slow.
 */
export const ROUND_MS = 2000
/** The time after which an attempt is abandoned. */
const ATTEMPT_TIMEOUT_MS = 10_000
const FIRST_RETRY_MS = 100
const MAX_RETRY_MS = 1000

/**
 * Returns the delay in milliseconds after a number of failed rounds. It has jitter, so that a daemon's
 * clients do not all connect at once.
 */
export function getRetryDelay(failures: number): number {
  return Math.min(FIRST_RETRY_MS * 1.5 ** (failures - 1), MAX_RETRY_MS) * (0.8 + 0.4 * Math.random())
}

/** The events of a {@link Connector}. */
export interface ConnectorEvents extends Pick<ClientSocketEvents, 'ready' | 'received' | 'refused'> {
  /** Called when no address could be reached. The connector then retries. */
  failed(): void
  /**
   * Called when the connection breaks. The connector then waits for `start` or `retry`.
   *
   * @param wasEcho - Whether the socket had connected to itself, so that nothing has reached a daemon.
   */
  lost(wasEcho: boolean): void
}

/**
 * Connects to an endpoint, through a direct socket or libzmq. It works in rounds: each round looks up the
 * host name and tries its addresses. The first socket that is ready becomes the connection.
 */
export class Connector {
  readonly #options: ClientSocketOptions
  readonly #events: ConnectorEvents
  /** The running attempts, with their start times. */
  readonly #attempts = new Map<ClientSocket, number>()
  #latestAttempt: ClientSocket | null = null
  #connection: ClientSocket | null = null
  /** The addresses of this round that were not tried yet. */
  #targets: string[] = []
  #lookup: Promise<unknown> | null = null
  #timer: NodeJS.Timeout | undefined
  #failures = 0
  #reason: Error | undefined
  #hasRoundReason = false
  /**
   * The header of the first message that was sent. If the first received message has the same header, the
   * socket has connected to itself.
   */
  #firstSentHeader: Frame | null | undefined
  #isActive = false

  constructor(options: ClientSocketOptions, events: ConnectorEvents) {
    this.#options = options
    this.#events = events
  }

  /** Why there is no connection: the failure of the last attempt, or a lookup that is still running. */
  get reason(): Error | undefined {
    return (
      this.#reason ?? (this.#lookup ? new Error('the lookup of its host name has not finished') : undefined)
    )
  }

  set reason(reason: Error | undefined) {
    this.#reason = reason
  }

  /** Whether the connector is connected, or trying to connect. */
  get isActive(): boolean {
    return this.#isActive
  }

  /**
   * Whether the connection is reset if it is closed while data is still arriving. A reset can discard the
   * most recently sent messages.
   */
  get resetsOnClose(): boolean {
    return this.#connection?.resetsOnClose === true
  }

  /** Connects now. Throws if the process cannot open a socket, or if an option is invalid. */
  start(): void {
    this.stop()
    this.#isActive = true
    this.#failures = 0
    try {
      this.#beginRound()
    } catch (error) {
      this.stop()
      throw error
    }
  }

  /** Closes the connection, and reconnects after a delay. */
  retry(reason: Error | undefined): void {
    this.stop()
    this.#isActive = true
    this.#reason = reason
    this.#schedule(getRetryDelay(++this.#failures), () => this.#beginRound())
  }

  #schedule(time: number, action: () => void): void {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#runGuarded(action), time)
  }

  /** Runs an action from a timer or callback, and handles its errors, which no caller could catch. */
  #runGuarded(action: () => void): void {
    try {
      action()
    } catch (error) {
      if (SOCKET_LIMIT_CODES.has((error as NodeJS.ErrnoException).code))
        this.#handleRoundFailure(error as Error)
      else this.#refuse(error as Error)
    }
  }

  #beginRound(): void {
    const { endpoint, reach } = this.#options
    for (const [each, since] of this.#attempts)
      if (performance.now() - since > ATTEMPT_TIMEOUT_MS) this.#drop(each)
    this.#hasRoundReason = false
    if (isResolved(endpoint, reach)) this.#tryTargets([endpoint])
    else this.#lookUp()
  }

  /**
   * Looks up the host name. There is no timeout, because a lookup cannot be cancelled. Starting another one
   * would only occupy a further thread of Node's pool.
   */
  #lookUp(): void {
    const lookup: Promise<unknown> = resolveEndpoint(this.#options.endpoint, this.#options.reach).then(
      (targets) => lookup === this.#lookup && this.#runGuarded(() => this.#tryTargets(targets)),
      (error: Error) => {
        if (lookup !== this.#lookup) return
        if (error instanceof AccessDenied) this.#refuse(error)
        else this.#handleRoundFailure(error)
      },
    )
    this.#lookup = lookup
  }

  #tryTargets([target = '', ...others]: readonly string[]): void {
    this.#lookup = null
    this.#targets = others
    if (others.length > 0) this.#schedule(HEAD_START_MS, () => this.#tryTargets(others))
    // Wait for ROUND_MS with two timers in a row. If this thread is blocked past the first timer, the second
    // one leaves time to read a result that arrived meanwhile, before a timeout is reported
    else
      this.#schedule(ROUND_MS - HEAD_START_MS, () =>
        this.#schedule(HEAD_START_MS, () => this.#handleRoundTimeout(target)),
      )

    const socket: ClientSocket = createClientSocket(
      { target, isRetry: this.#failures > 0, reason: this.reason },
      this.#options,
      {
        ready: (isProven) => this.#handleReady(socket, isProven),
        received: (frames) => this.#handleMessage(frames),
        ended: (reason) => this.#handleEnd(socket, reason),
        refused: (error) => this.#refuse(error),
      },
    )
    this.#attempts.set(socket, performance.now())
    this.#latestAttempt = socket

    try {
      socket.begin()
    } catch (error) {
      const { code, syscall } = error as NodeJS.ErrnoException
      if (syscall === 'connect' && !SOCKET_LIMIT_CODES.has(code)) {
        // Report the failure asynchronously. The call that triggered this attempt is not registered as
        // pending yet, and would miss the failure
        this.#schedule(0, () => this.#handleEnd(socket, error as Error))
        return
      }
      this.#drop(socket)
      throw error
    }
  }

  #handleRoundTimeout(target: string): void {
    if (!this.#hasRoundReason) this.#reason = createConnectError('ETIMEDOUT', target)
    this.#events.failed()
    if (this.#isActive) this.#beginRound()
  }

  #handleReady(socket: ClientSocket, isProven: boolean): void {
    this.#attempts.delete(socket)
    this.#stopTrying()
    this.#connection = socket
    this.#firstSentHeader = undefined
    this.#reason = undefined
    this.#events.ready(isProven)
  }

  /**
   * Handles a message, and detects a socket that has connected to itself. libzmq does not notice that,
   * because a DEALER accepts a DEALER.
   */
  #handleMessage(frames: Buffer[]): void {
    const greeting = this.#firstSentHeader
    this.#firstSentHeader = null
    if (typeof greeting !== 'string' || greeting !== frames[2]?.toString()) this.#events.received(frames)
    else this.#handleLoss(createConnectError('ECONNREFUSED', this.#options.endpoint), true)
  }

  #handleLoss(reason: Error, wasEcho: boolean): void {
    this.stop()
    this.#reason = reason
    this.#events.lost(wasEcho)
  }

  #handleEnd(socket: ClientSocket, reason: Error): void {
    if (socket === this.#connection) {
      this.#handleLoss(reason, false)
      return
    }
    this.#drop(socket)
    // Keep the first reason. Later addresses, such as IPv6 ones, often fail for a less helpful reason
    if (!this.#hasRoundReason) this.#reason = reason
    this.#hasRoundReason = true
    if (socket !== this.#latestAttempt) return
    if (this.#targets.length > 0) this.#runGuarded(() => this.#tryTargets(this.#targets))
    else this.#handleRoundFailure(this.#reason)
  }

  #handleRoundFailure(reason: Error | undefined): void {
    this.#reason = reason
    this.#latestAttempt = null
    this.#schedule(getRetryDelay(++this.#failures), () => this.#beginRound())
    this.#events.failed()
  }

  #refuse(error: Error): void {
    this.stop()
    this.#events.refused(error)
  }

  #drop(socket: ClientSocket): void {
    this.#attempts.delete(socket)
    socket.close()
  }

  /** Whether the current connection can receive joined messages. */
  get acceptsJoined(): boolean {
    return this.#connection?.acceptsJoined === true
  }

  /** Lets the current connection send joined messages. */
  startJoining(): void {
    this.#connection?.startJoining?.()
  }

  /** Returns whether the message was accepted for sending. */
  send(frames: Frame[]): boolean {
    if (this.#firstSentHeader === undefined) this.#firstSentHeader = frames[2]
    return this.#connection?.send(frames) === true
  }

  /** Sends a last message if there is a connection, and stops. */
  sendAndStop(frames: Frame[]): void {
    this.#connection?.sendAndClose(frames)
    this.stop()
  }

  #stopTrying(): void {
    clearTimeout(this.#timer)
    this.#lookup = null
    this.#latestAttempt = null
    for (const each of this.#attempts.keys()) this.#drop(each)
  }

  /** Closes the connection, and abandons all attempts. */
  stop(): void {
    this.#isActive = false
    this.#stopTrying()
    this.#connection?.close()
    this.#connection = null
  }
}
