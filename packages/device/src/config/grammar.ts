/**
 * What is particular about the lines of a configuration. Only exceptions are named: any other line is added as it is written, and removed by
 * `negate` before all of it. Patterns are matched against lines without their indentation.
 */
export interface Grammar {
  /** Lines, and the blocks that they start, that are not compared: the version, certificates. */
  ignored?: readonly RegExp[]
  /** Lines that only state the default of their block. */
  implied?: readonly RegExp[]
  /** Lines that cannot be removed. If they start a block, the lines in it are removed. */
  lasting?: readonly RegExp[]
  /** Lines that change the meaning of others in their block. If one is added or removed, the block is rewritten. */
  basic?: readonly RegExp[]
  /** Lines that occur once per block for each matching text, so that a new one replaces the old one. */
  single?: readonly RegExp[]
  /** Lines that are removed by the text that matches, because the device does not accept the rest. */
  short?: readonly RegExp[]
  /** Lines that create what the first group matches, a neighbour for example. Without it, all lines that begin so are lost; and so is what belongs to the second group. */
  owners?: readonly RegExp[]
  /** Blocks with lines whose order counts, such as access lists. New lines are added at their end. */
  ordered?: readonly RegExp[]
  /** Lines whose order counts, and which are removed together, by the text that matches. */
  together?: readonly RegExp[]
  /** Lines to which the device adds a number, `seq 5` for example, behind the text that matches. */
  numbered?: readonly RegExp[]
  /** The start of a text of several lines, such as a banner. It ends with what the first group matches. */
  text?: readonly RegExp[]
}

/** The part of a line that the first of these patterns matches. */
export function matched(line: string, patterns: readonly RegExp[] = []): string | null {
  for (const pattern of patterns) {
    const found = pattern.exec(line)
    if (found !== null) return found[0]
  }
  return null
}
