/** Matches one character or class as `characters.ts` emits it. */
const SINGLE_ATOM = String.raw`(?:\[(?!\^)[^\]]*\]|\\u\{[\da-f]+\}|[\p{L}\p{N}_ ])`
const ALL_OPTIONAL_GROUP = new RegExp(String.raw`^\((?:\?:)?((?:${SINGLE_ATOM}\*)+)\)$`, 'u')
const TABLE_RULE_GROUP = new RegExp(
  String.raw`^\((?:\?:)?(?:(${SINGLE_ATOM})\*)?(${SINGLE_ATOM})\+(?:(${SINGLE_ATOM})\*|\(\?:\((${SINGLE_ATOM})\+\)\|\)|\(\?:(${SINGLE_ATOM})\+\)\?)?\)$`,
  'u',
)

/**
 * Rewrites a repeated group into an equivalent pattern without nested quantifiers. For example, templates
 * match a table's line of dashes with `^(-+\s*)+$`, which backtracks exponentially on a line that does not
 * match. Returns null if the group has no known rewrite.
 */
export function flattenRepetition(group: string): string | null {
  const parts = ALL_OPTIONAL_GROUP.exec(group)?.[1]
  if (parts !== undefined) return `${mergeClasses(parts.match(new RegExp(SINGLE_ATOM, 'gu')) ?? [])}*`
  const [, before, main, ...others] = TABLE_RULE_GROUP.exec(group) ?? []
  if (main === undefined) return null
  const after = others.find((each) => each !== undefined)
  if (after === undefined)
    return before === undefined ? `${main}+` : `${mergeClasses([before, main])}*${main}`
  if (before !== undefined && before !== after) return null
  return `${before === undefined ? '' : `${before}*`}${main}${mergeClasses([main, after])}*`
}

function mergeClasses(parts: readonly string[]): string {
  return `[${parts.map((each) => each.replace(/^\[(.*)\]$/s, '$1')).join('')}]`
}
