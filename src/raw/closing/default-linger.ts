// The linger of a socket of the namespaces if the program has set none.
//
// It delivers to a peer that is running, and does not wait for one that is absent. A plain time limit would delay
// clients that have given up on a server, and their abandoned requests could arrive later.

import { DISH, PAIR, PULL, PUSH, REQ, SCATTER, SUB, XSUB } from '../generated/constants.ts'
import { isPatched } from '../io/libzmq-build.ts'
import { typeOf } from '../io/socket-state.ts'
import type { Attachment } from '../records/endpoints.ts'
import { countOwnPeers } from '../records/own-peers.ts'
import { zapServerOf } from '../records/zap-servers.ts'
import type { Pointer } from '../types.ts'

/** How a socket is closed. */
export interface Linger {
  /** -1 means no limit. */
  readonly milliseconds: number
  /** A value of {@link LINGER_MODES}. */
  readonly mode: number
}

/** The values of the option in `73-default-linger.patch`. The last is for the classes in an abnormal exit. */
export const LINGER_MODES = {
  chosen: 0,
  leavesAbsentPeer: 1,
  waitsForNewPeer: 2,
  waitsForAnyPeer: 3,
} as const

const DEFAULT_LINGER_MS = 5000
/** An unpatched libzmq cannot tell an absent peer from a slow one. */
const UNPATCHED_LINGER_MS = 500
/** These types send nothing that is of use once they are closed. */
const TYPES_WITHOUT_LINGER: readonly number[] = [REQ, SUB, XSUB, PULL, DISH]
/** These types expect no reply, and so would not notice a loss. They wait for a peer to start. */
const PATIENT_TYPES: readonly number[] = [PUSH, SCATTER, PAIR]

/** Returns the default linger of a socket that uses the network. */
export function findDefaultLinger(socket: Pointer, attachment: Attachment): Linger {
  const type = typeOf(socket)
  // If its authenticator ends first, an unpatched libzmq would give a server's messages to any peer
  const isUnsafe = !isPatched() && attachment.hasConnected && zapServerOf(socket) !== null
  if (isUnsafe || TYPES_WITHOUT_LINGER.includes(type)) return { milliseconds: 0, mode: LINGER_MODES.chosen }

  const hasOnlyOwnPeers = attachment.hasConnected && countOwnPeers(attachment) > 0
  if (PATIENT_TYPES.includes(type) && !hasOnlyOwnPeers)
    return { milliseconds: DEFAULT_LINGER_MS, mode: LINGER_MODES.waitsForNewPeer }
  const milliseconds = isPatched() ? DEFAULT_LINGER_MS : UNPATCHED_LINGER_MS
  return { milliseconds, mode: LINGER_MODES.leavesAbsentPeer }
}
