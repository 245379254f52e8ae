/**
 * What is particular about the lines of a configuration. Only exceptions are named: any other line is added as it is written, and removed by
 * `negate` before all of it. Patterns are matched against lines without their indentation.
 */
export interface Grammar {
  /** Lines, and the blocks that they start, that are not configuration: the version, the size. */
  ignored?: readonly RegExp[]
  /** Lines, and the blocks that they start, that only the device can write: certificates. A difference in them is reported as a comment. */
  generated?: readonly RegExp[]
  /** Lines that cannot stand outside a block. There they are a mistake, such as a lost indentation, and are refused. */
  misplaced?: readonly RegExp[]
  /** Lines that only state the default of their block. */
  implied?: readonly RegExp[]
  /** Lines that cannot be removed. If they start a block, the lines in it are removed. */
  lasting?: readonly RegExp[]
  /** Lines that change the meaning of others in their block. If one is added or removed, the block is rewritten. */
  basic?: readonly RegExp[]
  /** If a `line` is added or removed, the device drops the lines of its block that match `lost`. They are written again behind it. */
  resets?: readonly { readonly line: RegExp; readonly lost: RegExp }[]
  /** Lines that occur once per block for each matching text, so that a new one replaces the old one. */
  single?: readonly RegExp[]
  /** Lines that are removed by the text that matches, because the device does not accept the rest. */
  short?: readonly RegExp[]
  /** Lines that create what the first group matches, a neighbour for example. Without it, all lines that begin so are lost; and so is what belongs to the second group. */
  owners?: readonly RegExp[]
  /**
   * Lines that define something for other lines to use, such as an access list; they are added before other lines, in the order of
   * these patterns. If a pattern has a group for the name, what is no longer defined is removed last.
   */
  definitions?: readonly RegExp[]
  /** Blocks with lines whose order counts, such as access lists. New lines are added at their end, unless all lines begin with a number. */
  ordered?: readonly RegExp[]
  /** Lines whose order counts among those with the same matching text, such as the classes of a policy. New ones are added at the end. */
  appended?: readonly RegExp[]
  /** Lines whose order counts, and which are removed together, by the text that matches. */
  together?: readonly RegExp[]
  /** Lines to which the device adds a number, `seq 5` for example, behind the text that matches. */
  numbered?: readonly RegExp[]
  /** Lines that stand for one line for each number of a list, such as `1,10-20`, which follows the text that matches. */
  lists?: readonly RegExp[]
  /** The same for a first and a last number, as in `line vty 0 4`. */
  spans?: readonly RegExp[]
  /**
   * The start of a text of several lines, such as a banner. It ends with what the first group matches, or with a line that matches
   * `end`.
   */
  text?: readonly (RegExp | { readonly start: RegExp; readonly end: RegExp })[]
}

/** The part of a line that the first of these patterns matches. */
export function matched(line: string, patterns: readonly RegExp[] = []): string | null {
  for (const pattern of patterns) {
    const found = pattern.exec(line)
    if (found !== null) return found[0]
  }
  return null
}

/** The words and the grammar of a configuration of indented blocks. */
export interface Dialect {
  /** What comments start with. */
  readonly comment: string
  /** The word that removes the line behind it. */
  readonly negate: string
  readonly grammar: Grammar
}
