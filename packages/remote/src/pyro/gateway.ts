import { hostname } from 'node:os'
import type { ConnectionOptions, TlsOptions } from 'node:tls'
import type { Context } from '../client/context.ts'
import { ConfigurationError } from '../common/errors.ts'
import { checkOptions, NUMBER, OBJECT, type OptionNames, TEXT, TIME } from '../common/options.ts'
import { checkFindsServices, checkPort, GatewayKey, isPublic } from '../gateway/access.ts'
import { Services } from '../gateway/services.ts'
import { interfaceName } from '../interface/expose.ts'
import { GatewayAccess } from './gateway-access.ts'
import { LIMIT } from './options.ts'
import { Listener } from './serving/listener.ts'
import { advertised, bareHost, isWildcard, type Location, uriAt } from './uri.ts'

/** Options of a {@link PyroGateway}. Times are in milliseconds. */
export interface PyroGatewayOptions {
  /** The client whose nameservers, certificate, token and hooks the gateway uses. It is not closed with the gateway. */
  context: Context
  /** The address to listen on. Default: 127.0.0.1 and ::1. Others need `key`, or `tls` with `requestCert` and `ca`. */
  host?: string
  /** Default: a free one. On 9090, Python finds the gateway as its nameserver without any setting. */
  port?: number
  /** `host` or `host:port` for the URIs that the gateway hands out. Default: the address that the caller used. */
  advertise?: string
  /** The names of the interfaces to expose. Default: all except nameservers and authenticators. */
  names?: RegExp
  /** The key that Python must send as `proxy._pyroHandshake = {'key': …}`; at least 16 characters. */
  key?: string
  /** Options of `tls.createServer`. Its certificate and `ca` are also used to call Python's callbacks. */
  tls?: TlsOptions
  /** How long a call may take. Default: no limit, as in Pyro. */
  timeout?: number
  /** How long {@link PyroGateway.close} waits for calls and streams. Default: 5000. */
  grace?: number
  /** The maximum size of a call in bytes, before and after decompression. Default: 16 MiB. */
  maxMessageSize?: number
  /** The maximum number of connections. Each Pyro proxy has one. Default: 100. */
  maxConnections?: number
}

const OPTIONS: OptionNames<PyroGatewayOptions> = {
  advertise: TEXT,
  context: OBJECT,
  grace: TIME,
  host: TEXT,
  key: TEXT,
  maxConnections: LIMIT,
  maxMessageSize: LIMIT,
  names: OBJECT,
  port: NUMBER,
  timeout: TIME,
  tls: OBJECT,
}

/**
 * Lets unchanged Pyro5 programs call the services of a nameserver. The id of an object is the name of an interface.
 *
 * @example
 * ```ts
 * await using gateway = await PyroGateway.start({ context: new Context({ nameserver }), port: 9090 })
 * // Python: Pyro5.api.Proxy('PYRONAME:com.foo.stock').price(symbol='ZMQ')
 * ```
 */
export class PyroGateway {
  readonly #listener: Listener
  readonly #access: GatewayAccess
  readonly #location: Location
  readonly #grace: number
  #closed: Promise<void> | undefined

  private constructor(listener: Listener, access: GatewayAccess, options: PyroGatewayOptions) {
    const host = bareHost(options.host) ?? '127.0.0.1'
    this.#listener = listener
    this.#access = access
    this.#location = advertised(options.advertise, {
      host: isWildcard(host) ? hostname() : host,
      port: listener.port,
    })
    this.#grace = options.grace ?? 5000
  }

  /**
   * Starts a gateway.
   *
   * @throws {@link ConfigurationError} (rejects with) if other machines would reach it without a key or client certificates;
   *   the errors of `listen` in Node.
   */
  static async start(given: PyroGatewayOptions): Promise<PyroGateway> {
    const options = checkOptions('A Pyro gateway', given, OPTIONS)
    check(options)
    const { context, names, advertise, tls, port = 0, timeout = Number.POSITIVE_INFINITY } = options
    const { maxMessageSize = 16 * 2 ** 20, maxConnections = 100 } = options
    const access = new GatewayAccess({
      context,
      services: new Services(context, names),
      key: options.key === undefined ? null : new GatewayKey(options.key),
      advertise,
      maxMessageSize,
      tls: tls && clientTls(tls),
    })
    const listener = await Listener.start({
      host: bareHost(options.host),
      port,
      tls,
      timeout,
      maxMessageSize,
      maxConnections,
      admit: (greeting, caller) => access.admit(greeting, caller),
    })
    return new PyroGateway(listener, access, options)
  }

  /** The port that it listens on. */
  get port(): number {
    return this.#listener.port
  }

  /** The Pyro URI of an interface: `PYRO:com.foo.stock@127.0.0.1:9090`. */
  uri(name: string): string {
    return uriAt(interfaceName(name), this.#location)
  }

  /** Stops accepting connections, gives calls and streams the time of `grace` to finish, and ends all sessions. */
  close(): Promise<void> {
    this.#closed ??= this.#listener.close(this.#grace).then(() => this.#access.close())
    return this.#closed
  }

  /** {@link close}, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}

function check({ context, host, port = 0, key, tls, advertise }: PyroGatewayOptions): void {
  if (context === undefined) throw new ConfigurationError('A Pyro gateway needs the option context')
  checkPort(port)
  checkFindsServices(context)
  advertised(advertise, { host: '', port: 1 })
  // Without `ca`, Node accepts the certificates of all public authorities
  const checksClients =
    tls?.requestCert === true && (tls.rejectUnauthorized ?? true) === true && Boolean(tls.ca)
  if (host !== undefined && isPublic(host) && key === undefined && !checksClients)
    throw new ConfigurationError(
      `${host} can be reached from other machines: give the gateway a key, or tls with requestCert and ca`,
    )
}

/** With `PYRO_SSL`, the daemons of Python's callbacks use TLS, too. Their certificates are always checked. */
function clientTls({ key, cert, pfx, passphrase, ca, crl }: TlsOptions): ConnectionOptions {
  return { key, cert, pfx, passphrase, ca, crl }
}
