import {
  CURVE,
  CURVE_SERVER,
  GSSAPI,
  GSSAPI_SERVER,
  MECHANISM,
  PLAIN,
  PLAIN_SERVER,
  ZAP_DOMAIN,
  ZAP_ENFORCE_DOMAIN,
} from '../generated/constants.ts'
import { readInteger, readText } from '../io/socket-option-access.ts'
import type { Pointer } from '../types.ts'
import { SocketField } from './socket-record.ts'

/**
 * Tracks the servers of this thread, which are the sockets that authenticate their peers. A server's role is
 * whether it binds or connects. A closed server that connects still needs its keys while it lingers.
 */

/** The properties of a socket that a ZAP request includes. */
export interface ZapServer {
  readonly mechanism: string
  readonly domain: string
}

/** The options that decide how a socket authenticates. */
export interface ZapOptions extends ZapServer {
  /** Whether the socket authenticates its peers. With the NULL mechanism, this is true for both sides. */
  readonly isServer: boolean
  readonly enforcesDomain: boolean
}

const INPROC_OPTIONS: ZapOptions = { mechanism: 'NULL', domain: '', isServer: true, enforcesDomain: false }

/**
 * Whether a server binds or connects. It is `'connects'` if any socket with the same mechanism and domain has
 * ever connected.
 */
export type ServerRole = 'binds' | 'connects'

/** The name of each mechanism, and the option that makes a socket its server. */
const MECHANISMS: Readonly<Record<number, { name: string; option: number }>> = {
  [PLAIN]: { name: 'PLAIN', option: PLAIN_SERVER },
  [CURVE]: { name: 'CURVE', option: CURVE_SERVER },
  [GSSAPI]: { name: 'GSSAPI', option: GSSAPI_SERVER },
}

/**
 * The roles by server name. A role outlives its socket, because a closed socket still connects while it
 * lingers.
 */
const roles = new Map<string, ServerRole>()
/** The names of the open servers whose clients keep retrying while there is no authenticator. */
export const enforcingServers: SocketField<readonly string[]> = new SocketField()

/** Returns the mechanism and domain of a socket; null if it sends no ZAP requests. */
export function zapServerOf(socket: Pointer): ZapServer | null {
  return toServer(readZapOptions(socket))
}

function toServer({ isServer, mechanism, domain }: ZapOptions): ZapServer | null {
  return isServer && (mechanism !== 'NULL' || domain !== '') ? { mechanism, domain } : null
}

/** Returns the options of a socket, or those that would apply to an address of it. */
export function readZapOptions(socket: Pointer, address = ''): ZapOptions {
  if (address.startsWith('inproc:')) return INPROC_OPTIONS
  const known = MECHANISMS[readInteger(socket, MECHANISM) ?? 0]
  return {
    mechanism: known?.name ?? 'NULL',
    domain: readText(socket, ZAP_DOMAIN),
    isServer: !known || readInteger(socket, known.option) !== 0,
    enforcesDomain: readInteger(socket, ZAP_ENFORCE_DOMAIN) === 1,
  }
}

/** Returns a string that identifies a server. */
export function serverName({ mechanism, domain }: ZapServer): string {
  return `${mechanism} ${domain}`
}

/** Records that a socket is about to bind or connect. */
export function noteRole(socket: Pointer, options: ZapOptions, role: ServerRole): void {
  const server = toServer(options)
  if (!server) return
  const name = serverName(server)
  if (server.mechanism === 'PLAIN' || options.enforcesDomain) enforcingServers.set(socket, [name])
  if (roles.get(name) !== 'connects') roles.set(name, role)
}

/** Forgets a server whose domain is never used again. Returns its role. */
export function forgetRole(server: ZapServer): ServerRole | undefined {
  const name = serverName(server)
  const role = roles.get(name)
  roles.delete(name)
  return role
}
