import type { IncomingMessage } from 'node:http'
import { ConfigurationError } from '../common/errors.ts'
import { GatewayKey, isLoopback, isPublic } from '../gateway/access.ts'
import { HttpFailure } from './failure.ts'
import { isSameOrigin, normaliseOrigin } from './host.ts'

/** Access control of a gateway. */
export interface GuardOptions {
  /**
   * The address to listen on. Default: 127.0.0.1. An address that other machines can reach requires `key`.
   */
  host?: string
  /** The key that requests must send as `x-czmq-key`, or as a bearer token; at least 16 characters. */
  key?: string
  /**
   * The origins of web pages that may call the gateway, such as `https://example.org`. `*` allows all
   * origins, and requires `key`. Default: only the gateway's own origin.
   */
  cors?: readonly string[]
}

/** Checks the origin and the key of requests. */
export class Guard {
  readonly #key: GatewayKey | null
  readonly #cors: readonly string[]

  /**
   * Validates and stores the gateway's access options. `key` is required if `host` is reachable from
   * other machines, or if `cors` contains `*`.
   *
   * @throws {@link ConfigurationError} if a required key is missing, the key is too short, or an origin
   *   is invalid.
   */
  constructor({ host = '127.0.0.1', key, cors = [] }: GuardOptions) {
    this.#key = key === undefined ? null : new GatewayKey(key)
    if (key === undefined && isPublic(host))
      throw new ConfigurationError(`${host} can be reached from other machines: give the gateway a key`)
    if (key === undefined && cors.includes('*'))
      throw new ConfigurationError(
        'A gateway that allows all origins needs a key. Set key, or list the origins in cors',
      )
    this.#cors = cors.map(parseOrigin)
  }

  get hasKey(): boolean {
    return this.#key !== null
  }

  /**
   * Checks the host and the origin of a request. This must precede any other processing.
   *
   * @param host - The host that the request is addressed to.
   * @throws {@link HttpFailure} 400, 403, 421.
   */
  checkOrigin({ headers }: IncomingMessage, host: string | undefined): void {
    // A gateway without a key accepts only loopback names in Host. This prevents DNS rebinding, in which Host
    // is the attacker's domain. A missing Host is safe: only HTTP/1.0 may omit it, and browsers do not use
    // HTTP/1.0
    if (!this.#key && host !== undefined) checkHost(host)
    const { origin, 'sec-fetch-site': site } = headers
    // A reverse proxy may rewrite Host, so that it no longer matches Origin. So accept a request that the
    // browser marks as `same-origin`. This is safe only with a key, because a page that reaches the proxy
    // through DNS rebinding is marked `same-origin` too
    if (this.#key && site === 'same-origin') return
    if (origin !== undefined ? !this.#allowsOrigin(origin, host) : this.#isCrossOrigin(site))
      throw new HttpFailure(
        403,
        'Pages from this origin may not use this gateway. To allow them, add the origin to the option cors',
      )
  }

  #allowsOrigin(origin: string, host: string | undefined): boolean {
    return (host !== undefined && isSameOrigin(origin, host)) || this.#isListedInCors(origin)
  }

  #isListedInCors(origin: string): boolean {
    return this.#cors.includes('*') || this.#cors.includes(origin)
  }

  #isCrossOrigin(site: unknown): boolean {
    return (site === 'cross-site' || site === 'same-site') && !this.#cors.includes('*')
  }

  /**
   * Checks the key in a request's headers, if the gateway has a key.
   *
   * @throws {@link HttpFailure} 401 if the key is missing or wrong.
   */
  checkKey({ headers }: IncomingMessage): void {
    if (!this.#key) return
    const bearer = /^Bearer +(.+)$/i.exec(headers.authorization ?? '')?.[1]
    const clientKey = headers['x-czmq-key'] ?? bearer
    if (this.#key.matches(clientKey)) return
    throw new HttpFailure(401, 'The key is missing or wrong', { 'www-authenticate': 'Bearer' })
  }

  /** Returns the CORS headers that let an allowed origin read the response. */
  corsHeaders({ headers: { origin } }: IncomingMessage): Record<string, string> {
    if (origin === undefined || !this.#isListedInCors(origin)) return {}
    return {
      'access-control-allow-origin': origin,
      'access-control-expose-headers': 'retry-after, x-correlation-id',
      vary: 'origin',
    }
  }
}

function checkHost(host: string): void {
  const isOwn = isLoopback(host)
  if (isOwn === null) throw new HttpFailure(400, 'The Host header is not a valid host')
  if (!isOwn) throw new HttpFailure(421, 'This gateway does not accept that name in the Host header')
}

function parseOrigin(text: string): string {
  const origin = normaliseOrigin(text)
  if (origin !== undefined) return origin
  throw new ConfigurationError(
    `${text} is not an origin: write it in cors as https://example.org, with a port if there is one, and without a path`,
  )
}
