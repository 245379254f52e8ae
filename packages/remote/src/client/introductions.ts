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
 * The connect timeout for services whose proxies a peer has sent. It is shorter than the default call timeout
 * of 5000 ms, so that the peer's call fails with `ServiceNotAvailable` before it times out.
 */
export const INTRODUCTION_CONNECT_TIMEOUT_MS = 2000

/**
 * Connects to services that peers have introduced by passing their proxies. The URIs are untrusted, so
 * separate clients connect to them. These clients have no token, so none can leak to such a service. They
 * connect only to addresses that the peer could reach itself.
 */
export class Introductions {
  readonly #createClient: (scope: NetworkScope) => Client
  readonly #isSecured: boolean
  readonly #clients = new Map<NetworkScope, Client>()
  #isClosed = false

  /** @param isSecured - Whether there is a certificate. Then services on other machines need a key. */
  constructor(isSecured: boolean, createClient: (scope: NetworkScope) => Client) {
    this.#isSecured = isSecured
    this.#createClient = createClient
  }

  /**
   * Returns the proxy for an introduction by a peer in the given scope. The proxy connects on its first call.
   * Throws for input that no correct peer sends, such as a local address from a peer on another machine.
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
    const made = this.#clientFor(scope).proxy(uri)
    return typeof wants === 'string' ? call(made, { wants }) : made
  }

  #clientFor(scope: NetworkScope): Client {
    const known = this.#clients.get(scope)
    if (known) return known
    const made = this.#createClient(scope)
    this.#clients.set(scope, made)
    return made
  }

  async close(): Promise<void> {
    this.#isClosed = true
    for (const each of this.#clients.values()) await each.close()
  }
}
