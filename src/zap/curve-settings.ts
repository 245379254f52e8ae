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
  usesDomainKeys?: boolean
  readonly handler: Handler | null
  /** False once the socket is closed. A closed socket may still authenticate peers while it lingers. */
  isOpen: boolean
}

/** The settings that apply to the clients of one CURVE socket. */
export interface AppliedSettings<Keys, Handler> {
  readonly keys: Keys | null
  /** The `curveServer` socket that applies. If it has a handler, clients must pass that check too. */
  readonly server: CurveServer<Keys, Handler> | null
}

/**
 * Decides which CURVE settings, such as the allowed client keys, apply to a socket. The agent thread
 * uses one instance to authenticate clients. The program's thread uses another to detect conflicts.
 *
 * - A socket configured by `curveServer` has its own settings. Setting keys for its `zapDomain` later
 *   replaces the socket's allowed keys. Setting keys for all domains does not affect the socket.
 * - Any other socket uses the keys of its domain, or else the keys for all domains. If neither is set,
 *   it uses the settings of the oldest open `curveServer` socket with the same `zapDomain`.
 */
export class CurveSettings<Keys, Handler> {
  readonly #keys = new DomainMap<Keys>()
  readonly #noKeys: Keys
  /** The `curveServer` sockets by private domain, oldest first. */
  readonly #servers = new Map<string, CurveServer<Keys, Handler>>()
  /** The open ones among them by name, oldest first. */
  readonly #openByName = new Map<string, CurveServer<Keys, Handler>[]>()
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
  listOpen(name: string): readonly CurveServer<Keys, Handler>[] {
    return this.#openByName.get(name) ?? []
  }

  /** Converts a socket's domain in libzmq to the `zapDomain` that the program sees. */
  nameOf(domain: string): string {
    return this.#servers.get(domain)?.name ?? nameInDomain(domain)
  }

  add(server: CurveServer<Keys, Handler>): void {
    this.#servers.set(server.domain, server)
    if (!server.isOpen) return
    const named = this.#openByName.get(server.name)
    if (named) named.push(server)
    else this.#openByName.set(server.name, [server])
  }

  update(domain: string, { name, isOpen }: { name: string; isOpen: boolean }): void {
    const server = this.#servers.get(domain)
    if (!server) return
    this.#removeFromOpen(server)
    Object.assign(server, { name, isOpen, usesDomainKeys: server.usesDomainKeys && server.name === name })
    if (isOpen)
      this.#openByName.set(
        name,
        this.list().filter((each) => each.isOpen && each.name === name),
      )
  }

  #removeFromOpen(server: CurveServer<Keys, Handler>): void {
    const others = this.listOpen(server.name).filter((each) => each !== server)
    if (others.length > 0) this.#openByName.set(server.name, others)
    else this.#openByName.delete(server.name)
  }

  remove(domain: string): void {
    const server = this.#servers.get(domain)
    if (server) this.#removeFromOpen(server)
    this.#servers.delete(domain)
    this.#keys.set(domain, null)
  }

  /**
   * Removes a server, but remembers its private domain so that handshakes still in progress are refused.
   * Those handshakes would otherwise be checked against the keys for the server's `zapDomain`.
   */
  retire(domain: string): void {
    this.remove(domain)
    const [oldest = ''] = this.#retired.add(domain)
    if (this.#retired.size > MAX_RETIRED_SERVERS) this.#retired.delete(oldest)
  }

  isRetired(domain: string): boolean {
    return this.#retired.has(domain)
  }

  /**
   * Sets the allowed clients of the domain `name`, and of each `curveServer` socket with that
   * `zapDomain`.
   */
  setKeys(name: string, keys: Keys | null): void {
    this.#keys.set(name, keys)
    if (name === ALL_DOMAINS) return
    for (const each of this.#servers.values())
      if (each.name === name)
        Object.assign(each, { keys: keys ?? this.#noKeys, usesDomainKeys: keys !== null })
  }

  /** Forgets all allowed clients, so that a new authenticator does not inherit them from a closed one. */
  clearKeys(): void {
    this.#keys.clear()
    for (const each of this.#servers.values()) Object.assign(each, { keys: null, usesDomainKeys: false })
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

  /** Returns the settings that apply to a socket. `domain` is the ZAP domain that is set in libzmq. */
  resolve(domain: string): AppliedSettings<Keys, Handler> {
    const own = this.#servers.get(domain)
    if (own) return { keys: own.keys, server: own }
    if (this.isRetired(domain)) return { keys: null, server: null }
    // An authenticator from `zauth.new` does not track `curveServer` sockets, so `domain` may still be such
    // a socket's private domain. In that case, use the keys of the `zapDomain` embedded in `domain`
    const name = nameInDomain(domain)
    if (name !== domain) return { keys: this.#keys.getOwn(name), server: null }
    const keys = this.#keys.get(name)
    const [server = null] = this.listOpen(name)
    if (keys === null) return { keys: server?.keys ?? null, server }
    // If `setKeys` has overridden the keys of the domain's `curveServer` socket, return that socket too.
    // Its handler still applies to the other sockets in the domain
    return { keys, server: server?.usesDomainKeys ? server : null }
  }

  /**
   * Whether a domain is private, or uses the settings of a `curveServer` socket. In such a domain, the
   * authenticator's shared handler cannot accept a client that the keys do not allow.
   */
  isReserved(domain: string): boolean {
    return isPrivateDomain(domain) || this.resolve(domain).server !== null
  }
}
