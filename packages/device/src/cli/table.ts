import { printable } from './printable.ts'

type Row = Readonly<Record<string, unknown>>

/** Aligns cells in columns, each as wide as its longest value. The last column is not padded. */
export function columns(lines: readonly (readonly string[])[]): string {
  const widths: number[] = []
  for (const line of lines)
    for (const [index, cell] of line.entries()) widths[index] = Math.max(widths[index] ?? 0, lengthOf(cell))
  return lines
    .map((line) => line.map((cell, index) => padded(cell, widths[index] ?? 0)).join('  '))
    .map((line) => `${line.trimEnd()}\n`)
    .join('')
}

/** Formats columns, with headings only if stdout is a terminal. */
export function list(headings: readonly string[], lines: readonly (readonly string[])[]): string {
  return columns(process.stdout.isTTY && lines.length > 0 ? [headings, ...lines] : lines)
}

/** Formats rows as a table with column headings. */
export function table(rows: readonly Row[]): string {
  const names = [...new Set(rows.flatMap((row) => Object.keys(row)))]
  const heading = names.map((name) => printable(name).toUpperCase())
  return columns([heading, ...rows.map((row) => names.map((name) => cellOf(row[name])))])
}

function cellOf(value: unknown): string {
  if (Array.isArray(value)) return value.map(cellOf).join(', ')
  const text = typeof value === 'object' ? JSON.stringify(value) : String(value ?? '')
  return printable(text).replace(/\s+/g, ' ')
}

function lengthOf(text: string): number {
  return [...text].length
}

function padded(text: string, width: number): string {
  return text + ' '.repeat(width - lengthOf(text))
}
