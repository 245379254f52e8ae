// Selects the instances to poll next. The request rate is bounded, regardless of the number of instances.

import type { Instance } from './instance.ts'

/** The interval between batches of requests. Batching saves CPU time. */
export const TICK_MS = 500
/** The minimum interval between two polls of the same instance. */
export const MIN_POLL_INTERVAL_MS = 1000
/** The number of polls in a batch. */
const BATCH_SIZE = 25
/**
 * The number of polls in a batch that may go to instances that have reached their `pollDueAt`. The remaining
 * polls go to the instances that have waited longest.
 */
const MAX_EARLY_POLLS = 20
/**
 * The maximum number of instances that get their first poll in one tick, in addition to the batch. A higher
 * number would delay the calls that the gateway forwards.
 */
const MAX_NEW_POLLS = 150

/** The fields of an instance that the schedule uses. */
export type PollTimes = Pick<Instance, 'polledAt' | 'pollDueAt'>

/**
 * Returns the instances to poll now: new instances, those that have reached their `pollDueAt`, and those that
 * have waited longest.
 */
export function selectBatch<Each extends PollTimes>(instances: readonly Each[], now: number): Each[] {
  const cutoffTime = now + TICK_MS / 2
  const newInstances = instances
    .filter(({ polledAt }) => polledAt === Number.NEGATIVE_INFINITY)
    .slice(0, MAX_NEW_POLLS)
  const candidates = instances
    .filter(({ polledAt }) => Number.isFinite(polledAt) && polledAt + MIN_POLL_INTERVAL_MS <= cutoffTime)
    .sort((one, other) => one.polledAt - other.polledAt)
  const dueInstances = candidates
    .filter(({ pollDueAt }) => pollDueAt <= cutoffTime)
    .sort((one, other) => one.pollDueAt - other.pollDueAt)
    .slice(0, MAX_EARLY_POLLS)
  return [
    ...newInstances,
    ...[...new Set([...dueInstances, ...candidates.slice(0, BATCH_SIZE)])].slice(0, BATCH_SIZE),
  ]
}
