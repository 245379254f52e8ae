import { AddressSet } from './addresses.ts'
import { DomainMap, isPrivateDomain } from './domains.ts'
import type { AllowedKeys } from './keys.ts'
import type { PasswordChecker } from './passwords.ts'
import { accepted, REFUSED, type Verdict } from './reply.ts'
import type { ZapRequest } from './request.ts'

/**
 * The access control of one context. The address is checked first: if any addresses are allowed, only those
 * pass and the denied list is ignored. Then the mechanism decides: NULL and GSSAPI pass, while PLAIN and
 * CURVE must have been configured.
 */
export class Policy {
  readonly allowed: AddressSet = new AddressSet()
  readonly denied: AddressSet = new AddressSet()
  readonly passwords: DomainMap<PasswordChecker> = new DomainMap<PasswordChecker>()
  readonly keys: DomainMap<AllowedKeys> = new DomainMap<AllowedKeys>()

  /** Decides on a request; see {@link AllowedKeys} for `batchId`. */
  decide(request: ZapRequest, batchId: number): Verdict {
    return this.#allowsAddress(request.address) ? this.#decideByMechanism(request, batchId) : REFUSED
  }

  /**
   * Whether the request's address passes, but its mechanism (PLAIN or CURVE) has not been configured yet. A
   * private domain always counts as configured, if only in an earlier authenticator.
   */
  isUnconfiguredFor({ address, domain, credentials: { mechanism } }: ZapRequest): boolean {
    if (!this.#allowsAddress(address) || isPrivateDomain(domain)) return false
    if (mechanism === 'PLAIN') return this.passwords.get(domain) === null
    return mechanism === 'CURVE' && this.keys.get(domain) === null
  }

  #allowsAddress(address: string): boolean {
    return this.allowed.empty ? !this.denied.has(address) : this.allowed.has(address)
  }

  #decideByMechanism({ domain, credentials }: ZapRequest, batchId: number): Verdict {
    switch (credentials.mechanism) {
      case 'NULL':
        return accepted('')
      case 'GSSAPI':
        return accepted(textOf(credentials.principal))
      case 'PLAIN':
        return this.passwords.get(domain)?.accepts(credentials.username, credentials.password)
          ? accepted(textOf(credentials.username))
          : REFUSED
      case 'CURVE':
        return this.#decideByKey(domain, credentials.publicKey, batchId)
    }
  }

  #decideByKey(domain: string, publicKey: string, batchId: number): Verdict {
    const metadata = this.keys.get(domain)?.lookup(publicKey, batchId)
    return metadata ? accepted(publicKey, metadata) : REFUSED
  }
}

/** Decodes bytes as a string, up to the first NUL. */
function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString().replace(/\0.*$/s, '')
}
