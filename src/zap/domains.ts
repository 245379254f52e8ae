import { randomUUID } from 'node:crypto'

/**
 * The domain is the only field of a ZAP request that identifies the socket. So `curveServer` gives each
 * socket a unique, private domain in libzmq.
 *
 * If the program has set `zapDomain`, the private domain begins with that name, followed by a NUL byte.
 * C code stops reading at the NUL, so it sees only the name. Any ZAP agent can also recover the name
 * from a request.
 */

/** The wildcard domain, whose settings apply to all domains. */
export const ALL_DOMAINS = '*'

const PRIVATE_PREFIX = 'czmq.private.'
const NAME_END = `\0${PRIVATE_PREFIX}`
const MAX_DOMAIN_BYTES = 255

/**
 * Returns a unique, unguessable ZAP domain for one socket. The domain begins with `name`, unless `name` is
 * null or the result would exceed `MAX_DOMAIN_BYTES`.
 */
export function newPrivateDomain(name: string | null): string {
  const unnamed = PRIVATE_PREFIX + randomUUID()
  const named = `${name}\0${unnamed}`
  return name === null || Buffer.byteLength(named) > MAX_DOMAIN_BYTES ? unnamed : named
}

/**
 * Whether a domain has the format that {@link newPrivateDomain} produces. This also recognises the
 * domains of closed sockets and of other threads. Settings for `'*'` do not apply to a private domain.
 */
export function isPrivateDomain(domain: string): boolean {
  return domain.startsWith(PRIVATE_PREFIX) || domain.includes(NAME_END)
}

/**
 * Returns the name that a private domain begins with. A domain without such a prefix is returned unchanged.
 */
export function nameInDomain(domain: string): string {
  const end = domain.indexOf(NAME_END)
  return end === -1 ? domain : domain.slice(0, end)
}

/**
 * One value per domain. A domain without a value falls back to the value for all domains, unless it is
 * private.
 */
export class DomainMap<T> {
  readonly #entries = new Map<string, T>()

  set(domain: string, value: T | null): void {
    const key = domain === '' ? ALL_DOMAINS : domain
    if (value === null) this.#entries.delete(key)
    else this.#entries.set(key, value)
  }

  get(domain: string): T | null {
    return this.getOwn(domain) ?? (isPrivateDomain(domain) ? null : this.getOwn(ALL_DOMAINS))
  }

  /** Like {@link get}, but does not fall back to the value for all domains. */
  getOwn(domain: string): T | null {
    return this.#entries.get(domain) ?? null
  }
}
