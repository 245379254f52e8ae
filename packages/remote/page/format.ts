// Formats numbers and strings for display.

import { formatCount, formatDecimal, formatDuration, formatSpan, NONE } from '../src/http/dashboard/format.ts'
import type { DownSince } from '../src/http/dashboard/views.ts'

export {
  formatBytes,
  formatCell,
  formatCount,
  formatDecimal,
  formatDuration,
  formatSpan,
  NONE,
} from '../src/http/dashboard/format.ts'

export function formatRate(value: number | null): string {
  if (value === null || value === 0 || value >= 100) return formatDecimal(value)
  return value < 0.05 ? '< 0.1' : value.toFixed(1)
}

/** Formats a fraction as a percentage. It is never rounded to 0% or 100%. */
export function formatPercent(share: number | null): string {
  if (share === null) return NONE
  if (share === 0 || share === 1) return `${share * 100}%`
  return share < 0.001 ? '< 0.1%' : `${Math.min(99.9, share * 100).toFixed(1)}%`
}

/** Formats a value of `Date.now()`. The date is left out for the last twelve hours. */
export function formatTime(at: number): string {
  const dateStyle = Date.now() - at < 12 * 3_600_000 ? undefined : 'medium'
  return new Date(at).toLocaleString('en-GB', { dateStyle, timeStyle: 'medium' })
}

export function formatOutage({ at, seconds, isExact }: DownSince): string {
  const time = formatTime(at)
  const span = formatSpan(seconds)
  return isExact ? `Since ${time}, for ${span}` : `Since ${time} or earlier, for at least ${span}`
}

/** Formats a latency percentile. Outside the range of the histogram's buckets, only a bound is known. */
export function formatLatency(seconds: number | null): string {
  if (seconds === null) return NONE
  if (seconds <= 0.0005) return '< 0.5 ms'
  return seconds >= 10 ? '> 10 s' : formatDuration(Number(seconds.toPrecision(2)))
}

export function formatPlural(amount: number, noun: string): string {
  return `${formatCount(amount)} ${noun}${amount === 1 ? '' : 's'}`
}

/** Escapes control characters and bidirectional marks, except tabs and line feeds. */
export function escapeControls(text: string): string {
  return text.replace(
    /(?![\t\n])[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu,
    (mark) => `\\u${mark.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}
