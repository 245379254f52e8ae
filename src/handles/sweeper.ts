// Finds garbage-collected handles while the program blocks the event loop. A FinalizationRegistry cannot do
// that, because its callbacks run only between event loop iterations. This module uses the addon's weak
// references, which are cleared during the collection itself. It also reports the objects' C memory to V8, so
// that V8 collects often enough.
//
// Use it only for objects that hold nothing but memory. V8 may collect an object whose variable is still in
// scope but is never read again, and a bound socket must not be closed in that case.

import { addon } from '../raw/library/addon.ts'

/** The minimum number of bytes that are allocated between two sweeps. */
const MIN_BYTES_PER_SWEEP = 4 << 20
/**
 * The bytes that may be allocated before the next sweep, for each object that survived the last one. This
 * keeps the amortised cost per handle constant.
 */
const BYTES_PER_SURVIVOR = 512
/** Smaller changes are accumulated before they are reported to V8. */
const MIN_REPORTED_BYTES = 64 << 10

interface Entry {
  readonly reference: bigint
  bytes: number
}

/**
 * Calls a function with the state of each handle that was garbage-collected. Without the addon, it does
 * nothing.
 */
export class Sweeper<State> {
  readonly #entries = new Map<State, Entry>()
  readonly #onCollected: (state: State) => void
  #bytesUntilSweep = MIN_BYTES_PER_SWEEP
  #unreportedBytes = 0

  constructor(onCollected: (state: State) => void) {
    this.#onCollected = onCollected
  }

  /** Starts watching a handle. Also runs a sweep if one is due. */
  add(state: State, handle: object, bytes: number): void {
    if (this.#bytesUntilSweep < 0) this.#sweep()
    const reference = addon()?.createWeak(handle)
    if (reference === undefined) return
    this.#entries.set(state, { reference, bytes: 0 })
    this.resize(state, bytes)
  }

  /** Records the new size of an object. It never sweeps. */
  resize(state: State, bytes: number): void {
    const entry = this.#entries.get(state)
    if (!entry) return
    this.#bytesUntilSweep -= Math.max(0, bytes - entry.bytes)
    this.#report(bytes - entry.bytes)
    entry.bytes = bytes
  }

  /** Stops watching a handle. */
  delete(state: State): void {
    const entry = this.#entries.get(state)
    if (!entry) return
    this.#entries.delete(state)
    addon()?.deleteWeak(entry.reference)
    this.#report(-entry.bytes)
  }

  #report(change: number): void {
    this.#unreportedBytes += change
    if (Math.abs(this.#unreportedBytes) < MIN_REPORTED_BYTES) return
    addon()?.adjustMemory(this.#unreportedBytes)
    this.#unreportedBytes = 0
  }

  #sweep(): void {
    for (const [state, { reference }] of this.#entries)
      if (addon()?.isWeakCleared(reference)) this.#onCollected(state)
    this.#bytesUntilSweep = Math.max(MIN_BYTES_PER_SWEEP, this.#entries.size * BYTES_PER_SURVIVOR)
  }
}
