import { encodeKey, KEY_BYTES } from '../certificates/curve-keys.ts'

/** libzmq's request to authenticate a connecting client (ZAP 1.0, RFC 27). */
export interface ZapRequest {
  /** The id to send back with the reply. */
  readonly requestId: Uint8Array
  /** The ZAP domain of the socket that the client connects to; may be empty. */
  readonly domain: string
  /** The client's IP address. For `ipc://`, libzmq's description of the client's process. */
  readonly address: string
  /** RFC 27 specifies the client's routing id, but libzmq sends the server socket's. May be empty. */
  readonly routingId: Uint8Array
  readonly credentials: Credentials
}

/** The client's credentials, which depend on its mechanism. */
export type Credentials =
  | { readonly mechanism: 'NULL' }
  | { readonly mechanism: 'PLAIN'; readonly username: Uint8Array; readonly password: Uint8Array }
  | { readonly mechanism: 'CURVE'; readonly publicKey: string }
  | { readonly mechanism: 'GSSAPI'; readonly principal: Uint8Array }

/** A request that cannot be parsed. If it has an id, a reply can still be sent. */
export interface MalformedRequest {
  readonly malformed: string
  readonly requestId: Uint8Array | null
}

/** The version of the protocol, first in requests and replies. */
export const ZAP_VERSION = '1.0'
/** The maximum length of the ids, domains, addresses and credentials that libzmq sends. */
const MAX_FRAME_LENGTH = 255
/** The maximum length of a GSSAPI principal, which libzmq does not limit. */
const MAX_PRINCIPAL_LENGTH = 65_535

/** Parses the frames of a request, without the envelope. They are untrusted input. */
export function parseRequest(frames: readonly Uint8Array[]): ZapRequest | MalformedRequest {
  const [version, requestId, domain, address, routingId, mechanism, ...rest] = frames
  if (!version || !requestId || !domain || !address || !routingId || !mechanism)
    return { malformed: 'too few frames', requestId: requestId ?? null }
  if (decodeText(version) !== ZAP_VERSION) return { malformed: 'another version', requestId }
  if ([requestId, domain, address, routingId, mechanism].some((each) => each.length > MAX_FRAME_LENGTH))
    return { malformed: 'too long', requestId: null }
  const credentials = parseCredentials(decodeText(mechanism), rest)
  if (!credentials) return { malformed: 'bad credentials', requestId }
  return { requestId, domain: decodeText(domain), address: decodeText(address), routingId, credentials }
}

/** Whether {@link parseRequest} failed to parse the request. */
export function isMalformed(parsed: ZapRequest | MalformedRequest): parsed is MalformedRequest {
  return 'malformed' in parsed
}

function parseCredentials(mechanism: string, frames: readonly Uint8Array[]): Credentials | null {
  const [first, second] = frames
  if (mechanism === 'NULL') return frames.length === 0 ? { mechanism } : null
  if (mechanism === 'PLAIN' && first && second && frames.length === 2) return plainCredentials(first, second)
  if (!first || frames.length !== 1) return null
  if (mechanism === 'CURVE')
    return first.length === KEY_BYTES ? { mechanism, publicKey: encodeKey(first) } : null
  if (mechanism === 'GSSAPI')
    return first.length <= MAX_PRINCIPAL_LENGTH ? { mechanism, principal: first } : null
  return null
}

function plainCredentials(username: Uint8Array, password: Uint8Array): Credentials | null {
  const fits = username.length <= MAX_FRAME_LENGTH && password.length <= MAX_FRAME_LENGTH
  return fits ? { mechanism: 'PLAIN', username, password } : null
}

function decodeText(frame: Uint8Array): string {
  return Buffer.from(frame.buffer, frame.byteOffset, frame.byteLength).toString()
}
