/**
 * Matches lines that request a different password, ask a question about a password, or merely mention one.
 */
const OTHER_PASSWORD_LINE = String.raw`.*(\?|\by(es)?\/no?\b|(^|\s)(new|old|\(?current\)?|confirm|verify|repeat|re-?(enter|type)|change|set|choose|last|failed)\s.*pass|pass\w+ .*\b(again|chang\w+|expir\w+|policy|must|will)\b)`

/** Matches a line that asks only for an existing password. */
export const PASSWORD_QUESTION: RegExp = new RegExp(
  `^(?!${OTHER_PASSWORD_LINE}).*pass(word|code|phrase)[^:]*: ?$`,
  'i',
)

/** Like `PASSWORD_QUESTION`, but for entering a mode, where some devices say "secret". */
export const SECRET_QUESTION: RegExp = new RegExp(
  `^(?!${OTHER_PASSWORD_LINE}).*(pass(word|code|phrase)|secret)[^:]*: ?$`,
  'i',
)
