import { text } from '../common/arguments.ts'
import { invalidValue } from '../common/errors.ts'
import type { AnyHandle } from '../handles/handle.ts'
import { globalContext } from '../handles/socket-kinds.ts'
import type { AgentSecurityOptions } from '../raw/agent/socket-set-up.ts'
import { C } from '../raw/index.ts'
import { checkNewEndpoint, checkNewOptions } from './endpoint-security.ts'
import type { SecuredEndpoint, Security } from './missed-restrictions.ts'

const KEY_BYTES = 32

/** Validates a CURVE key, which is 40 characters of Z85. Errors never include the key. */
export function checkCurveKey(name: string, value: unknown): string {
  const checked = text(name, value)
  if (!/^[\x21-\x7e]{40}$/.test(checked) || C.zmq_z85_decode(Buffer.alloc(KEY_BYTES), checked) === null)
    throw invalidValue(name, 'must be 40 characters of Z85')
  return checked
}

/**
 * Warns if one of the program's security settings does not apply to a new endpoint of a proxy or a gossip
 * node. Always pass the same `options` object for a socket, because the socket's endpoints are recorded under
 * that object.
 */
export function checkAgentSecurity(
  handle: AnyHandle,
  options: AgentSecurityOptions,
  endpoint: Pick<SecuredEndpoint, 'action' | 'address'>,
): void {
  checkNewEndpoint(
    { handle, key: options, context: globalContext() },
    { ...toSecurity(options), ...endpoint },
  )
}

/**
 * Changes the security options of a socket that belongs to a proxy or gossip node. Existing endpoints
 * keep their old options, which may cause a warning.
 */
export function setAgentSecurity(options: AgentSecurityOptions, changes: AgentSecurityOptions): void {
  checkNewOptions(Object.assign(options, changes), toSecurity)
}

function toSecurity({ plainServer, secretKey, zapDomain = '' }: AgentSecurityOptions): Security {
  const withoutKey = plainServer ? 'PLAIN' : 'NULL'
  return {
    mechanism: secretKey ? 'CURVE' : withoutKey,
    domain: zapDomain,
    isServer: true,
    enforcesDomain: false,
  }
}
