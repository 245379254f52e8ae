import { isDeepStrictEqual } from 'node:util'
import { warnNow } from '../../common/warnings.ts'
import { type CurveEndpoint, warnOfEndpoint } from '../../guards/endpoint-security.ts'
import { ANY_CURVE_CLIENT } from '../../guards/missed-restrictions.ts'
import type { KeySource } from '../../raw/threads/zap-commands.ts'
import { restrictionsByContext } from '../../raw/threads/zap-restrictions.ts'
import type { Handler } from './agent-port.ts'

/** Warnings about CURVE servers that share a `zapDomain` with a socket that `curveServer` has configured. */

/** The settings that decide which clients a server accepts. Without keys, the server accepts no client. */
export interface Admission {
  readonly keys: KeySource
  readonly handler: Handler | null
}

/** An endpoint of one of the CURVE servers that share a `zapDomain`. */
export interface Member extends CurveEndpoint, Admission {
  /**
   * When the server's `zapDomain` was set: `before` or `after` the call to `curveServer`. `byOptions` means
   * that the server was configured through socket options, without `curveServer`.
   */
  readonly joined: 'byOptions' | 'before' | 'after'
}

/** Whether `actual` may accept a client that `wanted` is set up to refuse. */
function isMorePermissive(actual: Admission, wanted: Admission): boolean {
  const keys = actual.keys
  const limit = wanted.keys
  if (keys === null || limit === null) return false
  if (wanted.handler !== null && wanted.handler !== actual.handler) return true
  if (limit === 'any' || keys === 'any') return limit !== 'any'
  if ('keys' in keys && 'keys' in limit) return [...keys.keys.keys()].some((key) => !limit.keys.has(key))
  return !isDeepStrictEqual(keys, limit)
}

function describeClients({ keys, handler, socket }: Member): string {
  if (keys === null) return 'no client'
  const hasChecks = handler !== null || restrictionsByContext.get(socket.context)?.hasSharedChecks
  const condition = hasChecks ? ' (subject to its handlers and address lists)' : ''
  if (keys === 'any') return ANY_CURVE_CLIENT + condition
  if ('directory' in keys) return `the clients in ${JSON.stringify(keys.directory)}${condition}`
  return `${keys.keys.size} listed ${keys.keys.size === 1 ? 'key' : 'keys'}${condition}`
}

function warn(member: Member, cause: string): void {
  warnOfEndpoint(member.socket, member.address, `accepts ${describeClients(member)}, because ${cause}`)
}

/**
 * Warns if the server `member` accepts clients that other settings for its domain `name` would reject.
 *
 * @param setting - The keys that the authenticator allows in that domain. If the domain has no setting,
 *   the keys for the domain `'*'`.
 * @param servers - Returns the settings of the open `curveServer` sockets in that domain.
 */
export function checkMember(
  member: Member,
  { name, setting, servers }: { name: string; setting: KeySource; servers: () => readonly Admission[] },
): void {
  if (member.joined === 'before') return

  const domain = `the zapDomain ${JSON.stringify(name)}`
  const ignoresServer = member.keys === 'any' && servers().some((each) => isMorePermissive(member, each))
  if (
    member.joined === 'after' &&
    (ignoresServer || isMorePermissive(member, { keys: setting, handler: null }))
  )
    warn(
      member,
      `a socket of curveServer keeps its own settings when it gets ${domain}. To apply that domain's restrictions, pass them to curveServer as allow and handler`,
    )

  if (member.joined === 'byOptions' && ignoresServer)
    warn(
      member,
      `a setting of '*' takes precedence over the allow and handler of another socket with ${domain}. Restrict this socket with curveServer, or give it its own zapDomain if it is public`,
    )
}

/**
 * Called after a `curveServer` socket has closed or left the domain `name`. Warns if the server
 * `member` relied on that socket's settings, and now accepts more clients than before.
 */
export function checkRemainingMember(member: Member, name: string, before: Admission): void {
  if (member.joined === 'byOptions' && isMorePermissive(member, before))
    warn(
      member,
      `the socket whose allow and handler it shared through the zapDomain ${JSON.stringify(name)} was closed or has another domain now. Give this socket its own settings with curveServer, or close it first`,
    )
}

function isComparable({ keys, socket }: Member): boolean {
  return keys !== null && !socket.hasWarned
}

function haveSameSettings(first: Admission, second: Admission): boolean {
  return first.handler === second.handler && isDeepStrictEqual(first.keys, second.keys)
}

/** Whether a new member's settings differ from those of the other `members`, which agree with each other. */
export function addsConflict(added: Member, members: Iterable<Member>): boolean {
  if (!isComparable(added)) return false
  for (const each of members)
    if (each.socket !== added.socket && isComparable(each)) return !haveSameSettings(each, added)
  return false
}

/**
 * Warns if the servers in the domain `name` have different keys or handlers. Servers that have no keys, or
 * have already caused a warning, are ignored. Returns whether a warning was emitted.
 */
export function warnOfConflict(name: string, members: readonly Member[]): boolean {
  const compared = members.filter(isComparable)
  const [first] = compared
  if (!first || compared.every((each) => haveSameSettings(each, first))) return false
  const clients = compared.map((each) => `${each.address} accepts ${describeClients(each)}`).join('; ')
  warnNow(
    'CZMQ_AUTHENTICATION',
    `Open CURVE servers with the zapDomain ${JSON.stringify(name)} have different allowed clients or handlers: ${clients}. A later authenticator.curve for that domain applies to all of them. Give each socket its own zapDomain, or none`,
  )
  return true
}
