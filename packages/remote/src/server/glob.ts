/**
 * Whether a string matches a pattern in which `*` stands for any characters. The time is at most proportional
 * to the product of their lengths.
 */
export function matchesGlob(pattern: string, text: string): boolean {
  let [at, position] = [0, 0]
  /** The pattern position after the last star, and the text position up to which that star has matched. */
  let [star, taken] = [-1, 0]
  while (position < text.length) {
    if (pattern[at] === '*') {
      star = ++at
      taken = position
    } else if (at < pattern.length && pattern[at] === text[position]) {
      at++
      position++
    } else if (star >= 0) {
      at = star
      position = ++taken
    } else return false
  }
  while (pattern[at] === '*') at++
  return at === pattern.length
}
