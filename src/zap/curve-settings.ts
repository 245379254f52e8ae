import { ALL_DOMAINS, DomainMap, isPrivateDomain, nameInDomain } from './domains.ts'

/** The maximum number of closed servers that are remembered. */
const MAX_RETIRED_SERVERS = 10_000

/** The settings of a socket that `curveServer` has configured. */
export interface CurveServer<Keys, Handler> {
  /** The unique ZAP domain that identifies this socket in libzmq (its "private domain"). */
  readonly domain: string
  /** The socket's `zapDomain`, as the program sees it. Other sockets may have the same name. */
  name: string
  /**
   * The keys of the allowed clients. Reset to null when a new authenticator replaces the previous
   * authenticator.
   */
  keys: Keys | null
  /** Whether `keys` comes from a later `setKeys` call for `name`, instead of from `curveServer`. */
  followsName?: boolean
  readonly handler: Handler | null
  /** False once the socket is closed. It may still linger, and authenticate peers. */
  isOpen: boolean
}

/** The settings that apply to the clients of one CURVE socket. */
export interface AppliedSettings<Keys, Handler> {
  readonly keys: Keys | null
  /** The `curveServer` socket whose handler, if it has one, must also accept the client. */
  readonly server: CurveServer<Keys, Handler> | null
}

/**
 * Decides which CURVE settings apply to a socket. The agent uses this class to authenticate clients, and the
 * program's thread has a copy to find conflicts.
 *
 * - A socket that `curveServer` has configured has its own settings. Keys that are later set for its
 *   `zapDomain` replace its keys. Keys that are set for all domains do not.
 * - Any other socket uses the keys of its domain, or else the keys for all domains. If neither is set, it
 *   uses the settings of the oldest open `curveServer` socket with the same `zapDomain`.
 */
export class CurveSettings<Keys, Handler> {
  readonly #keys = new DomainMap<Keys>()
  readonly #noKeys: Keys
  /** The `curveServer` sockets by private domain, oldest first. */
  readonly #servers = new Map<string, CurveServer<Keys, Handler>>()
  /** The private domains of closed servers. libzmq may still finish their handshakes. */
  readonly #retired = new Set<string>()

  /** Creates empty settings. `noKeys` is the value of type `Keys` that allows no client. */
  constructor(noKeys: Keys) {
    this.#noKeys = noKeys
  }

  /** Returns the `curveServer` socket whose private domain is `domain`. */
  serverOf(domain: string): CurveServer<Keys, Handler> | undefined {
    return this.#servers.get(domain)
  }

  /** Returns the `curveServer` sockets, oldest first. */
  list(): CurveServer<Keys, Handler>[] {
    return [...this.#servers.values()]
  }

  /** Returns the open `curveServer` sockets that have this name, oldest first. */
  listOpen(name: string): CurveServer<Keys, Handler>[] {
    return this.list().filter((each) => each.isOpen && each.name === name)
  }

  /** Converts a socket's domain in libzmq to the `zapDomain` that the program sees. */
  nameOf(domain: string): string {
    return this.#servers.get(domain)?.name ?? nameInDomain(domain)
  }

  add(server: CurveServer<Keys, Handler>): void {
    this.#servers.set(server.domain, server)
  }

  update(domain: string, { name, isOpen }: { name: string; isOpen: boolean }): void {
    const server = this.#servers.get(domain)
    if (server)
      Object.assign(server, { name, isOpen, followsName: server.followsName && server.name === name })
  }

  remove(domain: string): void {
    this.#servers.delete(domain)
    this.#keys.set(domain, null)
  }

  /**
   * Removes a server, but remembers its private domain in order to refuse handshakes that are still in
   * progress. Without this record, they would be checked against the keys for the server's `zapDomain`.
   */
  retire(domain: string): void {
    this.remove(domain)
    const [oldest = ''] = this.#retired.add(domain)
    if (this.#retired.size > MAX_RETIRED_SERVERS) this.#retired.delete(oldest)
  }

  isRetired(domain: string): boolean {
    return this.#retired.has(domain)
  }

  /** Sets the allowed clients of a domain, and of the `curveServer` sockets with that name. */
  setKeys(name: string, keys: Keys | null): void {
    this.#keys.set(name, keys)
    if (name === ALL_DOMAINS) return
    for (const each of this.#servers.values())
      if (each.name === name) Object.assign(each, { keys: keys ?? this.#noKeys, followsName: keys !== null })
  }

  /** Forgets all allowed clients, because they are valid only as long as their authenticator is open. */
  clearKeys(): void {
    this.#keys.clear()
    for (const each of this.#servers.values()) Object.assign(each, { keys: null, followsName: false })
  }

  /** Whether keys were set for exactly this domain. The keys for all domains are not used as a fallback. */
  hasKeys(name: string): boolean {
    return this.#keys.getOwn(name) !== null
  }

  /**
   * Returns the keys of a domain, or else the keys for all domains, or null. It ignores `curveServer`
   * sockets.
   */
  keysOf(name: string): Keys | null {
    return this.#keys.get(name)
  }

  /** Returns the settings of a socket, by its domain in libzmq. */
  resolve(domain: string): AppliedSettings<Keys, Handler> {
    const own = this.#servers.get(domain)
    if (own) return { keys: own.keys, server: own }
    if (this.isRetired(domain)) return { keys: null, server: null }
    // An authenticator from `zauth.new` has no records of `curveServer` sockets. For such a socket, extract
    // the `zapDomain` from the private domain, and use the keys that were set for that `zapDomain`
    const name = nameInDomain(domain)
    if (name !== domain) return { keys: this.#keys.getOwn(name), server: null }
    const keys = this.#keys.get(name)
    const [server = null] = this.listOpen(name)
    if (keys === null) return { keys: server?.keys ?? null, server }
    // If these keys have replaced the keys of a `curveServer` socket, that socket's handler still applies to
    // the other sockets in the domain
    return { keys, server: server?.followsName ? server : null }
  }

  /**
   * Whether a domain is private, or uses the settings of a `curveServer` socket. In such a domain, the
   * authenticator's shared handler cannot accept a client that the keys do not allow.
   */
  isReserved(domain: string): boolean {
    return isPrivateDomain(domain) || this.resolve(domain).server !== null
  }
}
