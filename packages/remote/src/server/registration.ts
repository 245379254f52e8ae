import type { Identity, Context as SocketContext } from 'czmq'
import { Context } from '../client/context.ts'
import { call } from '../client/proxy.ts'
import type { Remote } from '../client/remote-types.ts'
import {
  AccessDenied,
  Cancelled,
  ConfigurationError,
  isUnreachable,
  NameTaken,
  ServiceNotAvailable,
} from '../common/errors.ts'
import { withTimeout } from '../common/waiting.ts'
import {
  DEFAULT_LEASE_MS,
  MAX_LEASE_MS,
  type NameData,
  type NameserverApi,
} from '../services/nameserver-api.ts'
import { loadPublicKey } from '../transport/curve.ts'
import type { DiscoveryOptions } from '../transport/discovery.ts'
import { DEFAULT_HEARTBEAT } from '../transport/heartbeat.ts'

/** The options for registering a daemon. Times are in milliseconds. */
export interface RegistrationOptions {
  /** The name of the service. By default, one is generated. */
  service?: string
  /**
   * The addresses of the nameservers, with their public keys if they have any. The daemon registers with
   * each. `lan#<key>` discovers the nameserver with that key in the local network. `lan` alone discovers a
   * nameserver without CURVE.
   */
  nameserver?: string | readonly string[]
  /** The options for discovering nameservers in the local network. */
  discovery?: DiscoveryOptions
  /**
   * The addresses that clients connect to; `*` stands for the port of the first TCP address. Default: the
   * bound addresses.
   */
  advertise?: string | readonly string[]
  /**
   * The address at which ZeroJSON 1.0 peers reach `legacyAddress`; `*` stands for the bound port. Default:
   * the first host of `advertise`, with that port.
   */
  legacyAdvertise?: string
  /** Tags by which the service can be found. */
  metadata?: readonly string[]
  /** Data about the service, which lookups return: at most 16 KiB of JSON. */
  data?: NameData
  /**
   * How long the nameserver keeps a name that is not renewed; at most a day. The daemon renews it three times
   * per lease. Default: 60 000.
   */
  lease?: number
  /** The daemon's certificate, which is also used for the connection to the nameserver. */
  certificate?: Identity | undefined
  /** The czmq context in which sockets are created. Default: the global context. */
  context?: SocketContext
}

/** The properties of a daemon that are registered. */
interface RegisteredDaemon {
  readonly service: string
  readonly boot: string
  readonly addresses: readonly string[]
  readonly legacyAddress: string | null
  readonly interfaces: readonly string[]
}

const CONNECT_TIMEOUT_MS = 5000
/**
 * The maximum interval between heartbeats to a nameserver. They only have to detect a silent nameserver,
 * because it is the lease that keeps the name registered. One heartbeat per second would be most of the work
 * of an idle daemon and its nameserver.
 */
const MAX_HEARTBEAT_INTERVAL_MS = 5000
/** The delay before the first retry. It doubles after each failure, up to the renewal interval. */
const FIRST_RETRY_MS = 100
/**
 * The maximum retry delay while another service has the name. That service may be an old daemon that this one
 * replaces. The delay is short, because clients find no service between the old daemon's exit and the next
 * retry.
 */
const MAX_NAME_TAKEN_RETRY_MS = 500
/**
 * How long a daemon that shuts down waits for a registration in flight. The same limit applies again to
 * unregistering.
 */
const SHUTDOWN_TIMEOUT_MS = 500

/** Keeps a daemon registered at its nameservers until it shuts down. */
export class Registration {
  readonly #daemon: RegisteredDaemon
  readonly #options: RegistrationOptions
  readonly #context: Context
  readonly #leaseMs: number
  readonly #renewTimer: NodeJS.Timeout
  #isScheduled = false
  #retryDelayMs = FIRST_RETRY_MS
  #retryTimer: NodeJS.Timeout | undefined
  /** The failures that have been reported in warnings since the last success. */
  readonly #reportedFailures = new Set<string>()
  #lastAttempt: Promise<void> = Promise.resolve()
  /** The callbacks that wait for the next attempt, or for the shutdown. */
  readonly #waiting: (() => void)[] = []
  readonly #shutdownController = new AbortController()

