/**
 * Text from elsewhere on a terminal. Control characters can colour, move the cursor and name the window, and direction
 * characters can make a name look like another one; so they are shown as escapes.
 */

const HIDDEN = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu
const SHORT: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' }

/** Text for one line: control and direction characters become escapes as in JSON, so JSON keeps its meaning. */
export function escapeControls(text: string): string {
  return text.replace(
    HIDDEN,
    (each) => SHORT[each] ?? `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}

/** {@link escapeControls} for text that may have several lines. */
export function escapeLines(text: string): string {
  return text.split('\n').map(escapeControls).join('\n')
}

/** The lines of a table for a terminal, with aligned columns. The cells are escaped as by {@link escapeControls}. */
export function alignColumns(rows: readonly (readonly string[])[]): string[] {
  const cells = rows.map((row) => row.map(escapeControls))
  const widths: number[] = []
  for (const row of cells)
    for (const [index, cell] of row.entries()) widths[index] = Math.max(widths[index] ?? 0, cell.length)
  return cells.map((row) =>
    row
      .map((cell, index) => cell.padEnd(widths[index] ?? 0))
      .join('  ')
      .trimEnd(),
  )
}
