import { randomUUID } from 'node:crypto'

/** The wildcard domain, whose settings apply to all domains. */
export const ALL_DOMAINS = '*'

const PRIVATE_DOMAIN_PREFIX = 'czmq.private.'

/**
 * Returns a unique, unguessable ZAP domain for one socket. The settings for all domains do not apply to it.
 */
export function newPrivateDomain(): string {
  return PRIVATE_DOMAIN_PREFIX + randomUUID()
}

/**
 * Whether a domain came from {@link newPrivateDomain}, even in another thread or for a socket that is now
 * closed.
 */
export function isPrivateDomain(domain: string): boolean {
  return domain.startsWith(PRIVATE_DOMAIN_PREFIX)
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
    const own = this.#entries.get(domain)
    if (own !== undefined || isPrivateDomain(domain)) return own ?? null
    return this.#entries.get(ALL_DOMAINS) ?? null
  }
}
