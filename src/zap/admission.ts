import { isPrivateDomain } from './domains.ts'
import { toTableName } from './passwords.ts'
import type { Policy } from './policy.ts'
import type { Verdict } from './reply.ts'
import type { ZapRequest } from './request.ts'

/** The reasons for which a connection was accepted. It has no password. */
export interface Admission {
  readonly domain: string
  readonly address: string
  /** The key that was found in a list; null for other mechanisms, or if a handler alone has decided. */
  readonly publicKey: string | null
  /** Likewise, the PLAIN user, as {@link toTableName} returns it. */
  readonly username: string | null
}

/** One check of all open connections. */
export interface Round {
  readonly policy: Policy
  /** See `AllowedKeys`. */
  readonly batchId: number
  /** Whether a shared handler decides on mechanisms that have no setting. */
  readonly hasHandler: boolean
}

/** @param listed - The policy's verdict, before any handler has decided. */
export function toAdmission({ domain, address, credentials }: ZapRequest, listed: Verdict): Admission {
  const found = listed.status === 200 ? credentials : null
  return {
    domain,
    address,
    publicKey: found?.mechanism === 'CURVE' ? found.publicKey : null,
    username: found?.mechanism === 'PLAIN' ? toTableName(found.username) : null,
  }
}

/** Whether the address no longer passes, or the key or user has been removed. */
export function isRevoked({ domain, address, publicKey, username }: Admission, round: Round): boolean {
  if (!round.policy.addresses.allows(address)) return true
  if (publicKey !== null) return isKeyRemoved(domain, publicKey, round)
  return username !== null && isUserRemoved(domain, username, round)
}

function isKeyRemoved(domain: string, publicKey: string, { policy, batchId, hasHandler }: Round): boolean {
  const keys = policy.curve.keysOf(domain)
  if (keys) return keys.lookup(publicKey, batchId) === null && !keys.isUnreadable(publicKey)
  // A closed `curveServer` socket may still deliver its queue
  return !hasHandler && !isPrivateDomain(domain)
}

function isUserRemoved(domain: string, username: string, { policy, batchId, hasHandler }: Round): boolean {
  return policy.passwords.get(domain)?.lacks(username, batchId) ?? !hasHandler
}
