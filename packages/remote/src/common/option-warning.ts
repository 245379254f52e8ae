import { isPromise } from 'node:util/types'
import { warnOnce } from './warn-once.ts'

/** Emits an `OptionWarning` about an option that has no effect, once for each text. */
export function warnOfOption(
  text: string,
  code: `CZMQ_REMOTE_${string}` = 'CZMQ_REMOTE_IGNORED_OPTION',
): void {
  warnOnce(text, { type: 'OptionWarning', code, key: text })
}

/** Warns of a forgotten `await`. A promise has no keys, so it would pass for empty options. */
export function warnIfPromise(subject: string, options: unknown): void {
  if (isPromise(options)) warnOfOption(`${subject} was given a promise, whose content is ignored: await it`)
}
