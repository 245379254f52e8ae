// Shares the workers between the calls. Strict turns would allow only one quick `run` for each slow task of a `map`.
// So a free slot goes to the lane that has the fewest batches in workers, and among equal lanes to the one that has
// rested longest.

import type { Clock } from './clock.ts'
import type { Crew } from './crew.ts'
import type { Link } from './link.ts'
import type { Lane, Task, TaskQueue } from './task.ts'
import { RankedList, TaskList } from './task-list.ts'

/** A queue whose first task is to be sent, and the worker that gets it. */
export interface Turn {
  readonly lane: Lane
  readonly queue: TaskQueue
  readonly link: Link
}

export function createLane(waiting: TaskQueue = new RankedList()): Lane {
  return { waiting, pausing: new TaskList(), retries: new RankedList(), batchCount: 0, restsUntil: 0 }
}

/** The lanes that have tasks. */
export class Lanes {
  /** In the order of their turns. */
  readonly #lanes = new Set<Lane>()
  readonly #clock: Clock

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Whether a lane has work that does not wait for the program to read results. */
  get isBusy(): boolean {
    return this.#lanes
      .values()
      .some(({ waiting, pausing, retries }) => isReady(waiting) || isReady(retries) || pausing.size > 0)
  }

  listTasks(): Task[] {
    const queues = [...this.#lanes].flatMap(({ waiting, pausing, retries }) => [waiting, pausing, retries])
    return queues.flatMap((queue) => queue.toArray())
  }

  /** Puts a task into one of the queues of its lane. */
  add(task: Task, queue: TaskQueue): void {
    if (queue.size === 0) this.#lanes.add(task.owner.lane)
    queue.add(task)
  }

  dropIfEmpty(lane: Lane): void {
    if (isEmpty(lane)) this.#lanes.delete(lane)
  }

  /** Returns the turn with the best claim to a free slot, if any task can be sent. */
  findTurn(crew: Crew): Turn | undefined {
    const free = this.#lanes.size > 0 ? crew.findFree() : undefined
    if (!free) return undefined

    const now = this.#clock.now()
    let best: Turn | undefined
    for (const lane of this.#lanes) {
      if (best && !precedes(lane, best.lane)) continue
      best = findTurnOfLane(lane, crew, free) ?? best
      // Thousands of maps must not all be compared
      if (best?.lane.batchCount === 0 && best.lane.restsUntil <= now) break
    }
    return best
  }

  /** Moves a lane that has had its turn behind the others. */
  endTurn(lane: Lane): void {
    this.#lanes.delete(lane)
    if (!isEmpty(lane)) this.#lanes.add(lane)
  }
}

/** A retry goes first, if one of the workers for which it waits is free. */
function findTurnOfLane(lane: Lane, crew: Crew, free: Link): Turn | undefined {
  const { waiting, retries } = lane
  const link = isReady(retries) ? crew.findForRetry(retries.first?.failedAt ?? []) : undefined
  if (link) return { lane, queue: retries, link }
  return isReady(waiting) ? { lane, queue: waiting, link: free } : undefined
}

function precedes(lane: Lane, other: Lane): boolean {
  if (lane.batchCount !== other.batchCount) return lane.batchCount < other.batchCount
  return lane.restsUntil < other.restsUntil
}

function isReady({ first }: TaskQueue): boolean {
  return first !== null && !first.owner.holds(first)
}

function isEmpty({ waiting, pausing, retries }: Lane): boolean {
  return waiting.size + pausing.size + retries.size === 0
}
