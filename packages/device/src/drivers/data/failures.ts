import type { Check } from '../../session/refusal.ts'

/**
 * Returns a pattern that matches `words` only as whole words. For example, "denied" does not match
 * inside the file name `flash:acl-denied.txt`.
 */
export function wholeWords(words: string): string {
  return String.raw`(?<![\w/@-]|\w\.|(flash|disk\d|nvram):)(${words})(?![\w/@-]|\.\w)`
}

/** The messages with which most devices refuse a command. */
export const refusals: readonly RegExp[] = [
  /^% ?(\[\w+\] ?)?(Invalid|Incomplete|Ambiguous|Unknown|Unrecognized)/,
  /^Error: (Unrecognized|Incomplete|Wrong) /,
]

/** The common refusals, plus the failure messages of Cisco-like command lines. */
export const ciscoLikeRefusals: readonly RegExp[] = [
  ...refusals,
  /^%+ ?(Error|Failed|Failure|Bad|Cannot|Can't|Could not|Couldn't|Unable|Not (allowed|enough|permitted|authorized)|Insufficient|No such|Unavailable command|This command is not authorized)\b/i,
  // Excludes log messages, which have a severity between dashes
  new RegExp(
    String.raw`^%(?! ?([A-Z][\w-]*-\d-|Warning)).*${wholeWords('failed|denied|rejected|aborted|timed out')}`,
    'i',
  ),
  /^(Command (rejected|authorization failed)|Syntax error while parsing)/,
]

/**
 * The check for commands that copy, save or remove files, including their abbreviations. A check searches the
 * whole reply, which is needed because any number of lines may follow the error message.
 */
export const fileCommands: Check = {
  command: /^(do )?(copy?|wr(i|it|ite)?(?! t)|del(ete)?|erase|rename|mkdir|rmdir|format|verify|archive)\b/,
  failure: new RegExp(
    String.raw`^\W*(?![A-Z][\w-]*-\d-)(error(?!\w|[.-]\w)|cannot |can't |could not |unable to |.{0,60}?${wholeWords('failed|aborted|denied|refused|timed out|no such file|no space left|not enough space')})`,
    'i',
  ),
}

/** Matches `write memory` and `copy running-config startup-config`, including abbreviations. */
export const SAVE_COMMAND: RegExp = /^(do )?(wr(i|it|ite)?( me?m?\S*)?|copy? ru\S* st[\w-]*)$/
