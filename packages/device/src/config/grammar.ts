/**
 * The special cases in the syntax of a configuration. Any other line is added as written, and removed by
 * prefixing it with `negate`. Patterns are matched against lines without their indentation.
 */
export interface Grammar {
  /** Lines that are not configuration, such as the version or the size. Their blocks are ignored too. */
  ignored?: readonly RegExp[]
  /**
   * Lines and blocks that only the device can generate, such as certificates. A difference in them is
   * reported as a comment.
   */
  generated?: readonly RegExp[]
  /**
   * Lines that are valid only inside a block. At the top level they indicate a mistake, such as lost
   * indentation, and are rejected.
   */
  misplaced?: readonly RegExp[]
  /** Lines that only state the default of their block. */
  implied?: readonly RegExp[]
  /**
   * Lines that cannot be removed. If such a line starts a block, the block's contents are removed instead.
   */
  lasting?: readonly RegExp[]
  /**
   * Lines that change the meaning of the other lines in their block. If such a line is added or removed, the
   * whole block is removed and created again.
   */
  basic?: readonly RegExp[]
  /**
   * If a line matching `line` is added or removed, the device drops the lines of the same block that match
   * `lost`. These are sent again afterwards.
   */
  resets?: readonly { readonly line: RegExp; readonly lost: RegExp }[]
  /**
   * Commands that make the device drop or change other lines. After a command that matches `command`, the
   * wanted lines that match `lost` are sent again. A rule covers the command's block and its nested
   * blocks. With `isGlobal`, it covers the whole configuration.
   *
   * To limit a rule to one object, capture the object's name in both patterns. The rule then applies only
   * if the two names are equal, or if `command` captures the name of the object's parent (see `owners`).
   */
  sideEffects?: readonly { readonly command: RegExp; readonly lost: RegExp; readonly isGlobal?: true }[]
  /**
   * Settings with a single value: a new line replaces the line of its block that has the same matched text.
   */
  single?: readonly RegExp[]
  /**
   * Settings in `single` that keep their old options when they are sent again without options. For
   * example, `neighbor a shutdown` keeps the message of an earlier `neighbor a shutdown message b`. To
   * clear the options, the setting is negated just before it is sent. Each pattern must match the setting
   * without its options.
   */
  keepsOptions?: readonly RegExp[]
  /**
   * Lines whose removal command consists of `negate` and the matched text only, because the device refuses
   * the full line after `negate`.
   */
  short?: readonly RegExp[]
  /**
   * Lines that create an object, such as a BGP neighbour. The capture groups are:
   *
   * 1. The prefix that identifies the object, such as `neighbor 10.0.0.1`. Removing the object removes
   *    all lines with this prefix, including negated lines.
   * 2. Optionally, a parent, such as a peer group. Removing the parent also removes the object.
   */
  owners?: readonly RegExp[]
  /**
   * Lines that define something for other lines to use, such as an access list. They are added first, in the
   * order of these patterns. If a pattern captures the name in a group, obsolete definitions are removed
   * last.
   */
  definitions?: readonly RegExp[]
  /** Blocks that are removed after the other obsolete lines, because those lines may refer to them. */
  removedLast?: readonly RegExp[]
  /**
   * Blocks in which the order of lines matters, such as access lists. New lines are appended, unless all
   * lines begin with a number.
   */
  ordered?: readonly RegExp[]
  /**
   * Lines whose order matters among those with the same matched text, such as the classes of a policy. New
   * lines are appended.
   */
  appended?: readonly RegExp[]
  /** Lines whose order matters, and which can only be removed all at once, by negating the matched text. */
  together?: readonly RegExp[]
  /** Lines in which the device inserts a sequence number, such as `seq 5`, after the matched text. */
  numbered?: readonly RegExp[]
  /**
   * Lines in which a list of numbers, such as `1,10-20`, follows the matched text. They stand for one line
   * per number.
   */
  lists?: readonly RegExp[]
  /** Like `lists`, but with a first and a last number, as in `line vty 0 4`. */
  spans?: readonly RegExp[]
  /**
   * Lines that start a multi-line text, such as a banner. The text ends at the delimiter that the first group
   * matches, or at a line that matches `end`.
   */
  text?: readonly (RegExp | { readonly start: RegExp; readonly end: RegExp })[]
}

/** Returns the text matched by the first pattern that matches the line, or null. */
export function findFirstMatch(line: string, patterns: readonly RegExp[] = []): string | null {
  for (const pattern of patterns) {
    const found = pattern.exec(line)
    if (found !== null) return found[0]
  }
  return null
}

/** The keywords and grammar of a configuration of indented blocks. */
export interface Dialect {
  /** The prefix of comments. */
  readonly comment: string
  /** The keyword that negates a line, such as `no`. */
  readonly negate: string
  readonly grammar: Grammar
}
