// Draws the cases of pipelines.long.test.ts.

import type { Random } from '../../helpers/random.ts'

/** How a peer reads. One that dies is replaced, because a sender may wait indefinitely for an absent peer. */
export type Behavior = 'fast' | 'slow' | 'paused' | 'dying'

export interface Plan {
  readonly transport: 'tcp' | 'ipc' | 'ws' | 'CURVE'
  readonly type: 'Push' | 'Pair' | 'Dealer'
  readonly level: 'class' | 'global context' | 'zctx'
  readonly ending: 'end' | 'nothing' | 'close' | 'process.exit' | 'closed context' | 'terminated worker'
  readonly binds: boolean
  /** Whether the sender disconnects from its peers before the ending. */
  readonly disconnects: boolean
  readonly hasHeartbeats: boolean
  readonly peers: readonly Behavior[]
  readonly count: number
  readonly size: number
}

/** What the sender's program gets. */
export interface Job extends Plan {
  readonly addresses: readonly string[]
  readonly security: { curveServerKey: string; curvePublicKey: string; curveSecretKey: string } | null
}

/** Amounts that fit into the peer's buffers, into the sender's system, or only into libzmq's queue. */
const TOTAL_BYTES = [2000, 300_000, 6_000_000] as const
const MAX_COUNT = 2000

export function drawPlan(random: Random): Plan {
  const type = random.pick('Push', 'Push', 'Pair', 'Dealer')
  const level = random.pick('class', 'class', 'global context', 'zctx')
  const binds = random.chance(50)
  const size = random.pick(20, 3000, 100_000)
  const peerCount = type === 'Pair' ? 1 : 1 + random.below(3)
  return {
    transport: random.pick('tcp', 'ipc', 'ws', 'CURVE'),
    type,
    level,
    ending: random.pick(
      'end',
      'end',
      'nothing',
      'close',
      'process.exit',
      'closed context',
      'terminated worker',
    ),
    binds,
    disconnects: !binds && level === 'class' && random.chance(40),
    hasHeartbeats: random.chance(25),
    peers: Array.from({ length: peerCount }, () =>
      random.pick('fast', 'slow', 'slow', 'paused', 'paused', 'paused', 'dying'),
    ),
    count: Math.min(MAX_COUNT, peerCount + Math.ceil(random.pick(...TOTAL_BYTES) / size)),
    size,
  }
}

/** Frequent heartbeats that never end a connection. */
export function heartbeatsOf({ hasHeartbeats }: Plan): {
  heartbeatInterval?: number
  heartbeatTimeout?: number
} {
  return hasHeartbeats ? { heartbeatInterval: 200, heartbeatTimeout: 600_000 } : {}
}
