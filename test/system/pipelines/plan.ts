// Draws the cases of pipelines.long.test.ts.

import type { Random } from '../../helpers/random.ts'

/**
 * How a peer reads. A dying one closes at its first message, and a leaving one while the sender ends. Both are replaced,
 * because a sender may wait indefinitely for an absent peer. The last has its connection reset, while it lives.
 */
export type Behavior = 'fast' | 'slow' | 'paused' | 'dying' | 'leaving' | 'reset'

/** The peers with an unpatched libzmq. */
export type StockLibrary = 'pyzmq' | 'zeromq.js'

export interface Plan {
  /** A quick plan has no long pauses. */
  readonly isQuick: boolean
  readonly place: 'child' | 'this process'
  readonly transport: 'tcp' | 'ipc' | 'ws' | 'CURVE'
  readonly type: 'Push' | 'Pair' | 'Dealer' | 'Router'
  readonly level: 'class' | 'global context' | 'zctx'
  readonly ending: 'end' | 'nothing' | 'close' | 'process.exit' | 'closed context' | 'terminated worker'
  readonly binds: boolean
  /** Whether the sender disconnects from its peers before the ending. */
  readonly disconnects: boolean
  readonly hasHeartbeats: boolean
  readonly awaitsSends: boolean
  /** Whether it has `linger: 0`, which `end` must ignore. */
  readonly hasNoLinger: boolean
  /** Whether the peers reject its key. They start after it has queued its messages. */
  readonly isRejected: boolean
  readonly library: 'czmq' | StockLibrary
  /** Whether the peers reply, if their type can. The sender never receives. */
  readonly replies: boolean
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
const MAX_QUICK_COUNT = 300

export function drawPlan(random: Random, pace: 'quick' | 'slow'): Plan {
  const isQuick = pace === 'quick'
  const place = isQuick && random.chance(93) ? 'this process' : 'child'
  const type = random.pick('Push', 'Push', 'Push', 'Pair', 'Pair', 'Dealer', 'Dealer', 'Router')
  const isRejected = type !== 'Router' && random.chance(10)
  const library =
    isRejected || type === 'Router' || random.chance(75) ? 'czmq' : random.pick('pyzmq', 'zeromq.js')
  const level = place === 'child' ? random.pick('class', 'class', 'global context', 'zctx') : 'class'
  const binds = !isRejected && random.chance(50)
  const transport = isRejected ? 'CURVE' : drawTransport(random, library)

  const peerCount = type === 'Pair' ? 1 : 1 + random.below(3)
  const peers = Array.from({ length: peerCount }, () =>
    isRejected ? 'fast' : drawBehavior(random, { library, transport }),
  )
  const hasFault = isRejected || peers.some(isFaulty)
  const ending = drawEnding(random, { place, type, hasFault })
  const mayWait = type !== 'Router' && ['end', 'nothing', 'process.exit'].includes(ending)
  const awaitsSends = !mayWait || random.chance(60)
  const mayDisconnect = !binds && level === 'class' && awaitsSends && type !== 'Router' && !isRejected
  const disconnects = mayDisconnect && random.chance(30)

  const size = random.pick(20, 3000, 100_000)
  const count = peerCount + Math.ceil(random.pick(...TOTAL_BYTES) / size)
  return {
    isQuick,
    place,
    transport,
    type,
    level,
    ending,
    binds,
    disconnects,
    hasHeartbeats: random.chance(25),
    awaitsSends,
    hasNoLinger: ending === 'end' && level === 'class' && !disconnects && random.chance(50),
    isRejected,
    library,
    // A bound Pair admits no new peer until it has received the old one's messages
    replies: library !== 'czmq' || (!(type === 'Pair' && binds && hasFault) && random.chance(60)),
    peers,
    count: Math.min(isQuick ? MAX_QUICK_COUNT : MAX_COUNT, count),
    size,
  }
}

function drawTransport(random: Random, library: Plan['library']): Plan['transport'] {
  return library === 'czmq' ? random.pick('tcp', 'ipc', 'ws', 'CURVE') : random.pick('tcp', 'tcp', 'ipc')
}

function drawBehavior(random: Random, { library, transport }: Pick<Plan, 'library' | 'transport'>): Behavior {
  // An unpatched peer that is silent for 10 s is left behind
  if (library !== 'czmq') return random.pick('fast', 'slow', 'slow')
  if (random.chance(75)) return random.pick('fast', 'slow', 'slow', 'paused', 'paused', 'paused')
  return transport === 'ipc' ? random.pick('dying', 'leaving') : random.pick('dying', 'leaving', 'reset')
}

function drawEnding(
  random: Random,
  { place, type, hasFault }: Pick<Plan, 'place' | 'type'> & { hasFault: boolean },
): Plan['ending'] {
  // Only `end` makes a Router wait for its peers, and only a child has an exit code that can report a loss
  if (type === 'Router' || (place === 'this process' && hasFault)) return 'end'
  if (place === 'this process') return random.pick('end', 'end', 'end', 'close')
  return random.pick(
    'end',
    'end',
    'nothing',
    'close',
    'process.exit',
    'process.exit',
    'closed context',
    'terminated worker',
  )
}

/** Whether such a peer loses the messages that its system has already received. */
export function isFaulty(behavior: Behavior): boolean {
  return behavior === 'dying' || behavior === 'leaving' || behavior === 'reset'
}

/** Frequent heartbeats that never end a connection. */
export function heartbeatsOf({ hasHeartbeats }: Pick<Plan, 'hasHeartbeats'>): {
  heartbeatInterval?: number
  heartbeatTimeout?: number
} {
  return hasHeartbeats ? { heartbeatInterval: 200, heartbeatTimeout: 600_000 } : {}
}

/** Returns for how many milliseconds a peer pauses after each tenth of its share. */
export function slowPauseOf({ isQuick }: Plan): number {
  return isQuick ? 10 : 300
}
