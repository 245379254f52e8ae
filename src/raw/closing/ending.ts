// Decides how a socket ends. A close, `unbind`, `disconnect` and a worker's cleanup all follow this decision.

import { DISH, PAIR, PULL, PUSH, REQ, SCATTER, SUB, XSUB } from '../generated/constants.ts'
import {
  MODE_CHOSEN,
  MODE_LEAVES_ABSENT_PEER,
  MODE_UNLIMITED,
  MODE_WAITS_FOR_ANY_PEER,
  MODE_WAITS_FOR_NEW_PEER,
} from '../io/libzmq-additions.ts'
import { ABNORMAL_EXIT_TIMEOUT_MS } from '../records/chosen-linger.ts'

export interface EndingFacts {
  readonly type: number
  /** The sockets of `C` count as classes. */
  readonly level: 'class' | 'namespace'
  /** What the program has set for the socket; null for the default. */
  readonly chosenLinger: number | null
  /** The linger with which the context overrides the socket's. */
  readonly contextLinger: number | null
  /** With `own peers`, it has connected, and all its peers are sockets of this thread. */
  readonly endpoints: 'no network' | 'own peers' | 'network'
  /** Whether it has connected, and would give its messages to any peer if its authenticator ended first. */
  readonly isUnsafeServer: boolean
  /** Whether an abnormal exit is under way, which a long linger of any socket keeps from giving up. */
  readonly isExitProlonged: boolean
  readonly isPatched: boolean
}

export interface Ending {
  /** -1 means no limit. */
  readonly milliseconds: number
  /** A value of {@link LINGER_MODES}. */
  readonly mode: number
}

/** Who has chosen a linger, and for a default, what libzmq does about an absent peer. */
export const LINGER_MODES = {
  /** The program has set -1. Without this mode, libzmq and the addon take -1 for the default, which exit may limit. */
  unlimited: MODE_UNLIMITED,
  chosen: MODE_CHOSEN,
  leavesAbsentPeer: MODE_LEAVES_ABSENT_PEER,
  waitsForNewPeer: MODE_WAITS_FOR_NEW_PEER,
  waitsForAnyPeer: MODE_WAITS_FOR_ANY_PEER,
} as const

const DEFAULT_LINGER_MS = 5000
/** An unpatched libzmq cannot tell an absent peer from a slow one. */
const UNPATCHED_LINGER_MS = 500
/** These types send nothing that is of use once they are closed. */
const TYPES_WITHOUT_LINGER: readonly number[] = [REQ, SUB, XSUB, PULL, DISH]
/** These types expect no reply, and so would not notice a loss. They wait for a peer to start. */
const PATIENT_TYPES: readonly number[] = [PUSH, SCATTER, PAIR]

/** Returns null if the socket keeps libzmq's default, and so waits for as long as exit does. */
export function chooseEnding(facts: EndingFacts): Ending | null {
  const { level, chosenLinger, contextLinger, isExitProlonged } = facts
  // Such an exit waits for the whole context, so the socket needs the limit as its own linger
  if (level === 'class' && chosenLinger === null && isExitProlonged)
    return { milliseconds: contextLinger ?? ABNORMAL_EXIT_TIMEOUT_MS, mode: LINGER_MODES.waitsForAnyPeer }

  const milliseconds = contextLinger ?? chosenLinger
  if (milliseconds === null) return level === 'namespace' ? chooseNamespaceDefault(facts) : null
  const isUnlimited = milliseconds < 0 && facts.endpoints !== 'no network'
  return { milliseconds, mode: isUnlimited ? LINGER_MODES.unlimited : LINGER_MODES.chosen }
}

/** Whether czmq has chosen the linger. libzmq then reports a loss. */
export function isDefaultLinger({ mode }: Ending): boolean {
  return mode > LINGER_MODES.chosen
}

/**
 * Delivers to a peer that is running, and does not wait for one that is absent. A plain time limit would delay clients
 * that have given up on a server, and their abandoned requests could arrive later.
 */
function chooseNamespaceDefault({ type, endpoints, isUnsafeServer, isPatched }: EndingFacts): Ending {
  if (isUnsafeServer || endpoints === 'no network' || TYPES_WITHOUT_LINGER.includes(type))
    return { milliseconds: 0, mode: LINGER_MODES.chosen }
  if (PATIENT_TYPES.includes(type) && endpoints !== 'own peers')
    return { milliseconds: DEFAULT_LINGER_MS, mode: LINGER_MODES.waitsForNewPeer }
  const milliseconds = isPatched ? DEFAULT_LINGER_MS : UNPATCHED_LINGER_MS
  return { milliseconds, mode: LINGER_MODES.leavesAbsentPeer }
}
