// Selects the instances to poll next. The request rate is bounded, regardless of the number of instances.

import type { Instance } from './instance.ts'

/** The interval between batches of requests. Batching saves CPU time. */
export const TICK = 500
/** The minimum interval between two polls of the same instance. */
export const SHORTEST_ROUND = 1000
/** The size of a batch, and how many of its requests may be out of turn. */
const [BATCH, MOST_EARLY] = [25, 20]
/**
 * New instances are polled in addition to the batch. The limit keeps calls through the gateway from waiting
 * long.
 */
const MOST_NEW = 150

/** The fields of an instance that the schedule uses. */
export type Scheduled = Pick<Instance, 'askedAt' | 'wantedAt'>

/** Returns the next batch: new instances, those requested out of turn, and those that have waited longest. */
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
