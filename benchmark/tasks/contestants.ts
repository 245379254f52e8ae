import type { Contestant } from './contestant.ts'
import { bullMq, piscina } from './pools.ts'
import { dispatcher, limitedMap, limitedRuns, pushPull, requestReply } from './sockets.ts'

/** The contestants, by the titles of their rows. */
export const CONTESTANTS = {
  Dispatcher: dispatcher,
  'Dispatcher, with timeLimit': limitedMap,
  'Dispatcher, run with timeout': limitedRuns,
  'czmq PUSH/PULL': pushPull('czmq'),
  'czmq PUSH/PULL, batches of 1,000': pushPull('czmq', 1000),
  'czmq REQ/REP': requestReply,
  'zeromq.js PUSH/PULL': pushPull('zeromq'),
  piscina,
  BullMQ: bullMq,
} satisfies Record<string, Contestant>

export type ContestantName = keyof typeof CONTESTANTS
