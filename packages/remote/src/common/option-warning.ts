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

/** Warns of `use(a, b)`, which adds both hooks in Express. A Set's `forEach` passes each hook twice. */
export function warnOfFurtherHooks(extra: readonly unknown[], hook: unknown): void {
  if (typeof extra[0] === 'function' && extra[0] !== hook)
    warnOfOption('use() has ignored its second hook. Call it once for each hook')
}
