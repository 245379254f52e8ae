/** A named placeholder for a value. */
export interface Placeholder {
  readonly name: string
}

/** A line of a template: a sequence of text and placeholders. */
export interface Line {
  /** The line number in the file, starting at 1. */
  readonly number: number
  readonly indent: number
  readonly parts: readonly (string | Placeholder)[]
}

/**
 * Splits a template into lines, and strips the common indentation and any leading and trailing empty lines.
 */
export function toTemplateLines(parts: readonly (string | Placeholder)[]): Line[] {
  const lines = splitLines(parts).map(
    (each, index): Line => ({ number: index + 1, indent: measureIndent(each), parts: each }),
  )
  const filled = lines.filter((line) => !isEmpty(line))
  const first = filled[0]
  const last = filled.at(-1)
  if (first === undefined || last === undefined) return []
  const common = filled.reduce((least, { indent }) => Math.min(least, indent), first.indent)
  return lines.slice(first.number - 1, last.number).map((line) => outdent(line, common))
}

export function isEmpty({ parts }: Line): boolean {
  return parts.every((part) => typeof part === 'string' && part.trim() === '')
}

function splitLines(parts: readonly (string | Placeholder)[]): (string | Placeholder)[][] {
  const lines: (string | Placeholder)[][] = [[]]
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

function measureIndent([first]: readonly (string | Placeholder)[]): number {
  return typeof first === 'string' ? first.search(/\S|$/) : 0
}

function outdent(line: Line, common: number): Line {
  const [first, ...rest] = line.parts
  const start = typeof first === 'string' ? [first.slice(common)] : line.parts.slice(0, 1)
  return { ...line, indent: Math.max(0, line.indent - common), parts: [...start, ...rest] }
}
