import assert from 'node:assert/strict'
import { type Authenticator, C, type Certificate, type Context, zauth } from '../../../src/index.ts'

export type Level = 'C' | 'zauth' | 'classes'

/** An authenticator of any API level. */
export interface AnyAuthenticator {
  allow(address: string): void
  deny(address: string): void
  plain(domain: string, file: string): void
  curve(domain: string, clients: string | Certificate[]): void
  close(): void
  /** The `Authenticator`, if the level is `classes`. */
  readonly object?: Authenticator
}

export function openInC({ handle }: Context): AnyAuthenticator {
  const self = C.zauth_new(handle.pointer as never)
  assert.ok(self)
  return {
    allow: (address) => C.zauth_allow(self, address),
    deny: (address) => C.zauth_deny(self, address),
    plain: (domain, file) => C.zauth_configure_plain(self, domain, '%s', file),
    curve: (domain, clients) => C.zauth_configure_curve(self, domain, '%s', String(clients)),
    close: () => C.zauth_destroy([self]),
  }
}

export function openZauth({ handle }: Context): AnyAuthenticator {
  const self = zauth.new(handle)
  return {
    allow: (address) => zauth.allow(self, address),
    deny: (address) => zauth.deny(self, address),
    plain: (domain, file) => zauth.configurePlain(self, domain, file),
    curve: (domain, clients) => zauth.configureCurve(self, domain, clients),
    close: () => zauth.destroy(self),
  }
}

export function wrapObject(object: Authenticator): AnyAuthenticator {
  return {
    allow: (address) => object.allow(address),
    deny: (address) => object.deny(address),
    plain: (domain, file) => object.plain(file, { domain }),
    curve: (domain, clients) => object.curve(clients, { domain }),
    close: () => object.close(),
    object,
  }
}
