import { basename } from 'node:path'
import { readBlockLines } from './blocks.ts'
import type { Violation } from './source.ts'

/**
 * Reads the allowed imports between siblings, such as `zsocket -> zctx`, from the "edges" blocks of a
 * Markdown file. A missing file allows none.
 */
export function readEdges(path: string): { named: Set<string>; violations: Violation[] } {
  const named = new Set<string>()
  const violations: Violation[] = []
  for (const [line, text] of readBlockLines(path, 'edges')) {
    const match = /^([\w-]+)\s*->\s*([\w-]+)$/.exec(text)
    if (match) named.add(`${match[1]} -> ${match[2]}`)
    else violations.push({ file: basename(path), line, message: `not of the form "a -> b": ${text}` })
  }
  return { named, violations }
}
