/** A point in time on both the monotonic clock and the wall clock. */
export interface Moment {
  readonly monotonic: number
  readonly wall: number
}

export function now(): Moment {
  return { monotonic: performance.now(), wall: Date.now() }
}

/**
 * Returns the ms elapsed since `moment`, by whichever clock has advanced more. The monotonic clock stops
 * while a virtual machine or laptop is suspended, and the wall clock can be set back.
 */
export function elapsedSince({ monotonic, wall }: Moment): number {
  return Math.max(performance.now() - monotonic, Date.now() - wall)
}
