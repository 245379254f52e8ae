import type { Rule } from './machine.ts'

/** The ends of a word that is not part of a name such as `policy-gw` or `will@fw1`. */
const [WORD_START, WORD_END] = [String.raw`(?<![\w@.-])`, String.raw`(?![\w@-]|\.\w)`]
/**
 * Matches lines that request a different password, ask a question about a password, or merely mention one.
 * The last word of "Password for will:" is a name.
 */
const OTHER_PASSWORD_LINE = String.raw`.*(\?|\by(es)?\/no?\b|(^|\s)(new|old|\(?current\)?|confirm|verify|repeat|re-?(enter|type)|change|set|choose|last|failed)\s.*pass|pass\w+ (?!(for|of) (user )?\S+ ?: ?$).*${WORD_START}(again|chang(e[ds]?|ing)|expir\w+|policy|must|will)${WORD_END})`
/**
 * Matches what may follow the word "password" in a question: the account or the purpose. Another noun makes
 * the line a label, as in "Password age: ".
 */
const QUESTION_END = String.raw`(?![a-z])(?! +(?!(for|of|on|to|at|in|or|and|please|here|now|is|required|needed)\b)[a-z]+[ :])[^:]*: ?$`

/** Matches a line that asks only for an existing password. */
export const PASSWORD_QUESTION: RegExp = new RegExp(
  `^(?!${OTHER_PASSWORD_LINE}).*pass(word|code|phrase)${QUESTION_END}`,
  'i',
)

/** Like `PASSWORD_QUESTION`, but for entering a mode, where some devices say "secret". */
export const SECRET_QUESTION: RegExp = new RegExp(
  `^(?!${OTHER_PASSWORD_LINE}).*(pass(word|code|phrase)|secret)${QUESTION_END}`,
  'i',
)

/** Answers `su`. Any program can ask in these words, so a session uses the rule only where it expects `su`. */
export const SU_RULE: Rule = { when: /^password: ?$/i, send: { secret: 'su' }, hide: true }

/** The line that precedes the question of `su` in a statement that also runs other programs. */
export const SU_MARK = '_czmq_su'
