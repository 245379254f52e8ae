// Draws the cases of ends.long.test.ts.

import type { Random } from '../../helpers/random.ts'

/** How a sender ends. A cut resets its links; a silent cut first swallows messages. */
export type Fate = 'end' | 'close' | 'drop' | 'kill' | 'cut' | 'silent cut' | 'cut during end'

export interface SenderPlan {
  /** The delay before its start, in milliseconds. */
  readonly delay: number
  readonly count: number
  readonly padding: number
  readonly fate: Fate
  /** The number of messages before a fault. */
  readonly faultAt: number
  readonly options: { sendHighWaterMark: number; heartbeatInterval: number; heartbeatTimeout: number }
}

export interface ReceiverPlan {
  readonly delay: number
  readonly readingDelay: number
  readonly way: 'loop' | 'json' | 'batches' | 'consume' | 'stream' | 'poll'
  readonly options: { receiveHighWaterMark: number; immediate: boolean }
}

export interface EndsPlan {
  readonly transport: 'tcp' | 'ipc' | 'ws' | 'inproc'
  readonly isSecure: boolean
  readonly binder: 'sender' | 'receiver'
  /** Whether the receivers call `waitForPeers` and `drain`, instead of having the option `senders`. */
  readonly drains: boolean
  readonly senders: readonly SenderPlan[]
  readonly receivers: readonly ReceiverPlan[]
}

export function drawEndsPlan(random: Random): EndsPlan {
  const transport = random.pick('tcp', 'tcp', 'ipc', 'ws', 'inproc')
  const isSecure = transport !== 'inproc' && random.chance(30)
  const receivers = Array.from({ length: random.pick(1, 1, 2) }, () => drawReceiver(random))

  const faults: [Fate, ...Fate[]] = ['close', 'drop']
  if (transport === 'tcp' || transport === 'ws') faults.push('cut', 'silent cut')
  if (transport === 'tcp' && receivers.length === 1) faults.push('cut during end')
  if (transport !== 'inproc' && !isSecure) faults.push('kill')
  const faultChance = random.pick(0, 65)
  const senders = Array.from({ length: random.pick(1, 1, 2, 3) }, () =>
    drawSender(random, random.chance(faultChance) ? random.pick(...faults) : 'end'),
  )

  const binder = random.pick('sender', 'receiver')
  return { transport, isSecure, binder, drains: random.chance(40), senders, receivers }
}

function drawSender(random: Random, fate: Fate): SenderPlan {
  const count = random.pick(0, 0, 1, 3, 50, 400)
  return {
    delay: random.pick(0, 0, 10, 150),
    count,
    padding: count < 100 ? random.pick(0, 0, 70_000) : 0,
    fate,
    faultAt: random.below(count + 1),
    options: {
      sendHighWaterMark: random.pick(1, 10, 1000),
      heartbeatInterval: random.pick(0, 0, 0, 20),
      heartbeatTimeout: 600_000,
    },
  }
}

function drawReceiver(random: Random): ReceiverPlan {
  return {
    delay: random.pick(0, 0, 10, 150),
    readingDelay: random.pick(0, 0, 50, 200),
    way: random.pick('loop', 'json', 'batches', 'consume', 'stream', 'poll'),
    options: { receiveHighWaterMark: random.pick(1, 10, 1000), immediate: random.chance(20) },
  }
}
