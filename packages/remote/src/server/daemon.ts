import { AsyncLocalStorage } from 'node:async_hooks'
import { randomUUID } from 'node:crypto'
import { Context } from '../client/context.ts'
import { CONNECT_TIMEOUT, Introductions } from '../client/introductions.ts'
import { detached } from '../common/async-scope.ts'
import { ConfigurationError } from '../common/errors.ts'
import { checkFactory, FROM_FACTORY } from '../common/factory.ts'
import { checkOptions } from '../common/options.ts'
import { type CallContext, currentOrNone, outsideCalls } from '../interface/call-context.ts'
import { disposeOf } from '../interface/dispose.ts'
import type { Hook } from '../interface/invocation.ts'
import { About } from '../services/about.ts'
import { type MethodMetrics, Metrics, type WorkMetrics } from '../services/metrics.ts'
import { resolveKeys } from '../transport/address-key.ts'
import { checkNameservers, checkReachable, isLocal, publicKeyOf } from '../transport/curve.ts'
import { LARGEST_FRAME, MOST_VALUES } from '../transport/fragmentation.ts'
import { HEARTBEAT, heartbeatOf } from '../transport/heartbeat.ts'
import type { NetworkScope } from '../transport/network-scope.ts'
import type { ServerSocket, Transport } from '../transport/server-socket.ts'
import { bindServerSocket } from '../transport/sockets.ts'
import { uriAt } from '../transport/uri.ts'
import { CertificateUsers, listed } from './certificate-users.ts'
import { advertisedAddress, checkAddresses } from './daemon-addresses.ts'
import { DAEMON_OPTIONS, type DaemonOptions } from './daemon-options.ts'
import type { ProvideOptions } from './provided.ts'
import { Provider } from './provider.ts'
import { Reception } from './reception.ts'
import { Registration } from './registration.ts'
import { checkDenied, Rules, ruling } from './rules.ts'
import { watchVariables } from './stack-variables.ts'
import { authentication } from './token-authentication.ts'

/** The daemon that is currently disposing of its instances. */
const disposing = new AsyncLocalStorage<Daemon>()

export type { DaemonOptions } from './daemon-options.ts'

type AnyClass = abstract new (...args: never) => object

/**
 * A server. It provides objects and classes under interface names, and clients call them.
 *
 * @example
 * ```ts
 * await using daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
 * daemon.provide('com.foo.adder', { add: (a: number, b: number) => a + b })
 * ```
 */
export class Daemon {
  /** A unique id, which also distinguishes this daemon from an earlier one at the same address. */
  readonly boot: string = randomUUID()
  /** The name of the service, such as `/com/foo/stock/1`. */
  readonly service: string
  readonly #socket: ServerSocket
  readonly #provider = new Provider()
  readonly #reception: Reception
  readonly #introductions: Introductions
  readonly #registration: Registration | null
  readonly #options: DaemonOptions
  readonly #sweeper: NodeJS.Timeout
  readonly #served: Promise<void>
  readonly #metrics: Metrics | null
  readonly #key: string | null
  readonly #forgetVariables: () => void
  #closing: Promise<void> | null = null

  private constructor(
    permit: typeof FROM_FACTORY,
    socket: ServerSocket,
    options: DaemonOptions,
    parts: { rules: Rules<'call'>; key: string | null; forgetVariables: () => void },
  ) {
    checkFactory(permit, 'Daemon', 'start')
    const { rules, key, forgetVariables } = parts
    this.#socket = socket
    this.#key = key
    this.#forgetVariables = forgetVariables
    this.#options = options
    this.service = options.service ?? `/auto/${this.boot}`
    const { linger = 30_000, maxInFlight = 16_384 } = options
    const { stacks = socket.places.every(isLocal) } = options
    const { boot, service } = this
    const provider = this.#provider
    const introductions = new Introductions(options.certificate !== undefined, (reach) =>
      clientFor(options, reach),
    )
    this.#introductions = introductions
    const { maxMessageSize = -1, maxUnread = 64 * 2 ** 20 } = options
    const users = CertificateUsers.of(options)
    const handshake = options.handshake && (users?.identifying(options.handshake) ?? options.handshake)
    const mostValues = options.maxMessageSize ?? MOST_VALUES
    const limits = {
      stacks,
      maxInFlight,
      maxMessageSize,
      mostValues: mostValues < 0 ? -1 : Math.max(mostValues, LARGEST_FRAME),
      maxUnread,
      linger,
      handshake,
    }
    provider.provide(undefined, new About(this), {})
    this.#metrics = options.metrics === true ? this.#counted() : null
    const refused = this.#metrics?.refused
    this.#reception = new Reception({ socket, provider, refused, boot, service, introductions, ...limits })
    if (users) provider.use(users.hook)
    if (options.authentication) provider.use(authentication(options.authentication, provider))
    if (rules.given) provider.use(ruling(rules))
    const interval = heartbeatOf(options.heartbeat).interval || HEARTBEAT.interval
    this.#sweeper = setInterval(() => this.#reception.sweep(), interval).unref()
    this.#served = socket.serve(this.#reception.receive)
    this.#registration = options.nameserver === undefined ? null : new Registration(this, options)
  }

