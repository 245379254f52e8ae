/** A named placeholder for a value. */
export interface Slot {
  readonly name: string
}

/** A line of a template: a sequence of text and placeholders. */
export interface Line {
  /** The line number in the file, starting at 1. */
  readonly number: number
  readonly indent: number
  readonly parts: readonly (string | Slot)[]
}

/**
 * Splits a template into lines, and strips the common indentation and any leading and trailing empty lines.
 */
export function linesOf(parts: readonly (string | Slot)[]): Line[] {
  const lines = split(parts).map(
    (each, index): Line => ({ number: index + 1, indent: indentOf(each), parts: each }),
  )
  const filled = lines.filter((line) => !isEmpty(line))
  const [first, last] = [filled[0], filled.at(-1)]
  if (first === undefined || last === undefined) return []
  const common = filled.reduce((least, { indent }) => Math.min(least, indent), first.indent)
  return lines.slice(first.number - 1, last.number).map((line) => outdented(line, common))
}

export function isEmpty({ parts }: Line): boolean {
  return parts.every((part) => typeof part === 'string' && part.trim() === '')
}

function split(parts: readonly (string | Slot)[]): (string | Slot)[][] {
  const lines: (string | Slot)[][] = [[]]
  for (const part of parts) {
    const [first, ...more] = typeof part === 'string' ? part.split(/\r\n?|\n/) : [part]
    if (first !== undefined) lines.at(-1)?.push(first)
    for (const each of more) lines.push([each])
  }
  // Devices treat a tab as a request for completion
  return lines.map((line) =>
    line.map((part) => (typeof part === 'string' ? part.replaceAll('\t', ' ') : part)),
  )
}

function indentOf([first]: readonly (string | Slot)[]): number {
  return typeof first === 'string' ? first.search(/\S|$/) : 0
}

function outdented(line: Line, common: number): Line {
  const [first, ...rest] = line.parts
  const start = typeof first === 'string' ? [first.slice(common)] : line.parts.slice(0, 1)
  return { ...line, indent: Math.max(0, line.indent - common), parts: [...start, ...rest] }
}
