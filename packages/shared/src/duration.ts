/** The longest delay of Node's timers, 24.8 days. With a longer delay, including Infinity, they fire at once. */
export const MAX_TIMER_MS: number = 2 ** 31 - 1

const MS_PER_UNIT: Readonly<Record<string, number>> = { '': 1, ms: 1, s: 1000, m: 60_000, h: 3_600_000 }

/**
 * Parses a duration such as `500ms`, `2s`, `1.5m` or `1h` into milliseconds. A bare number means
 * milliseconds. Returns null for invalid text.
 */
export function parseDuration(text: string): number | null {
  const [, number, unit = ''] = /^(\d{1,15}(?:\.\d+)?)(ms|s|m|h|)$/.exec(text) ?? []
  return number === undefined ? null : Math.round(Number(number) * (MS_PER_UNIT[unit] ?? 1))
}
