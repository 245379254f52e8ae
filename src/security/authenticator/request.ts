import type { Verdict } from '../../zap/reply.ts'
import type { Credentials, ZapRequest } from '../../zap/request.ts'

/** A security mechanism. */
export type Mechanism = 'NULL' | 'PLAIN' | 'CURVE' | 'GSSAPI'

/** The fields of every authentication request. */
interface CommonRequest {
  /** The ZAP domain of the socket that the client wants to connect to; may be empty. */
  readonly domain: string
  /** The client's IP address. */
  readonly address: string
  /**
   * The routing id of the server socket that the client wants to connect to; may be empty. libzmq never
   * reports the client's own routing id.
   */
  readonly routingId: Buffer
  /** Whether the configuration accepts the client; `false` if nothing is configured for its mechanism. */
  readonly accepted: boolean
  /** The `'User-Id'` that the application will receive, unless the handler overrides it. */
  readonly userId: string
  /** The metadata that the application will receive, unless the handler overrides it. */
  readonly metadata: Readonly<Record<string, string>>
}

/** The request of a client that uses no security mechanism. */
export interface NullRequest extends CommonRequest {
  /** `'NULL'`. */
  readonly mechanism: 'NULL'
}

/** The request of a client that has sent a user name and a password. */
export interface PlainRequest extends CommonRequest {
  /** `'PLAIN'`. */
  readonly mechanism: 'PLAIN'
  /** The user name that the client sent. */
  readonly username: string
  /** The password that the client sent. It is hidden from `console.log` and JSON. */
  readonly password: string
}

/** The request of a client that has proved that it has the secret key for its public key. */
export interface CurveRequest extends CommonRequest {
  /** `'CURVE'`. */
  readonly mechanism: 'CURVE'
  /** The client's public key, as 40 characters of Z85. */
  readonly publicKey: string
}

/** The request of a client that Kerberos has authenticated. */
export interface GssapiRequest extends CommonRequest {
  /** `'GSSAPI'`. */
  readonly mechanism: 'GSSAPI'
  /** The client's Kerberos principal. */
  readonly principal: string
}

/** The request that a handler decides on. */
export type AuthenticationRequest = NullRequest | PlainRequest | CurveRequest | GssapiRequest

/** Creates the request object that a handler receives. */
export function toHandlerRequest(request: ZapRequest, verdict: Verdict): AuthenticationRequest {
  const { domain, address, routingId, credentials } = request
  const shown = visibleCredentials(credentials)
  return Object.defineProperties(
    {
      domain,
      address,
      routingId: Buffer.from(routingId),
      accepted: verdict.status === 200,
      userId: verdict.userId,
      metadata: Object.fromEntries(verdict.metadata),
      ...shown,
    },
    credentials.mechanism === 'PLAIN' ? { password: { value: decodeText(credentials.password) } } : {},
  ) as AuthenticationRequest
}

/** Returns the user id that a client's credentials imply. */
export function userIdOf(credentials: Credentials): string {
  switch (credentials.mechanism) {
    case 'NULL':
      return ''
    case 'PLAIN':
      return decodeText(credentials.username)
    case 'CURVE':
      return credentials.publicKey
    case 'GSSAPI':
      return decodeText(credentials.principal)
  }
}

function visibleCredentials(credentials: Credentials): object {
  const { mechanism } = credentials
  if (mechanism === 'PLAIN') return { mechanism, username: decodeText(credentials.username) }
  if (mechanism === 'GSSAPI') return { mechanism, principal: decodeText(credentials.principal) }
  return credentials
}

function decodeText(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString()
}
