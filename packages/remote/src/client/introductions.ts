import { AccessDenied, BadRequest } from '../common/errors.ts'
import { isLocal, splitKey } from '../transport/curve.ts'
import { type NetworkScope, outOfReach, reaches } from '../transport/network-scope.ts'
import { addressesOf } from '../transport/uri.ts'
import { call } from './proxy.ts'

/** Creates proxies from URIs. */
interface Client {
  proxy(uri: string): object
  close(): Promise<void>
}

const LONGEST = 4096

/**
 * Shorter than a caller's default timeout of 5000 ms, so that the caller learns that the service is not
 * available.
 */
export const CONNECT_TIMEOUT = 2000

/**
 * Connects to services that peers have introduced by passing their proxies. The URIs are from peers, so
 * separate clients use them. These clients have no token that a foreign service could get, and connect only
 * to addresses that the peer could reach itself.
 */
export class Introductions {
  readonly #make: (where: NetworkScope) => Client
  readonly #isSecured: boolean
  readonly #clients = new Map<NetworkScope, Client>()
  #closed = false

  /** @param isSecured - Whether there is a certificate. Then services on other machines need a key. */
  constructor(isSecured: boolean, make: (where: NetworkScope) => Client) {
    this.#isSecured = isSecured
    this.#make = make
  }

  /**
   * Returns the proxy for an introduction by a peer in the given scope. The proxy connects on its first call.
   * Throws for input that no correct peer sends, such as a local address from a peer on another machine.
   */
  proxyFor({ proxy: uri, wants }: Readonly<Record<string, unknown>>, where: NetworkScope): object {
    if (typeof uri !== 'string' || uri.length > LONGEST || this.#closed)
      throw new BadRequest('The proxy is malformed')
    const hidden = addressesOf(uri).find((each) => !reaches(where, splitKey(each).endpoint))
    if (hidden !== undefined) throw outOfReach(hidden)
    const keyless = addressesOf(uri).find((each) => !isLocal(each) && splitKey(each).key === undefined)
    if (this.#isSecured && keyless !== undefined)
      throw new AccessDenied(
        `${uri} has no key. A context with a certificate connects only to addresses that end with #<key>`,
      )
    const made = this.#clientFor(where).proxy(uri)
    return typeof wants === 'string' ? call(made, { wants }) : made
  }

  #clientFor(where: NetworkScope): Client {
    const known = this.#clients.get(where)
    if (known) return known
    const made = this.#make(where)
    this.#clients.set(where, made)
    return made
  }

  async close(): Promise<void> {
    this.#closed = true
    for (const each of this.#clients.values()) await each.close()
  }
}
