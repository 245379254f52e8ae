// A task that was lost with a worker is a suspect, because it may have crashed that worker. Suspects go first, and
// travel ever more alone, until they succeed or are proven guilty.

import type { Batches } from './batches.ts'
import type { Clock, StopTimer } from './clock.ts'
import type { Crew } from './crew.ts'
import type { Link } from './link.ts'
import type { OpenTasks } from './open-tasks.ts'
import { needsIsolation, type Task } from './task.ts'
import { createLossError } from './task-errors.ts'
import { chooseBatchSize } from './window.ts'

/** A task fails once this many workers were lost with it, and this many of their processes had no other task. */
const MAX_LOSSES = 3
const MAX_SOLE_LOSSES = 2
/** The most suspects that share a batch to a distant worker. A full batch then needs 32 round trips instead of 1,024. */
const DISTANT_SUSPECTS = 32
/** A suspect waits this long for a probed worker, which may be blocked or frozen, before another one is probed. */
const PROBE_PATIENCE_MS = 1000
/** A process that has been silent for longer may have frozen meanwhile, and an isolated task would be blamed for that. */
const MAX_SILENCE_MS = 100

/**
 * What the suspects have done with the free slots. They have `sent` a batch; or they have `declined`, so the lanes
 * may use the slots; or they are `draining`, so no worker gets anything until a process is idle.
 */
export type SuspectStep = 'sent' | 'declined' | 'draining'

interface Parts {
  readonly tasks: OpenTasks
  readonly crew: Crew
  readonly batches: Batches
  readonly clock: Clock
}

export class Suspects {
  readonly #parts: Parts
  /** The workers that have been probed recently. One suspect waits for each. */
  readonly #probed = new Map<Link, StopTimer>()

  constructor(parts: Parts) {
    this.#parts = parts
  }

  /** Repeats or fails the tasks of a lost worker. `isSole` is whether its process had only one task. */
  add(lost: readonly Task[], { isSole }: { isSole: boolean }): void {
    const { tasks } = this.#parts
    if (lost.length > 0) tasks.lossCount++

    for (const task of lost) {
      task.losses++
      if (isSole) task.soleLosses++
      if (task.losses >= MAX_LOSSES && task.soleLosses >= MAX_SOLE_LOSSES)
        tasks.settle(task, 'rejected', createLossError(task))
      else tasks.takeBack(task)
    }
  }

  /** Finds a worker for the first suspect. */
  serve(): SuspectStep {
    const { tasks, crew, batches, clock } = this.#parts
    const { suspects } = tasks
    if (suspects.size <= this.#probed.size) return 'declined'

    // The next loss may fail an isolated task. The loss of a young worker would prove nothing
    const isIsolated = needsIsolation(suspects.first as Task)
    const link = crew.findBest((each) => !(isIsolated && each.isYoung), suitsBetter)
    if (!link) return 'declined'

    if (link.survivedLosses < tasks.lossCount) this.#probe(link)
    else if (!isIsolated) batches.sendFrom(suspects, link, this.#chooseBatchSize(link))
    else if (!link.process.isIdle) return 'draining'
    else if (clock.now() - link.process.repliedAt > MAX_SILENCE_MS) this.#probe(link)
    else if (batches.sendFrom(suspects, link, 1)) crew.reserve(link.process)
    return 'sent'
  }

  /** Even a distant worker gets long suspects one by one, so that they run in all free slots at once. */
  #chooseBatchSize({ pace }: Link): number {
    if (!pace.isDistant) return 1
    const { tasks, crew } = this.#parts
    return chooseBatchSize(Math.min(pace.batchSize, DISTANT_SUSPECTS), tasks.suspects.size, crew.slots)
  }

  /**
   * Checks that a worker is still alive. Workers are often lost together, and one outage must not count
   * three times. If all workers were probed, the quickest would get the suspect, and not the most suitable.
   */
  #probe(link: Link): void {
    const { crew, batches, clock } = this.#parts
    link.probe = batches.sendEmpty(link)
    if (!link.probe) return
    crew.update(link)
    const stopTimer = clock.startTimer(PROBE_PATIENCE_MS, () => this.#probed.delete(link))
    this.#probed.set(link, stopTimer)
  }

  /** Called when a worker has answered its probe, or has left. */
  endProbe(link: Link): void {
    link.probe = null
    this.#probed.get(link)?.()
    this.#probed.delete(link)
  }
}

/** An idle process is best. Then comes the newest worker that is not young, because restarts end the oldest first. */
function suitsBetter(link: Link, other: Link): boolean {
  if (link.process.isIdle !== other.process.isIdle) return link.process.isIdle
  if (link.isYoung) return false
  return other.isYoung || link.joinedAt > other.joinedAt
}
