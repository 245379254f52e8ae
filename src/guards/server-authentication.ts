import { invalidValue } from '../common/errors.ts'
import { ZAP_ENFORCE_DOMAIN } from '../raw/generated/constants.ts'
import { readInteger } from '../raw/io/socket-option-access.ts'
import { readZapOptions } from '../raw/records/zap-servers.ts'
import type { Pointer } from '../raw/types.ts'

/**
 * Rejects a server that has `zapEnforceDomain` but no ZAP domain. libzmq would skip the authenticator and
 * accept every client. With PLAIN, it would abort: `zap_required () (plain_server.cpp:54)`.
 *
 * @throws TypeError `ERR_INVALID_ARG_VALUE`
 */
export function refuseServerWithoutDomain(socket: Pointer): void {
  if (readInteger(socket, ZAP_ENFORCE_DOMAIN) !== 1) return
  const { isServer, domain } = readZapOptions(socket)
  if (!isServer || domain !== '') return
  throw invalidValue(
    'zapDomain',
    'must be set because zapEnforceDomain is set. Without a domain, libzmq would skip the authenticator',
  )
}
