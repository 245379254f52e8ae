import { Authenticator, C, type Context, cast, type Pull, zauth, zsocket } from '../../../src/index.ts'

/** The passwords that an authenticator accepts, as a map and as a file. */
export interface Passwords {
  readonly map: Map<string, string>
  readonly file: string
}

/** An authenticator that accepts all clients with NULL or CURVE. */
export interface AnyAuthenticator {
  acceptPasswords(passwords: Passwords): void
  denyAll(): void
  close(): void
}

/** The calls of one API level. */
export interface Api {
  attach(server: Pull, verb: 'bind' | 'connect', address: string): unknown
  start(context: Context): AnyAuthenticator
}

export const APIS = {
  Authenticator: {
    attach: (server, verb, address) => (verb === 'bind' ? server.bindSync(address) : server.connect(address)),
    start(context) {
      const authenticator = new Authenticator({ context, curve: '*' })
      return {
        acceptPasswords: ({ map }) => authenticator.plain(map),
        denyAll: () => authenticator.use(() => ({ status: 400 })),
        close: () => authenticator.close(),
      }
    },
  },
  zauth: {
    attach: (server, verb, address) => zsocket[verb](server.handle, address),
    start(context) {
      const authenticator = zauth.new(context.handle)
      zauth.configureCurve(authenticator, '*', '*')
      return {
        acceptPasswords: ({ map }) => zauth.configurePlain(authenticator, '*', map),
        denyAll: () => zauth.deny(authenticator, '127.0.0.1'),
        close: () => zauth.destroy(authenticator),
      }
    },
  },
  'C.zauth_new': {
    attach: (server, verb, address) => C[`zsocket_${verb}`](server.handle.pointer, address),
    start(context) {
      const authenticator = C.zauth_new(cast<'zctx_t'>(context.handle.pointer))
      if (!authenticator) throw new Error('The authenticator has not started')
      C.zauth_configure_curve(authenticator, '*', '*')
      return {
        acceptPasswords: ({ file }) => C.zauth_configure_plain(authenticator, '*', file),
        denyAll: () => C.zauth_deny(authenticator, '127.0.0.1'),
        close: () => C.zauth_destroy([authenticator]),
      }
    },
  },
} satisfies Record<string, Api>
