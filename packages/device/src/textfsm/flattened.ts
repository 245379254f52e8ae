/** Matches one character or class as `characters.ts` emits it. */
const ONE = String.raw`(?:\[(?!\^)[^\]]*\]|\\u\{[\da-f]+\}|[\p{L}\p{N}_ ])`
const ALL_ABSENT = new RegExp(String.raw`^\((?:\?:)?((?:${ONE}\*)+)\)$`, 'u')
const LINE = new RegExp(
  String.raw`^\((?:\?:)?(?:(${ONE})\*)?(${ONE})\+(?:(${ONE})\*|\(\?:\((${ONE})\+\)\|\)|\(\?:(${ONE})\+\)\?)?\)$`,
  'u',
)

/**
 * Rewrites the repetition of a group like the one in `^(-+\s*)+$`, which matches table rules, into an
 * unambiguous form. The original backtracks exponentially on a line that does not match. Returns null for
 * other groups.
 */
export function flattened(group: string): string | null {
  const parts = ALL_ABSENT.exec(group)?.[1]
  if (parts !== undefined) return `${classOf(parts.match(new RegExp(ONE, 'gu')) ?? [])}*`
  const [, before, main, ...others] = LINE.exec(group) ?? []
  if (main === undefined) return null
  const behind = others.find((each) => each !== undefined)
  if (behind === undefined) return before === undefined ? `${main}+` : `${classOf([before, main])}*${main}`
  if (before !== undefined && before !== behind) return null
  return `${before === undefined ? '' : `${before}*`}${main}${classOf([main, behind])}*`
}

function classOf(parts: readonly string[]): string {
  return `[${parts.map((each) => each.replace(/^\[(.*)\]$/s, '$1')).join('')}]`
}