  /**
   * Starts a daemon. If it has a nameserver, it registers there as soon as it provides an interface.
   *
   * @throws {@link ConfigurationError} (rejects with) for an unknown option, if other machines could reach
   *   the daemon without CURVE, or if its options or nameservers require a missing certificate. Also rejects
   *   with the errors of `bind` in `czmq`.
   */
  static async start(given: DaemonOptions): Promise<Daemon> {
    const checked = checkOptions('A daemon', given, DAEMON_OPTIONS)
    const nameservers = resolveKeys(checked.nameserver ?? [])
    const options = { ...checked, clients: listed(checked.clients) }
    if (options.nameserver !== undefined) options.nameserver = nameservers
    const addresses = checkAddresses(options)
    const { certificate } = options
    checkNameservers(nameservers, certificate)
    checkReachable(nameservers, certificate)
    const { legacyAddress, maxMessageSize = -1, context } = options
    const heartbeat = heartbeatOf(options.heartbeat)
    const rules = new Rules(options, ['call'])
    checkDenied(options.rules, certificate)
    const key = await publicKeyOf(options.certificate)
    const forgetVariables = await outsideCalls(() => variablesFor(options.stacks))
    try {
      const socket = await detached(() =>
        bindServerSocket({
          ...options,
          addresses,
          legacyAddress,
          heartbeat,
          maxMessageSize,
          context,
        }),
      )
      return detached(() => new Daemon(FROM_FACTORY, socket, options, { rules, key, forgetVariables }))
    } catch (error) {
      forgetVariables()
      throw error
    }
  }

