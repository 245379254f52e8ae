// The sampled quantities, and the growth rate above which each counts as a leak.

/**
 * @typedef {'rss' | 'native' | 'heap' | 'external' | 'buffers' | 'descriptors' | 'threads' | 'handles'} Column
 * @typedef {{ seconds: number, rounds: number } & Record<Column, number>} Sample
 */

/**
 * The allowed growth, in bytes or items per second. Resident memory moves in the steps that malloc requests
 * from the system, so its trend is never exactly flat. The memory that malloc has allocated (`native`) has no
 * such steps, if the C library reports it. V8's heap grows by a few KiB per second with feedback and code,
 * which it discards after about half a minute.
 *
 * @type {Record<Column, { unit: 'bytes' | 'count', allowed: number }>}
 */
export const COLUMNS = {
  rss: { unit: 'bytes', allowed: 32 * 1024 },
  native: { unit: 'bytes', allowed: 8 * 1024 },
  heap: { unit: 'bytes', allowed: 8 * 1024 },
  external: { unit: 'bytes', allowed: 4 * 1024 },
  buffers: { unit: 'bytes', allowed: 4 * 1024 },
  descriptors: { unit: 'count', allowed: 0.1 },
  threads: { unit: 'count', allowed: 0.1 },
  handles: { unit: 'count', allowed: 0.1 },
}

export const columnNames = /** @type {Column[]} */ (Object.keys(COLUMNS))

/** The share of the rounds that counts as warm-up, for compilation, caches and malloc's pools. */
export const WARM_UP_FRACTION = 0.4

/**
 * @param {number} value
 * @param {'bytes' | 'count'} unit
 */
export function formatAmount(value, unit) {
  if (unit === 'count') return Number.isInteger(value) ? String(value) : value.toFixed(3)
  if (Math.abs(value) >= 10 * 2 ** 20) return `${(value / 2 ** 20).toFixed(1)} MiB`
  return `${(value / 1024).toFixed(1)} KiB`
}

/**
 * Places samples on a time axis by their round, as if all rounds took equally long. Leaks grow per round, and
 * on a shared machine the rounds per second vary tenfold.
 *
 * @param {readonly Sample[]} samples
 * @returns {{ at: number, sample: Sample }[]} in seconds
 */
export function normalisePace(samples) {
  const last = samples.at(-1)
  const pace = last ? last.seconds / last.rounds : 0
  return samples.map((sample) => ({ at: sample.rounds * pace, sample }))
}
