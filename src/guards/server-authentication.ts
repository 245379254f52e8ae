import { invalidValue } from '../common/errors.ts'
import { ZAP_DOMAIN, ZAP_ENFORCE_DOMAIN } from '../raw/generated/constants.ts'
import { readInteger, readText } from '../raw/io/socket-option-access.ts'
import { isServer } from '../raw/records/zap-servers.ts'
import type { Pointer } from '../raw/types.ts'

/**
 * Rejects a server that has `zapEnforceDomain` but no ZAP domain. libzmq would skip the authenticator and
 * accept every client. With PLAIN, it would abort: `zap_required () (plain_server.cpp:54)`.
 *
 * @throws TypeError `ERR_INVALID_ARG_VALUE`
 */
export function refuseServerWithoutDomain(socket: Pointer): void {
  if (readInteger(socket, ZAP_ENFORCE_DOMAIN) !== 1 || !isServer(socket)) return
  if (readText(socket, ZAP_DOMAIN) !== '') return
  throw invalidValue(
    'zapDomain',
    'must be set because zapEnforceDomain is set. Without a domain, libzmq would skip the authenticator',
  )
}
