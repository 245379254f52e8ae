/**
 * Words that report a failure. The lists in this file need not be complete, because a reply that matches no
 * pattern counts as unclear, not as accepted.
 */

const FAILURE_WORDS = [
  'invalid|illegal|incomplete|ambiguous|unknown|unrecogni[sz]ed|unsupported|malformed|inconsistent|insufficient|duplicate|bad|wrong',
  'errors?|fail(s|ed|ure)?|rejected|denied|forbidden|locked|in use|overlaps?|conflicts?|exceed(s|ed)?|out of range|no such',
  "cannot|can ?not|can't|could not|couldn't|unable|must|too (many|long|large|big|small|short)|less than",
  "not (allowed|permitted|supported|valid|possible|enough|found|present|configured|enabled|running)|does(n't| not) (exist|match)",
].join('|')

/** Phrases that report a violated constraint. */
const CONSTRAINT_WORDS = [
  "(is|are|was|were|do|does|did|may)( not|n't)|not (available|defined|created|applied|accepted|compatible|authori[sz]ed)",
  'can only|only (allowed|permitted|supported|valid)|(needs?|has|have) to be|(limit|maximum).{0,80} reached',
  'missing|mismatch|incompatible|incorrect|prohibited|disallowed|exhausted|already',
].join('|')

/** The start of an informational line or a log message. */
const NOTICE = String.raw` ?(warning|note|info(rmational)?|[a-z][\w-]*-\d-\w+)\b`

/** Matches a line that begins with "%", as most errors do, and is not marked as a notice. */
export const percentLine: RegExp = new RegExp(`^ *%(?!${NOTICE})`, 'i')

/** Matches a `percentLine` that names a failure or an unmet precondition. */
export const percentRefusal: RegExp = new RegExp(
  String.raw`${percentLine.source}.*\b(${FAILURE_WORDS}|${CONSTRAINT_WORDS}|first\W*$)(?![\w-])`,
  'i',
)

/** Matches a line that begins with a word of failure. */
export const plainRefusal: RegExp =
  /^ *(error|invalid|illegal|bad|cannot|can ?not|can't|could not|unable to|failed to|duplicate)(?![\w-])/i

/** Matches a warning, unless it says that something was not done. */
export const warning: RegExp = new RegExp(
  String.raw`^[ %!*]*warning\b(?!.*\b(${FAILURE_WORDS}|ignor\w+|not (been |be )?(applied|saved|created|changed|added|set))\b).*`,
  'i',
)

/** The messages that Cisco-like command lines print for accepted lines. */
export const ciscoLikeRemarks: readonly RegExp[] = [
  warning,
  /^Enter TEXT message\./,
  /^Building configuration/i,
  /^% ?Access VLAN does not exist\. Creating vlan/,
]
