/**
 * The characters to escape in untrusted text for a terminal. Control characters can change colours, move the
 * cursor or set the window title. Bidirectional controls can disguise one name as another.
 */

const UNSAFE_CHARACTERS = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu
const SHORT_ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' }

/**
 * Replaces control and bidirectional characters, including newlines, with JSON escapes. Compact JSON stays
 * valid.
 */
export function escapeControls(text: string): string {
  return text.replace(UNSAFE_CHARACTERS, (each) => SHORT_ESCAPES[each] ?? toUnicodeEscape(each))
}

/** Like {@link escapeControls}, but keeps newlines and tabs, as in the output of a device. */
export function escapeUnprintable(text: string): string {
  return text.replace(UNSAFE_CHARACTERS, (each) => ('\n\t'.includes(each) ? each : toUnicodeEscape(each)))
}

function toUnicodeEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
}

/** Like {@link escapeControls}, but keeps newlines. */
export function escapeLines(text: string): string {
  return text.split('\n').map(escapeControls).join('\n')
}

/** Formats rows as lines with aligned columns. Escapes each cell with {@link escapeControls}. */
export function alignColumns(rows: readonly (readonly string[])[]): string[] {
  const cells = rows.map((row) => row.map(escapeControls))
  const widths: number[] = []
  for (const row of cells)
    for (const [index, cell] of row.entries())
      widths[index] = Math.max(widths[index] ?? 0, countCodePoints(cell))
  return cells.map((row) =>
    row
      .map((cell, index) => cell + ' '.repeat((widths[index] ?? 0) - countCodePoints(cell)))
      .join('  ')
      .trimEnd(),
  )
}

function countCodePoints(text: string): number {
  return [...text].length
}
