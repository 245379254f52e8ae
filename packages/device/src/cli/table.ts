import { alignColumns, escapeUnprintable } from '../../../shared/src/terminal.ts'

type Row = Readonly<Record<string, unknown>>

/** Formats columns, with headings only if stdout is a terminal. */
export function formatList(headings: readonly string[], lines: readonly (readonly string[])[]): string {
  return formatColumns(process.stdout.isTTY && lines.length > 0 ? [headings, ...lines] : lines)
}

/** Formats rows as a table with column headings. */
export function formatTable(rows: readonly Row[]): string {
  const names = [...new Set(rows.flatMap((row) => Object.keys(row)))]
  const heading = names.map((name) => escapeUnprintable(name).toUpperCase())
  return formatColumns([heading, ...rows.map((row) => names.map((name) => formatCell(row[name])))])
}

function formatCell(value: unknown): string {
  if (Array.isArray(value)) return value.map(formatCell).join(', ')
  const text = typeof value === 'object' ? JSON.stringify(value) : String(value ?? '')
  return escapeUnprintable(text).replace(/\s+/g, ' ')
}

function formatColumns(rows: readonly (readonly string[])[]): string {
  return alignColumns(rows)
    .map((line) => `${line}\n`)
    .join('')
}
