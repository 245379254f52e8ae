// Formats numbers and the cells of tables. The page shows this text, and the gateway's filter searches it.

import type { Cell, Column } from './views.ts'

const integerFormat = new Intl.NumberFormat('en', { maximumFractionDigits: 0 })
const threeDigitFormat = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 })
/** The placeholder for an unknown value. */
export const NONE = '–'

export function formatCount(value: number): string {
  return integerFormat.format(value)
}

/** Formats a number with three significant digits, or as an integer from 100 upwards. */
export function formatDecimal(value: number | null): string {
  if (value === null) return NONE
  return (Math.abs(value) >= 100 ? integerFormat : threeDigitFormat).format(value)
}

export function formatDuration(seconds: number): string {
  if (seconds < 0.9995) return `${formatDecimal(seconds * 1000)} ms`
  if (seconds < 120) return `${formatDecimal(seconds)} s`
  return seconds < 7200 ? `${formatDecimal(seconds / 60)} min` : `${formatDecimal(seconds / 3600)} h`
}

/** Formats an age or an uptime in whole units, so that the text rarely changes. */
export function formatSpan(seconds: number): string {
  if (seconds < 120) return `${Math.floor(seconds)} s`
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`
  return seconds < 172_800
    ? `${Math.floor(seconds / 3600)} h`
    : `${formatCount(Math.floor(seconds / 86_400))} days`
}

export function formatBytes(size: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB']
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, size)) / 10))
  return `${formatDecimal(size / 1024 ** power)} ${units[power]}`
}

export function formatCell(cell: Cell, unit: Column['unit']): string {
  if (cell === null) return ''
  if (typeof cell === 'boolean') return cell ? 'yes' : 'no'
  if (typeof cell === 'string') return cell
  if (Array.isArray(cell)) return cell.flat().join(' ')
  // A number without a unit may be an id, so it is neither rounded nor grouped
  return unit === null ? String(cell) : { bytes: formatBytes, seconds: formatDuration }[unit](cell)
}
