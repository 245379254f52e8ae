/** Words by which a line asks for another password, asks something about one, or only mentions one. */
const OTHER = String.raw`.*(\?|\by(es)?\/no?\b|(^|\s)(new|old|\(?current\)?|confirm|verify|repeat|re-?(enter|type)|change|set|choose|last|failed)\s.*pass|pass\w+ .*\b(again|chang\w+|expir\w+|policy|must|will)\b)`

/** A line that asks for an existing password, and for nothing else. */
export const PASSWORD_QUESTION: RegExp = new RegExp(`^(?!${OTHER}).*pass(word|code|phrase)[^:]*: ?$`, 'i')

/** The same for the step to a mode, where some devices call it a secret. */
export const SECRET_QUESTION: RegExp = new RegExp(
  `^(?!${OTHER}).*(pass(word|code|phrase)|secret)[^:]*: ?$`,
  'i',
)
