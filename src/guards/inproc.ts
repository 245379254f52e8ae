import { CzmqError } from '../common/errors.ts'
import { REP, ROUTER, TYPE } from '../raw/generated/constants.ts'
import { readInteger } from '../raw/io/socket-option-access.ts'
import type { Pointer } from '../raw/types.ts'

/**
 * Inside the process a connection waits for its address to be bound. When that happens, whoever knows its peers by an id
 * is to get one, and if the connection has ended meanwhile, that ends the process: `written (pipe.cpp:87)` in libzmq
 * 4.3.4. Nothing tells whether a connection still waits.
 */

const INSIDE = 'inproc://'

function knowsPeersById(socket: Pointer): boolean {
  const type = readInteger(socket, TYPE)
  return type === ROUTER || type === REP
}

/**
 * What waits cannot end alone.
 *
 * @throws {@link CzmqError} `ENOTSUP`
 */
export function refuseDisconnectInside(socket: Pointer, address: string): void {
  if (!address.startsWith(INSIDE) || !knowsPeersById(socket)) return
  throw new CzmqError(
    'ENOTSUP',
    'ROUTER and REP sockets cannot disconnect from inproc:// endpoints, because libzmq may abort the process; close the socket instead',
    { address },
  )
}
