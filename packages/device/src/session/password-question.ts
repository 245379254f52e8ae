import type { Rule } from './machine.ts'

/** Matches the start of a word. Unlike `\b`, it does not match inside a name such as `policy-gw`. */
const WORD_START = String.raw`(?<![\w@.-])`
/** Matches the end of a word. Unlike `\b`, it does not match inside a name such as `will@fw1`. */
const WORD_END = String.raw`(?![\w@-]|\.\w)`
/**
 * Matches lines that mention a password but must not be answered with it, such as "New password:",
 * "Change password?" or "Password will expire:". "Password for will:" does not match, because "will"
 * is a user name there.
 */
const OTHER_PASSWORD_LINE = String.raw`.*(\?|\by(es)?\/no?\b|(^|\s)(new|old|\(?current\)?|confirm|verify|repeat|re-?(enter|type)|change|set|choose|last|failed)\s.*pass|pass\w+ (?!(for|of) (user )?\S+ ?: ?$).*${WORD_START}(again|chang(e[ds]?|ing)|expir\w+|policy|must|will)${WORD_END})`
/**
 * Matches the text that follows the word "password" in a question. Known labels in ordinary output, such as
 * "Password age: ", do not match.
 */
const QUESTION_END = String.raw`(?!s\b|less| +(age|aging|status|strength|length|history|hint)\b)[^:]*: ?$`

/**
 * Matches a line that certainly asks for a password, such as "Password:" or "Password for ada:". A line such
 * as "Password policy:" does not match, because it may be a label in ordinary output.
 */
export const CERTAIN_QUESTION: RegExp =
  /(pass(word|code|phrase)|secret)(?![a-z])(?! +(?!(for|of|on|to|at|in|or|and|please|here|now|is|required|needed)\b)[a-z]+[ :])[^:]*: ?$/i

/** Matches a line that asks only for an existing password. */
export const PASSWORD_QUESTION: RegExp = new RegExp(
  `^(?!${OTHER_PASSWORD_LINE}).*pass(word|code|phrase)${QUESTION_END}`,
  'i',
)

/** Matches a question with which a device begins to change a password. */
export const CHANGE_QUESTION: RegExp = /\b(new|old|current)\b.* password ?: ?$/i

/** Like `PASSWORD_QUESTION`, but for entering a mode, where some devices say "secret". */
export const SECRET_QUESTION: RegExp = new RegExp(
  `^(?!${OTHER_PASSWORD_LINE}).*(pass(word|code|phrase)|secret)${QUESTION_END}`,
  'i',
)

/**
 * Answers the password question of `su`. Any program can print the same question, so a session uses this rule
 * only if it expects `su` to run.
 */
export const SU_RULE: Rule = { when: /^password: ?$/i, send: { secret: 'su' }, hide: true }

/**
 * The marker line that is printed just before `su` starts. It distinguishes the password question of `su`
 * from the questions of other programs in the same statement.
 */
export const SU_MARK = '_czmq_su'
/**
 * The marker lines that are printed just before sudo starts. They show whether sudo will read its password
 * from stdin or from the terminal.
 */
export const SUDO_MARKS = { input: '_czmq_input', terminal: '_czmq_terminal' } as const
export const MARK_LINE: RegExp = /_czmq_(su|input|terminal)\r?\n/g

/**
 * Matches the password questions of sudo and sudo-rs. sudo-rs prints `[sudo: authenticate]` and then PAM's
 * question, in any language. PAM's questions for a second factor or a new password are excluded.
 */
export const SUDO_QUESTION: RegExp =
  /^\[sudo(\]|: [^\]]*\](?= password|(?!.*(code\b|token|yubikey|factor|one-time|\b(pin|t?otp|new|neues|nouveau|nueva|nuova|nova)\b))))[^:：]*[:：]\s?$/i
