/**
 * Whether a string matches a pattern in which `*` stands for any characters. The time is at most proportional
 * to the product of their lengths.
 */
export function matchesGlob(pattern: string, text: string): boolean {
  let [patternIndex, textIndex] = [0, 0]
  /** The pattern position after the last star, and the text position up to which that star has matched. */
  let [afterStar, starEnd] = [-1, 0]
  while (textIndex < text.length) {
    if (pattern[patternIndex] === '*') {
      afterStar = ++patternIndex
      starEnd = textIndex
    } else if (patternIndex < pattern.length && pattern[patternIndex] === text[textIndex]) {
      patternIndex++
      textIndex++
    } else if (afterStar >= 0) {
      patternIndex = afterStar
      textIndex = ++starEnd
    } else return false
  }
  while (pattern[patternIndex] === '*') patternIndex++
  return patternIndex === pattern.length
}
