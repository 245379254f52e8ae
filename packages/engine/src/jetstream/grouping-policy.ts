// Decides whether a map's next items may form a group, from what workers report about its single tasks.

import { GROUP_ITEMS } from './group-format.ts'

/**
 * A map holds back most of its window until a worker reports that the tasks are short. It does so for at most this
 * long, because the tasks may be long, or no worker may be running.
 */
const REPORT_WAIT_MS = 200
/** During that wait, this many results admit another group's worth of items, so that the workers stay busy. */
const RESULTS_PER_STEP = GROUP_ITEMS / 2
/** A long item delays the rest of its group. So after a group has left items over, this many short results must follow. */
const SHORT_RESULTS_AFTER_PAUSE = 500

export class GroupingPolicy {
  readonly #onRoom: () => void
  #shortResultsNeeded = 1
  #hasPaused = false
  #resultCount = 0
  #awaitsReport = true
  #reportTimer: NodeJS.Timeout | undefined

  /** @param onRoom called when `limit` may admit more items */
  constructor(onRoom: () => void) {
    this.#onRoom = onRoom
  }

  get allowsGroups(): boolean {
    return this.#shortResultsNeeded <= 0
  }

  /** Returns how many items the map may take now, if its window has room for `room` more. */
  limit(takenCount: number, room: number): number {
    if (this.allowsGroups) return room - ((takenCount + room) % GROUP_ITEMS)
    if (!this.#awaitsReport) return room
    const admitted = GROUP_ITEMS * (1 + Math.floor(this.#resultCount / RESULTS_PER_STEP))
    if (takenCount >= admitted) this.#reportTimer ??= setTimeout(() => this.#admitAll(), REPORT_WAIT_MS)
    return Math.min(room, admitted - takenCount)
  }

  /** Records the result of a single task. */
  recordResult(isShort: boolean): void {
    if (isShort) this.#shortResultsNeeded--
    // A function's first calls are slow, so long results count only during a pause
    else if (this.#hasPaused && !this.allowsGroups) this.pause()

    if (!this.#awaitsReport) return
    if (isShort) this.endWait()
    if (isShort || ++this.#resultCount % RESULTS_PER_STEP === 0) queueMicrotask(this.#onRoom)
  }

  pause(): void {
    this.#hasPaused = true
    this.#shortResultsNeeded = SHORT_RESULTS_AFTER_PAUSE
  }

  endWait(): void {
    clearTimeout(this.#reportTimer)
    this.#awaitsReport = false
  }

  #admitAll(): void {
    this.endWait()
    this.#onRoom()
  }
}
