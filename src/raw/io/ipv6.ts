import { IPV6 } from '../generated/constants.ts'
import type { Pointer } from '../types.ts'
import { readInteger, writeInteger } from './socket-option-access.ts'

/** Matches an endpoint whose peer or interface is an IPv6 address, after an optional source address. */
const IPV6_ENDPOINT = /^(?:tcp|wss?):\/\/(?:[^/;]*;)?(?:\[[^\]]*:|[0-9a-f]*:[0-9a-f]*:)/i

/**
 * Calls `attach` to bind or connect a socket, with the option `ipv6` set for an IPv6 address. Without the
 * option, libzmq treats the address as a host name, and tries to connect forever. Listeners and connections
 * copy the options when they are created, so the socket's own setting can be restored at once.
 */
export function withIpv6<Result>(socket: Pointer, address: string, attach: () => Result): Result {
  if (!IPV6_ENDPOINT.test(address) || readInteger(socket, IPV6) !== 0) return attach()
  writeInteger(socket, IPV6, 1)
  try {
    return attach()
  } finally {
    writeInteger(socket, IPV6, 0)
  }
}
