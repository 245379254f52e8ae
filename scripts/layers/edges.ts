import { basename } from 'node:path'
import { blockLines } from './blocks.ts'
import type { Violation } from './source.ts'

/**
 * The imports between siblings that are wanted, such as `zsocket -> zctx`, from the blocks marked
 * "edges" of a Markdown file. Without the file there are none.
 */
export function readEdges(path: string): { named: Set<string>; violations: Violation[] } {
  const named = new Set<string>()
  const violations: Violation[] = []
  for (const [line, text] of blockLines(path, 'edges')) {
    const match = /^([\w-]+)\s*->\s*([\w-]+)$/.exec(text)
    if (match) named.add(`${match[1]} -> ${match[2]}`)
    else violations.push({ file: basename(path), line, message: `not of the form "a -> b": ${text}` })
  }
  return { named, violations }
}
