/** The name that is most like another one; undefined if none is so similar that it may be a misspelling. */
export function nearest(name: string, known: readonly string[]): string | undefined {
  const most = Math.min(2, Math.floor(name.length / 2))
  const similar = known
    .filter((each) => Math.abs(each.length - name.length) <= most && missingLetters(each, name) <= most)
    .map((each) => ({ each, cost: distance(each, name), isAnagram: sorted(each) === sorted(name) }))
    .filter(({ cost }) => cost <= most)
  // Two letters that are swapped are one slip
  const costOf = ({ cost, isAnagram }: (typeof similar)[number]) => (isAnagram ? cost / 2 : cost)
  return similar.sort((one, other) => costOf(one) - costOf(other))[0]?.each
}

/** A lower bound of the distance that is quick to compute: an inventory may have an unknown name in each row. */
function missingLetters(one: string, other: string): number {
  let count = 0
  for (const letter of other) if (!one.includes(letter)) count++
  return count
}

function sorted(name: string): string {
  return [...name].sort().join('')
}

/** How many letters have to be changed, added or removed. */
function distance(one: string, other: string): number {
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
