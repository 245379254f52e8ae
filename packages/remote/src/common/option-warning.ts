import { warnOnce } from './warn-once.ts'

/** Emits an `OptionWarning` about an option that has no effect, once for each text. */
export function warnOfOption(
  text: string,
  code: `CZMQ_REMOTE_${string}` = 'CZMQ_REMOTE_IGNORED_OPTION',
): void {
  warnOnce(text, { type: 'OptionWarning', code, key: text })
}
