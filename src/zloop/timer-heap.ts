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

interface HeapEntry {
  /** The due time, as returned by `monotonicTime`. */
  readonly when: number
  /** A sequence number that breaks ties between equal due times. */
  readonly order: number
  readonly scheduled: ScheduledCall
}

/** The number of extra stale entries to tolerate before compacting. */
const STALE_ENTRY_ALLOWANCE = 64

/** A min-heap of timers and tickets, ordered by due time. Stale entries are removed lazily. */
export class TimerHeap {
  readonly #byId = new Map<number, ScheduledCall>()
  #heap: HeapEntry[] = []
  /** The sequence number for the next entry. */
  order = 0
  /** The number of timers, excluding tickets. */
  timerCount = 0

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
  get first(): HeapEntry | undefined {
    for (let top = this.#heap[0]; top; top = this.#heap[0]) {
      if (this.#isValid(top)) return top
      this.#removeTop()
    }
    return undefined
  }

  #isValid({ scheduled, order }: HeapEntry): boolean {
    return scheduled.order === order && this.#byId.get(scheduled.id) === scheduled
  }

  /** Schedules or reschedules a call. */
  put(scheduled: ScheduledCall, when: number): void {
    if (!this.#byId.has(scheduled.id) && !scheduled.isTicket) this.timerCount += 1
    this.#byId.set(scheduled.id, scheduled)
    scheduled.order = this.order++
    this.#siftUp({ when, order: scheduled.order, scheduled }, this.#heap.length)
    if (this.#heap.length > 2 * this.size + STALE_ENTRY_ALLOWANCE) this.#compact()
  }

  /** Cancels a call, if it is scheduled. */
  remove(scheduled: ScheduledCall): void {
    if (this.#byId.delete(scheduled.id) && !scheduled.isTicket) this.timerCount -= 1
  }

  clear(): void {
    this.#byId.clear()
    this.#heap = []
    this.timerCount = 0
  }

  /** Removes the stale entries. A sorted array is a valid heap. */
  #compact(): void {
    this.#heap = this.#heap
      .filter((each) => this.#isValid(each))
      .sort((one, other) => (isBefore(one, other) ? -1 : 1))
  }

  #siftUp(entry: HeapEntry, from: number): void {
    let at = from
    while (at > 0) {
      const parentIndex = (at - 1) >> 1
      const parent = this.#heap[parentIndex] as HeapEntry
      if (isBefore(parent, entry)) break
      this.#heap[at] = parent
      at = parentIndex
    }
    this.#heap[at] = entry
  }

  /** Removes the top entry, and sifts the last entry down from there. */
  #removeTop(): void {
    const last = this.#heap.pop()
    if (last === undefined || this.#heap.length === 0) return
    let at = 0
    for (
      let childIndex = this.#findEarlierChild(at);
      childIndex !== null;
      childIndex = this.#findEarlierChild(at)
    ) {
      const child = this.#heap[childIndex] as HeapEntry
      if (isBefore(last, child)) break
      this.#heap[at] = child
      at = childIndex
    }
    this.#heap[at] = last
  }

  #findEarlierChild(at: number): number | null {
    const left = this.#heap[2 * at + 1]
    const right = this.#heap[2 * at + 2]
    if (left === undefined) return null
    return right !== undefined && isBefore(right, left) ? 2 * at + 2 : 2 * at + 1
  }
}

function isBefore(one: HeapEntry, other: HeapEntry): boolean {
  return one.when < other.when || (one.when === other.when && one.order < other.order)
}
