// Chooses the instances to ask next. The number of requests a second is limited, however many instances there are.

import type { Instance } from './instance.ts'

/** Milliseconds between two batches of requests. Requests that are sent together take less CPU time. */
export const TICK = 500
/** The least number of milliseconds between two requests to an instance. */
export const SHORTEST_ROUND = 1000
/** The requests of a batch, and how many of them may be sent out of turn. */
const [BATCH, MOST_EARLY] = [25, 20]
/** Instances without a state are asked in addition; only so many, so that calls through the gateway do not wait long. */
const MOST_NEW = 150

/** What the schedule depends on. */
export type Scheduled = Pick<Instance, 'askedAt' | 'wantedAt'>

/** The next batch: new instances, those that are wanted before their turn, and those that have waited longest. */
export function dueOf<Each extends Scheduled>(instances: readonly Each[], now: number): Each[] {
  const soon = now + TICK / 2
  const fresh = instances.filter(({ askedAt }) => askedAt === Number.NEGATIVE_INFINITY).slice(0, MOST_NEW)
  const waiting = instances
    .filter(({ askedAt }) => Number.isFinite(askedAt) && askedAt + SHORTEST_ROUND <= soon)
    .sort((one, other) => one.askedAt - other.askedAt)
  const early = waiting
    .filter(({ wantedAt }) => wantedAt <= soon)
    .sort((one, other) => one.wantedAt - other.wantedAt)
    .slice(0, MOST_EARLY)
  return [...fresh, ...[...new Set([...early, ...waiting.slice(0, BATCH)])].slice(0, BATCH)]
}
