import { InvalidInventory } from '../target/errors.ts'
import { MOST_DEVICES, type Source } from './source.ts'

/** Devices, groups and the names of fields together. */
const MOST_NAMES = 2 * MOST_DEVICES
/** A key, a string or word, a comment, the indentation of a line with content, or a sign of the flow style. */
const TOKEN =
  /("[^"\n]{0,1024}"|'[^'\n]{0,1024}'|[^\s"',:#[\]{}]+)(:(?=[\s"[{]))?|#.*|\n( *)(?=[^\s#])(-\s)?|[,[\]{}]/g

/**
 * Refuses a file of YAML or JSON with far too many entries before it is parsed, which would take a kilobyte of memory for each.
 * It only estimates, so its limits are higher than the one for devices.
 *
 * @throws InvalidInventory
 */
export function checkSize({ file, text }: Source): void {
  if (text.length < MOST_NAMES) return
  const names = new Set<string>()
  // The numbers of entries in the open blocks, by their indentation, and in the open brackets
  const blocks: { depth: number; count: number }[] = []
  const brackets: number[] = []
  for (const [token, word = '', colon, indent, dash] of text.matchAll(TOKEN)) {
    if (colon !== undefined) names.add(word)
    else if (indent !== undefined) countLine(blocks, indent.length + (dash === undefined ? 0 : 0.5))
    else if (token === '[' || token === '{') brackets.push(0)
    else if (token === ']' || token === '}') brackets.pop()
    else if (token === ',' && brackets.length > 0) brackets.push((brackets.pop() ?? 0) + 1)
    const lines = brackets.length === 0 ? (blocks.at(-1)?.count ?? 0) : 0
    if (Math.max(names.size, lines, brackets.at(-1) ?? 0) > MOST_NAMES)
      throw new InvalidInventory(
        `${file} has more than ${MOST_NAMES} entries. At most ${MOST_DEVICES} devices are allowed`,
      )
  }
}

function countLine(blocks: { depth: number; count: number }[], depth: number): void {
  while ((blocks.at(-1)?.depth ?? -1) > depth) blocks.pop()
  const last = blocks.at(-1)
  if (last?.depth === depth) last.count++
  else blocks.push({ depth, count: 1 })
}
