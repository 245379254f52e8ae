import { AccessDenied, BadRequest } from '../common/errors.ts'
import { isLocal, splitKey } from '../transport/curve.ts'
import { canReach, createOutOfReachError, type NetworkScope } from '../transport/network-scope.ts'
import { getUriAddresses } from '../transport/uri.ts'
import { call } from './proxy.ts'

/** Creates proxies from URIs. */
interface Client {
  proxy(uri: string): object
  close(): Promise<void>
}

const MAX_URI_LENGTH = 4096

/**
 * The connect timeout for a proxy that a peer has passed as a value. It is shorter than the default call
 * timeout of 5000 ms. So if the proxy's service is unreachable, the peer gets `ServiceNotAvailable` and not a
 * timeout.
 */
export const INTRODUCTION_CONNECT_TIMEOUT_MS = 2000

/**
 * Creates the proxies for introductions. An introduction is a proxy of a third service that a peer has passed
 * as a value; it arrives as a URI.
 *
 * These URIs are untrusted, so separate clients connect to them. Those clients have no token that could leak
 * to the third service, and connect only to addresses that the peer could reach itself.
 */
export class Introductions {
  readonly #createClient: (scope: NetworkScope) => Client
  readonly #isSecured: boolean
  readonly #clients = new Map<NetworkScope, Client>()
  #isClosed = false

  /**
   * @param isSecured - Whether the owner has a certificate. If so, addresses on other machines must include a
   *   public key.
   */
  constructor(isSecured: boolean, createClient: (scope: NetworkScope) => Client) {
    this.#isSecured = isSecured
    this.#createClient = createClient
  }

  /**
   * Returns a proxy for the URI that a peer has sent; `scope` is that peer's location. The proxy connects on
   * its first call. Throws for input that no correct peer sends, such as a local address from a peer on
   * another machine.
   */
  proxyFor({ proxy: uri, wants }: Readonly<Record<string, unknown>>, scope: NetworkScope): object {
    if (typeof uri !== 'string' || uri.length > MAX_URI_LENGTH || this.#isClosed)
      throw new BadRequest('The proxy is malformed')
    const unreachable = getUriAddresses(uri).find((each) => !canReach(scope, splitKey(each).endpoint))
    if (unreachable !== undefined) throw createOutOfReachError(unreachable)
    const keyless = getUriAddresses(uri).find((each) => !isLocal(each) && splitKey(each).key === undefined)
    if (this.#isSecured && keyless !== undefined)
      throw new AccessDenied(
        `${uri} has no key. A context with a certificate connects only to addresses that end with #<key>`,
      )
    const proxy = this.#clientFor(scope).proxy(uri)
    return typeof wants === 'string' ? call(proxy, { wants }) : proxy
  }

  #clientFor(scope: NetworkScope): Client {
    const cachedClient = this.#clients.get(scope)
    if (cachedClient) return cachedClient
    const client = this.#createClient(scope)
    this.#clients.set(scope, client)
    return client
  }

  async close(): Promise<void> {
    this.#isClosed = true
    for (const each of this.#clients.values()) await each.close()
  }
}
