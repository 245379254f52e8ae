import { escapeUnprintable } from './printable.ts'

type Row = Readonly<Record<string, unknown>>

/** Aligns cells in columns, each as wide as its longest value. The last column is not padded. */
export function alignColumns(lines: readonly (readonly string[])[]): string {
  const widths: number[] = []
  for (const line of lines)
    for (const [index, cell] of line.entries())
      widths[index] = Math.max(widths[index] ?? 0, countCodePoints(cell))
  return lines
    .map((line) => line.map((cell, index) => padCell(cell, widths[index] ?? 0)).join('  '))
    .map((line) => `${line.trimEnd()}\n`)
    .join('')
}

/** Formats columns, with headings only if stdout is a terminal. */
export function formatList(headings: readonly string[], lines: readonly (readonly string[])[]): string {
  return alignColumns(process.stdout.isTTY && lines.length > 0 ? [headings, ...lines] : lines)
}

/** Formats rows as a table with column headings. */
export function formatTable(rows: readonly Row[]): string {
  const names = [...new Set(rows.flatMap((row) => Object.keys(row)))]
  const heading = names.map((name) => escapeUnprintable(name).toUpperCase())
  return alignColumns([heading, ...rows.map((row) => names.map((name) => formatCell(row[name])))])
}

function formatCell(value: unknown): string {
  if (Array.isArray(value)) return value.map(formatCell).join(', ')
  const text = typeof value === 'object' ? JSON.stringify(value) : String(value ?? '')
  return escapeUnprintable(text).replace(/\s+/g, ' ')
}

function countCodePoints(text: string): number {
  return [...text].length
}

function padCell(text: string, width: number): string {
  return text + ' '.repeat(width - countCodePoints(text))
}