  constructor(daemon: RegisteredDaemon, options: RegistrationOptions) {
    this.#daemon = daemon
    this.#options = options

    const {
      certificate,
      context,
      nameserver = [],
      discovery,
      lease: requestedLease = DEFAULT_LEASE_MS,
    } = options
    const lease = Math.min(requestedLease, MAX_LEASE_MS)
    this.#leaseMs = lease

    const interval = Math.max(DEFAULT_HEARTBEAT.interval, Math.min(MAX_HEARTBEAT_INTERVAL_MS, lease / 3))
    this.#context = new Context({
      nameserver,
      heartbeat: { interval },
      peerInterval: interval,
      connectTimeout: Math.min(CONNECT_TIMEOUT_MS, lease),
      // The nameserver may have restarted without its records, so register again
      lost: () => this.schedule(),
      ...(discovery && { discovery }),
      ...(certificate !== undefined && { certificate }),
      ...(context && { context }),
    })

    this.#renewTimer = setInterval(() => this.schedule(), lease / 3).unref()
  }

  /**
   * Resolves when the nameservers have the current interfaces. Rejects if they refuse, or if the daemon is
   * closed before it has reached one.
   */
  get registered(): Promise<void> {
    const registration = this.#waitUntilRegistered()
    // The program need not handle the rejection, because a warning reports it
    registration.catch(() => undefined)
    return registration
  }

  async #waitUntilRegistered(): Promise<void> {
    for (;;) {
      const attempt = this.#lastAttempt
      try {
        await attempt
        return
      } catch (error) {
        // Closing the daemon cancels the attempt in flight
        if (error instanceof Cancelled)
          throw new ServiceNotAvailable('The daemon was closed before it reached a nameserver')
        if (!isUnreachable(error) || this.#shutdownController.signal.aborted) throw error
        if (this.#lastAttempt === attempt) await new Promise<void>((resolve) => this.#waiting.push(resolve))
      }
    }
  }

  #wake(): void {
    for (const each of this.#waiting.splice(0)) each()
  }

  /**
   * Schedules a registration, because interfaces have changed or the lease is due for renewal. Synchronous
   * changes are sent together.
   */
  schedule(): void {
    if (this.#isScheduled || this.#shutdownController.signal.aborted) return
    this.#isScheduled = true
    this.#lastAttempt = Promise.resolve().then(() => {
      this.#isScheduled = false
      return this.#register()
    })
    this.#lastAttempt.catch(() => undefined)
    this.#wake()
  }

  /**
   * Schedules a retry, and emits a warning for each failure. An unreachable nameserver is reported only if
   * all nameservers have failed.
   */
  #handleFailure(problems: readonly unknown[], haveAllFailed: boolean): void {
    if (this.#shutdownController.signal.aborted) return
    for (const each of problems) if (haveAllFailed || !isUnreachable(each)) this.#warn(toReportedError(each))
    clearTimeout(this.#retryTimer)
    this.#retryTimer = setTimeout(() => this.schedule(), this.#retryDelayMs).unref()
    const maxDelayMs = problems.some((each) => each instanceof NameTaken)
      ? MAX_NAME_TAKEN_RETRY_MS
      : Number.POSITIVE_INFINITY
    this.#retryDelayMs = Math.min(2 * this.#retryDelayMs, maxDelayMs, this.#leaseMs / 3)
  }

  #warn(problem: unknown): void {
    const reason = problem instanceof Error ? `${problem.name}: ${problem.message}` : String(problem)
    if (this.#reportedFailures.has(reason)) return
    this.#reportedFailures.add(reason)
    process.emitWarning(`${this.#daemon.service} could not be registered, and will try again: ${reason}`, {
      type: 'RegistrationWarning',
      code: 'CZMQ_REMOTE_NOT_REGISTERED',
    })
  }

  #handleSuccess(): void {
    clearTimeout(this.#retryTimer)
    this.#retryDelayMs = FIRST_RETRY_MS
    this.#reportedFailures.clear()
  }

  async #register(): Promise<void> {
    const { service, boot, addresses, legacyAddress, interfaces } = this.#daemon
    const { advertise = addresses, metadata = [], data } = this.#options
    const advertisedAddresses = typeof advertise === 'string' ? [advertise] : advertise
    const resolvedAddresses = advertisedAddresses.map((each) => resolveWildcardPort(addresses, each))
    const legacyFields =
      legacyAddress === null ? {} : { legacyAddress: getLegacyAddress(legacyAddress, this.#options) }
    const key = await loadPublicKey(this.#options.certificate)
    const registerOptions = {
      boot,
      metadata: [...metadata],
      key,
      lease: this.#leaseMs,
      // Distinguishes a name that is taken from other refusals
      safe: true,
      ...(data && { data }),
      ...legacyFields,
    }

    // If the connection to a nameserver is lost, let the daemon's shutdown cancel the call instead of waiting
    // for it
    const results = await this.#context.tellAll((each, isLost) =>
      call(each, { idempotent: true, signal: isLost ? this.#shutdownController.signal : undefined }).register(
        resolvedAddresses,
        [...interfaces],
        service,
        registerOptions,
      ),
    )

    const problems = results.flatMap((each) => (each.status === 'rejected' ? [each.reason as unknown] : []))
    const haveAllFailed = problems.length === results.length
    if (problems.length === 0) this.#handleSuccess()
    else this.#handleFailure(problems, haveAllFailed)
    if (haveAllFailed && problems.length > 0)
      throw toReportedError(problems.find((each) => !isUnreachable(each)) ?? problems[0])
  }

  /** Unregisters the daemon, and closes the connections to the nameservers. */
  async end(): Promise<void> {
    this.#shutdownController.abort()
    this.#wake()
    clearInterval(this.#renewTimer)
    clearTimeout(this.#retryTimer)
    await withTimeout(this.#lastAttempt, SHUTDOWN_TIMEOUT_MS, undefined).catch(() => undefined)
    const { service, boot } = this.#daemon
    const unregister = (each: Remote<NameserverApi>): PromiseLike<boolean> =>
      call(each, { timeout: SHUTDOWN_TIMEOUT_MS, retries: 0 }).unregister(service, boot)
    // `withTimeout` is needed, because a call's own timeout does not cover the discovery of its nameserver
    await withTimeout(this.#context.tellAll(unregister, true), SHUTDOWN_TIMEOUT_MS, undefined).catch(
      () => undefined,
    )
    await this.#context.close()
  }
}

/** Returns the error that the program sees. For a daemon, each refusal of its name is an `AccessDenied`. */
function toReportedError(problem: unknown): unknown {
  return problem instanceof NameTaken ? new AccessDenied(problem.message) : problem
}

/**
 * Replaces the port `*` of an advertised address by the port of the first bound TCP address. Throws if there
 * is none.
 */
export function resolveWildcardPort(bound: readonly string[], advertised: string): string {
  if (!advertised.endsWith(':*')) return advertised
  const tcp = bound.find((each) => each.startsWith('tcp://'))
  if (tcp === undefined)
    throw new ConfigurationError(
      `The port of ${advertised} is unknown, because ${bound.join(', ')} has none. Advertise a port number, or listen on TCP`,
    )
  return advertised.slice(0, -':*'.length) + tcp.slice(tcp.lastIndexOf(':'))
}

/**
 * Returns the advertised address for ZeroJSON 1.0 peers. By default, it has the host of `advertise` and the
 * bound port.
 */
function getLegacyAddress(bound: string, { advertise = [], legacyAdvertise }: RegistrationOptions): string {
  if (legacyAdvertise !== undefined) return resolveWildcardPort([bound], legacyAdvertise)
  const host = [advertise].flat().find((each) => each.startsWith('tcp://'))
  if (host === undefined || !bound.startsWith('tcp://')) return bound
  return resolveWildcardPort([bound], host.replace(/:[^:]*$/, ':*'))
}
