/**
 * Whether a string matches a pattern in which `*` stands for any characters. The time is at most proportional
 * to the product of their lengths.
 */
export function matchesGlob(pattern: string, text: string): boolean {
  let patternIndex = 0
  let textIndex = 0
  /** The pattern position after the last star. */
  let afterStar = -1
  /** The text position up to which the last star has matched. */
  let starEnd = 0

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
