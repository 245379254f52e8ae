/**
 * Returns the known name closest to `name`, or undefined if none is close enough to suggest a misspelling.
 */
export function findClosest(name: string, known: readonly string[]): string | undefined {
  const maxDistance = Math.min(2, Math.floor(name.length / 2))
  const similar = known
    .filter(
      (each) =>
        Math.abs(each.length - name.length) <= maxDistance && countMissingLetters(each, name) <= maxDistance,
    )
    .map((each) => ({
      each,
      cost: editDistance(each, name),
      isAnagram: sortLetters(each) === sortLetters(name),
    }))
    .filter(({ cost }) => cost <= maxDistance)
  // A transposition counts as one edit
  const costOf = ({ cost, isAnagram }: (typeof similar)[number]) => (isAnagram ? cost / 2 : cost)
  return similar.sort((one, other) => costOf(one) - costOf(other))[0]?.each
}

/**
 * Returns a cheap lower bound on the edit distance. Speed matters, because every row of an inventory may have
 * an unknown name.
 */
function countMissingLetters(one: string, other: string): number {
  let count = 0
  for (const letter of other) if (!one.includes(letter)) count++
  return count
}

function sortLetters(name: string): string {
  return [...name].sort().join('')
}

/** Returns the Levenshtein distance between two strings. */
function editDistance(one: string, other: string): number {
  let row = Array.from({ length: other.length + 1 }, (_, index) => index)
  for (const [index, letter] of [...one].entries()) {
    const next = [index + 1]
    for (const [column, wanted] of [...other].entries()) {
      const replaced = (row[column] ?? 0) + (letter === wanted ? 0 : 1)
      next.push(Math.min((row[column + 1] ?? 0) + 1, (next[column] ?? 0) + 1, replaced))
    }
    row = next
  }
  return row.at(-1) ?? 0
}
