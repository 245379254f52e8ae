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

/** Whether the socket is the side that authenticates its peers. With the NULL mechanism, both sides do. */
export function isServer(socket: Pointer): boolean {
  const mechanism = MECHANISMS[readInteger(socket, MECHANISM) ?? 0]
  return mechanism === undefined || readInteger(socket, mechanism.option) !== 0
}

/** Returns the mechanism and domain of a socket; null if it sends no ZAP requests. */
export function zapServerOf(socket: Pointer): ZapServer | null {
  if (!isServer(socket)) return null
  const server = readZapOptions(socket)
  return server.mechanism === 'NULL' && server.domain === '' ? null : server
}

/** Returns the mechanism and domain of any socket. */
export function readZapOptions(socket: Pointer): ZapServer {
  const mechanism = MECHANISMS[readInteger(socket, MECHANISM) ?? 0]?.name ?? 'NULL'
  return { mechanism, domain: readText(socket, ZAP_DOMAIN) }
}

/** Returns a string that identifies a server. */
export function serverName({ mechanism, domain }: ZapServer): string {
  return `${mechanism} ${domain}`
}

/** Records that a socket is about to bind or connect. */
export function noteRole(socket: Pointer, address: string, role: ServerRole): void {
  const server = address.startsWith('inproc://') ? null : zapServerOf(socket)
  if (!server) return
  const name = serverName(server)
  if (server.mechanism === 'PLAIN' || readInteger(socket, ZAP_ENFORCE_DOMAIN) === 1)
    enforcingServers.set(socket, [name])
  if (roles.get(name) !== 'connects') roles.set(name, role)
}

/** Forgets a server whose domain is never used again. Returns its role. */
export function forgetRole(server: ZapServer): ServerRole | undefined {
  const name = serverName(server)
  const role = roles.get(name)
  roles.delete(name)
  return role
}
