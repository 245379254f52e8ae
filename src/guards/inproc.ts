import { CzmqError } from '../common/errors.ts'
import { REP, ROUTER, TYPE } from '../raw/generated/constants.ts'
import { readInteger } from '../raw/io/socket-option-access.ts'
import type { Pointer } from '../raw/types.ts'

/**
 * An inproc connection stays pending until its address is bound. At that moment, libzmq sends a routing id to
 * the connecting socket if it is a ROUTER or REP. If that socket has disconnected in the meantime, libzmq
 * 4.3.4 aborts with `written (pipe.cpp:87)`. There is no way to find out whether a connection is still
 * pending, so these sockets may never disconnect from an inproc endpoint.
 */

const INPROC_PREFIX = 'inproc://'

function usesRoutingIds(socket: Pointer): boolean {
  const type = readInteger(socket, TYPE)
  return type === ROUTER || type === REP
}

/**
 * Rejects disconnecting a ROUTER or REP socket from an inproc endpoint.
 *
 * @throws {@link CzmqError} `ENOTSUP`
 */
export function refuseInprocDisconnect(socket: Pointer, address: string): void {
  if (!address.startsWith(INPROC_PREFIX) || !usesRoutingIds(socket)) return
  throw new CzmqError(
    'ENOTSUP',
    'ROUTER and REP sockets cannot disconnect from inproc:// endpoints, because libzmq may abort the process; close the socket instead',
    { address },
  )
}
