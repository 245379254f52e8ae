import { CzmqError } from '../common/errors.ts'
import type { Endpoint } from '../raw/records/endpoints.ts'
import { SocketField } from '../raw/records/socket-record.ts'
import type { Pointer } from '../raw/types.ts'
import { endpointsOf } from './endpoint-security.ts'

/**
 * The ZAP domains of the sockets that `curveServer` has set up. Another CURVE server must not have such a
 * name, because it would seem to share that socket's restrictions without getting them.
 */

/**
 * The `zapDomain` of each socket of `curveServer`, as the program sees it. The real domain in libzmq is private
 * and must never change, because it identifies the socket's settings.
 */
export const domainNames: SocketField<string> = new SocketField()

/** The number of open sockets of `curveServer` that have each name, by {@link toKey}. */
const socketCounts = new Map<string, number>()

function toKey(context: Pointer, name: string): string {
  return `${context} ${name}`
}

/** Records the name of a socket of `curveServer`. Returns a function to call when the socket is closed. */
export function reserveName(socket: Pointer, context: Pointer, name: string): () => void {
  const key = toKey(context, name)
  domainNames.set(socket, name)
  socketCounts.set(key, (socketCounts.get(key) ?? 0) + 1)

  return () => {
    domainNames.delete(socket)
    const remaining = (socketCounts.get(key) ?? 0) - 1
    if (remaining > 0) socketCounts.set(key, remaining)
    else socketCounts.delete(key)
  }
}

/**
 * Rejects a name for a socket of `curveServer` if another CURVE server has an endpoint in that domain.
 *
 * @throws {@link CzmqError} `EINVAL`
 */
export function refuseUsedName(context: Pointer, name: string): void {
  if (socketCounts.has(toKey(context, name))) return
  for (const each of endpointsOf(context))
    if (isCurveServer(each) && each.domain === name) throw createSharedNameError(each)
}

/**
 * Rejects an endpoint of a CURVE server whose domain is the name of a socket of `curveServer`. The caller skips
 * those sockets themselves.
 *
 * @throws {@link CzmqError} `EINVAL`
 */
export function refuseReservedName(context: Pointer, endpoint: Endpoint): void {
  if (isCurveServer(endpoint) && socketCounts.has(toKey(context, endpoint.domain)))
    throw createSharedNameError(endpoint)
}

function isCurveServer({ mechanism, isServer }: Endpoint): boolean {
  return mechanism === 'CURVE' && isServer
}

function createSharedNameError({ address, domain }: Endpoint): CzmqError {
  return new CzmqError(
    'EINVAL',
    `EINVAL: the CURVE server at ${address} and a socket of curveServer would share the zapDomain ${JSON.stringify(domain)}, but not their allowed clients. Call curveServer for each socket, or choose another zapDomain`,
    { address },
  )
}

/**
 * Rejects a new `zapDomain` for a socket of `curveServer`.
 *
 * @throws {@link CzmqError} `EBUSY`
 */
export function refuseNewName(socket: Pointer, name: Uint8Array | null): void {
  if (domainNames.get(socket) === Buffer.from(name ?? []).toString()) return
  throw new CzmqError('EBUSY', 'EBUSY: zapDomain cannot change after curveServer. Set it before that call')
}
