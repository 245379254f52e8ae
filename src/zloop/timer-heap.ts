/** A timer or ticket. */
export interface ScheduledCall {
  readonly id: number
  readonly isTicket: boolean
  /** The delay in milliseconds. */
  readonly delay: number
  /** The number of remaining calls; 0 means no limit. */
  left: number
  /** The `order` of its current heap entry. Entries with any other value are stale. */
  order: number
  readonly call: () => unknown
}

interface Place {
  /** The due time, as returned by `monotonicTime`. */
  readonly when: number
  /** A sequence number that breaks ties between equal due times. */
  readonly order: number
  readonly scheduled: ScheduledCall
}

/** The number of extra stale entries to tolerate before compacting. */
const FEW = 64

/** A min-heap of timers and tickets, ordered by due time. Stale entries are removed lazily. */
export class TimerHeap {
  readonly #byId = new Map<number, ScheduledCall>()
  #heap: Place[] = []
  /** The sequence number for the next entry. */
  order = 0
  /** The number of timers, excluding tickets. */
  timers = 0

  get size(): number {
    return this.#byId.size
  }

  get(id: number): ScheduledCall | undefined {
    return this.#byId.get(id)
  }

  get all(): ScheduledCall[] {
    return [...this.#byId.values()]
  }

  /** The entry that is due first, or undefined if there is none. */
  get first(): Place | undefined {
    for (let top = this.#heap[0]; top; top = this.#heap[0]) {
      if (this.#isValid(top)) return top
      this.#drop()
    }
    return undefined
  }

  #isValid({ scheduled, order }: Place): boolean {
    return scheduled.order === order && this.#byId.get(scheduled.id) === scheduled
  }

  /** Schedules or reschedules a call. */
  put(scheduled: ScheduledCall, when: number): void {
    if (!this.#byId.has(scheduled.id) && !scheduled.isTicket) this.timers += 1
    this.#byId.set(scheduled.id, scheduled)
    scheduled.order = this.order++
    this.#raise({ when, order: scheduled.order, scheduled }, this.#heap.length)
    if (this.#heap.length > 2 * this.size + FEW) this.#clearAway()
  }

  /** Cancels a call, if it is scheduled. */
  remove(scheduled: ScheduledCall): void {
    if (this.#byId.delete(scheduled.id) && !scheduled.isTicket) this.timers -= 1
  }

  clear(): void {
    this.#byId.clear()
    this.#heap = []
    this.timers = 0
  }

  /** Removes the stale entries. A sorted array is a valid heap. */
  #clearAway(): void {
    this.#heap = this.#heap
      .filter((each) => this.#isValid(each))
      .sort((one, other) => (isBefore(one, other) ? -1 : 1))
  }

  #raise(place: Place, from: number): void {
    let at = from
    while (at > 0) {
      const above = (at - 1) >> 1
      const parent = this.#heap[above] as Place
      if (isBefore(parent, place)) break
      this.#heap[at] = parent
      at = above
    }
    this.#heap[at] = place
  }

  /** Removes the top entry, and sifts the last entry down from there. */
  #drop(): void {
    const last = this.#heap.pop()
    if (last === undefined || this.#heap.length === 0) return
    let at = 0
    for (let below = this.#lesserBelow(at); below !== null; below = this.#lesserBelow(at)) {
      const child = this.#heap[below] as Place
      if (isBefore(last, child)) break
      this.#heap[at] = child
      at = below
    }
    this.#heap[at] = last
  }

  #lesserBelow(at: number): number | null {
    const left = this.#heap[2 * at + 1]
    const right = this.#heap[2 * at + 2]
    if (left === undefined) return null
    return right !== undefined && isBefore(right, left) ? 2 * at + 2 : 2 * at + 1
  }
}

function isBefore(one: Place, other: Place): boolean {
  return one.when < other.when || (one.when === other.when && one.order < other.order)
}
