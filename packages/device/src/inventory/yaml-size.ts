import { InvalidInventory } from '../target/errors.ts'
import { MAX_DEVICES, type Source } from './source.ts'

/** The limit on device, group and field names together. */
const MAX_NAMES = 2 * MAX_DEVICES
/**
 * Matches a key, a string or word, a comment, the indentation of a non-empty line, or flow-style punctuation.
 */
const TOKEN =
  /("[^"\n]{0,1024}"|'[^'\n]{0,1024}'|[^\s"',:#[\]{}]+)(:(?=[\s"[{]))?|#.*|\n( *)(?=[^\s#])(-\s)?|[,[\]{}]/g

/**
 * Rejects an oversized YAML or JSON file before parsing, which would need a kilobyte of memory per entry. The
 * count is an estimate, so this limit is higher than the limit on devices.
 *
 * @throws InvalidInventory
 */
export function checkSize({ file, text }: Source): void {
  if (text.length < MAX_NAMES) return
  const names = new Set<string>()
  // Entry counts for the open blocks, by indentation, and for the open brackets
  const blocks: { depth: number; count: number }[] = []
  const brackets: number[] = []
  for (const [token, word = '', colon, indent, dash] of text.matchAll(TOKEN)) {
    if (colon !== undefined) names.add(word)
    else if (indent !== undefined) countLine(blocks, indent.length + (dash === undefined ? 0 : 0.5))
    else if (token === '[' || token === '{') brackets.push(0)
    else if (token === ']' || token === '}') brackets.pop()
    else if (token === ',' && brackets.length > 0) brackets.push((brackets.pop() ?? 0) + 1)
    const lines = brackets.length === 0 ? (blocks.at(-1)?.count ?? 0) : 0
    if (Math.max(names.size, lines, brackets.at(-1) ?? 0) > MAX_NAMES)
      throw new InvalidInventory(
        `${file} has more than ${MAX_NAMES} names of devices, groups and fields. Split the file`,
      )
  }
}

function countLine(blocks: { depth: number; count: number }[], depth: number): void {
  while ((blocks.at(-1)?.depth ?? -1) > depth) blocks.pop()
  const last = blocks.at(-1)
  if (last?.depth === depth) last.count++
  else blocks.push({ depth, count: 1 })
}