  #counted(): Metrics {
    const provider = this.#provider
    const metrics = new Metrics((name, method) => {
      const members = provider.get(name)?.members
      return members !== undefined && (method === 'introspect' || members.has(method.replace(/^[.=]/, '')))
    })
    provider.use(metrics.hook)
    provider.provide(undefined, metrics, {})
    return metrics
  }

  /** Returns the metrics of each method. They are empty unless the option `metrics` is set. */
  metrics(): MethodMetrics[] {
    return this.#metrics?.read() ?? []
  }

  /**
   * Returns the counters for work that is not a call, such as the jobs of a queue. Metrics and the dashboard
   * show it like a method of the interface. After 100 names, further ones share the entry `(other)`.
   *
   * @throws {@link ConfigurationError} without the option `metrics`.
   */
  workMetrics(interfaceName: string, name: string): WorkMetrics {
    if (this.#metrics === null) throw new ConfigurationError('workMetrics needs a daemon with metrics: true')
    return this.#metrics.work(interfaceName, name)
  }

  /** The addresses that it listens on, with the actual ports. */
  get addresses(): readonly string[] {
    return this.#socket.addresses
  }

  /** The first of {@link addresses}. */
  get address(): string {
    return this.#socket.addresses[0] ?? ''
  }

  /** The transport that it uses. It depends on the addresses, the options and the platform. */
  get transport(): Transport {
    return this.#socket.transport
  }

  /** The option `legacyAddress`, with the actual port. */
  get legacyAddress(): string | null {
    return this.#socket.legacyAddress
  }

  /** The names of the interfaces that it provides. */
  get interfaces(): string[] {
    return this.#provider.names
  }

  /** The numbers of sessions, running calls and malformed messages. */
  get statistics(): { sessions: number; running: number; malformed: number } {
    return this.#reception.statistics
  }

  /**
   * Resolves when the nameservers know the current interfaces, or immediately if there is no nameserver.
   * While none can be reached, it waits and emits a process warning. It rejects if they refuse the
   * registration, or if the daemon is closed first.
   */
  get registered(): Promise<void> {
    return this.#registration?.registered ?? Promise.resolve()
  }

  /**
   * Provides a class with `@provides`, or a class or object under a name. A plain object exposes its
   * functions, except those whose names begin with `_`. If you provide a proxy, calls are forwarded, so one
   * service can be the front end of others, including ZeroJSON 1.0 services.
   *
   * @throws {@link ConfigurationError} if the name is taken or invalid, if nothing is exposed, or if the
   *   interface requires tokens that the daemon cannot validate.
   */
  provide(target: AnyClass | object, options?: ProvideOptions): void
  provide<T extends object>(
    name: string,
    target: abstract new (...args: never) => T,
    options?: ProvideOptions<T>,
  ): void
  provide<T extends object>(name: string, target: T, options?: ProvideOptions<T>): void
  provide(first: string | object, second?: object, third: ProvideOptions = {}): void {
    const [name, target, options] =
      typeof first === 'string' ? [first, second as object, third] : [undefined, first, second ?? {}]
    const authenticates = this.#options.authentication !== undefined
    const provided = this.#provider.provide(name, target, options, authenticates)
    this.#reception.tellOf(provided.name)
    this.#registration?.changed()
  }

  /**
   * Withdraws an interface, given by its name or as it was passed to {@link provide}. New calls are refused
   * with {@link Moved}, so located proxies use other instances. Running calls finish, and references that
   * they returned stay valid. Instances that the daemon created are disposed of once they are unused.
   * {@link registered} resolves when the nameservers have been updated.
   *
   * @returns Whether it was provided.
   */
  unprovide(target: string | object): boolean {
    const name = this.#provider.nameOf(target)
    if (name === undefined) return false
    this.#provider.withdraw(name, this.#reception.instances)
    this.#reception.tellOf(name)
    this.#registration?.changed()
    return true
  }

  /**
   * Returns the URI of an interface, given by its name or as it was provided. {@link Context.proxy} creates a
   * proxy from it. The URI contains the first advertised address and the daemon's public key.
   *
   * @throws {@link ConfigurationError} if the interface is not provided, or if the daemon listens on all
   *   interfaces and `advertise` is not set.
   */
  uriOf(target: string | object): string {
    const name = this.#provider.nameOf(target)
    if (name === undefined)
      throw new ConfigurationError('This daemon does not provide that interface or object')
    return uriAt(name, advertisedAddress(this.addresses, this.#options), this.#key ?? undefined)
  }

  /** Adds a hook that wraps every call. The first hook is the outermost. */
  use(hook: Hook): void {
    this.#provider.use(hook)
  }

  /**
   * Shuts down gracefully. The daemon stops listening, unregisters from the nameserver, and asks clients to
   * send new calls to its successor. Calls that still arrive are refused with {@link Moved}. It waits up to
   * `grace` for running calls, and disposes of the instances that it created. Further calls do nothing. With
   * libzmq as the {@link transport}, the port stays open until the end, and new clients are refused.
   *
   * @returns Resolves when the shutdown is complete. Inside a call of this daemon, it resolves when all other
   *   calls have finished, and the shutdown completes after that call has replied.
   */
  close(): Promise<void> {
    this.#closing ??= outsideCalls(() => this.#close())
    // An instance that closes the daemon while it is being disposed of must not wait for the shutdown
    if (disposing.getStore() === this) return Promise.resolve()
    const call = currentOrNone()
    return !call || call.isOver ? this.#closing : this.#closeIn(call, this.#closing)
  }

  async #closeIn({ correlationId }: CallContext, closing: Promise<void>): Promise<void> {
    // A method that has not returned its promise yet does not count as running
    await Promise.resolve()
    const { closers } = this.#reception.shutdown
    await (closers.runs(correlationId) ? Promise.race([closing, closers.wait(correlationId)]) : closing)
  }

  async #close(): Promise<void> {
    this.#reception.shutdown.begin()
    await this.#registration?.end()
    await this.#reception.shutdown.finish(this.#options.grace ?? 5000)
    clearInterval(this.#sweeper)
    await this.#introductions.close()
    this.#reception.end()
    this.#socket.close()
    await this.#served
    this.#forgetVariables()
    await disposing.run(this, async () => {
      for (const each of this.#provider.instances) await disposeOf(each)
    })
  }

  /** Calls {@link close}, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}

/** Creates the client with which a daemon calls the services whose proxies it receives. */
function clientFor(
  { certificate, context, heartbeat = HEARTBEAT }: DaemonOptions,
  reach: NetworkScope,
): Context {
  const security = certificate === undefined ? {} : { certificate }
  return new Context({
    heartbeat,
    connectTimeout: CONNECT_TIMEOUT,
    reach,
    ...security,
    ...(context && { context }),
  })
}

/** Starts to add variables to stacks if `stacks` asks for that. Resolves to a function that stops it. */
async function variablesFor(stacks: unknown): Promise<() => void> {
  if (stacks === 'variables') return watchVariables()
  if (stacks !== undefined && typeof stacks !== 'boolean')
    throw new ConfigurationError(`stacks must be true, false or 'variables'`)
  return () => undefined
}
