import { createHash, timingSafeEqual } from 'node:crypto'
import type { IncomingMessage } from 'node:http'
import { ConfigurationError } from '../common/errors.ts'
import { HttpFailure } from './failure.ts'
import { isLoopback, isSameOrigin, originOf } from './host.ts'

/** Access control of a gateway. */
export interface GuardOptions {
  /** The address to listen on. Default: the loopback address. Any other requires a key. */
  host?: string
  /** The key that requests must send as `x-czmq-key`, or as a bearer token; at least 16 characters. */
  key?: string
  /**
   * The origins of web pages that may call, as `https://example.org`; `*` for all, if there is a key. Default: only the
   * gateway's own origin.
   */
  cors?: readonly string[]
}

const SHORTEST_KEY = 16

/** Lets requests in, or not. */
export class Guard {
  readonly #key: Buffer | null
  readonly #cors: readonly string[]

  /**
   * @throws {@link ConfigurationError} for a short key, for none where other machines or all web pages come, and for what is not an
   *   origin.
   */
  constructor({ host = '127.0.0.1', key, cors = [] }: GuardOptions) {
    if (key !== undefined && key.length < SHORTEST_KEY)
      throw new ConfigurationError(`The key of a gateway must have at least ${SHORTEST_KEY} characters`)
    if (key === undefined && isLoopback(host.replace(/^[^[]*:.*$/, '[$&]')) !== true)
      throw new ConfigurationError(`${host} can be reached from other machines: give the gateway a key`)
    if (key === undefined && cors.includes('*'))
      throw new ConfigurationError(
        'A gateway that allows all origins needs a key. Set key, or list the origins in cors',
      )
    this.#key = key === undefined ? null : sha256(key)
    this.#cors = cors.map(checkedOrigin)
  }

  /**
   * Checks where a request comes from, before anything is done for it.
   *
   * @param host - The host that it is for.
   * @throws {@link HttpFailure} 400, 403, 421.
   */
  checkOrigin({ headers }: IncomingMessage, host: string | undefined): void {
    // A page of another site whose name is made to mean this machine sends the name of that site; pages do not use HTTP/1.0, which needs none
    if (!this.#key && host !== undefined) checkHost(host)
    const { origin } = headers
    if (origin !== undefined ? !this.#allows(origin, host) : this.#isForeign(headers['sec-fetch-site']))
      throw new HttpFailure(403, 'Pages from this origin may not use this gateway')
  }

  #allows(origin: string, host: string | undefined): boolean {
    return (host !== undefined && isSameOrigin(origin, host)) || this.#isAllowed(origin)
  }

  #isAllowed(origin: string): boolean {
    return this.#cors.includes('*') || this.#cors.includes(origin)
  }

  #isForeign(site: unknown): boolean {
    return (site === 'cross-site' || site === 'same-site') && !this.#cors.includes('*')
  }

  /** @throws {@link HttpFailure} 401. */
  checkKey({ headers }: IncomingMessage): void {
    if (!this.#key) return
    const bearer = /^Bearer +(.+)$/i.exec(headers.authorization ?? '')?.[1]
    const given = headers['x-czmq-key'] ?? bearer
    if (typeof given === 'string' && timingSafeEqual(sha256(given), this.#key)) return
    throw new HttpFailure(401, 'The key is missing or wrong', { 'www-authenticate': 'Bearer' })
  }

  /** What tells browsers which pages may read the answer. */
  corsHeaders({ headers: { origin } }: IncomingMessage): Record<string, string> {
    if (origin === undefined || !this.#isAllowed(origin)) return {}
    return {
      'access-control-allow-origin': origin,
      'access-control-expose-headers': 'x-correlation-id',
      vary: 'origin',
    }
  }
}

function checkHost(host: string): void {
  const isOwn = isLoopback(host)
  if (isOwn === null) throw new HttpFailure(400, 'The Host header is not a host')
  if (!isOwn) throw new HttpFailure(421, 'This gateway does not accept that name in the Host header')
}

function checkedOrigin(text: string): string {
  const origin = originOf(text)
  if (origin !== undefined) return origin
  throw new ConfigurationError(
    `${text} is not an origin: write it in cors as https://example.org, with a port if there is one, and without a path`,
  )
}

function sha256(text: string): Buffer {
  return createHash('sha256').update(text).digest()
}
