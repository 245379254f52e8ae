// Makes the calls of a socket fail once libzmq has given up all its connections, as after a rejection. An unpatched
// libzmq does not report that. The patch `fail-without-peers` has the rules.

import { FAIL_WITHOUT_PEERS, RECEIVE_ERROR, SEND_ERROR } from '../io/libzmq-additions.ts'
import { isPatched } from '../io/libzmq-build.ts'
import { writeInteger } from '../io/socket-option-access.ts'
import { readIntegerOption } from '../io/socket-state.ts'
import type { Pointer } from '../types.ts'
import { attachments } from './endpoints.ts'

export function failWithoutPeers(socket: Pointer): void {
  if (isPatched()) writeInteger(socket, FAIL_WITHOUT_PEERS, 1)
}

/** Whether libzmq has given up all connections of a socket. This processes none of the socket's commands. */
export function hasLostPeers(socket: Pointer): boolean {
  return (
    isPatched() && attachments.get(socket)?.hasConnected === true && readIntegerOption(socket, SEND_ERROR) > 0
  )
}

/** Returns why libzmq has given up all connections of a socket, or 0. */
export function readSendError(socket: Pointer): number {
  return Math.max(0, readIntegerOption(socket, SEND_ERROR))
}

/** Returns the errno with which a waiting receive must fail; 0 if one has failed since the last connect. */
export function takeReceiveError(socket: Pointer): number {
  return Math.max(0, readIntegerOption(socket, RECEIVE_ERROR))
}
