/** What many devices reply to configuration lines. A reply that is in no list is unclear, so a list need not be complete. */

const FAULTS = [
  'invalid|illegal|incomplete|ambiguous|unknown|unrecogni[sz]ed|unsupported|malformed|inconsistent|insufficient|duplicate|bad|wrong',
  'errors?|fail(s|ed|ure)?|rejected|denied|forbidden|locked|in use|overlaps?|conflicts?|exceed(s|ed)?|out of range|no such',
  "cannot|can ?not|can't|could not|couldn't|unable|must|too (many|long|large|big|small|short)|less than",
  "not (allowed|permitted|supported|valid|possible|enough|found|present|configured|enabled|running)|does(n't| not) (exist|match)",
].join('|')

/** A rule that the line has broken. */
const RULES = [
  "(is|are|was|were|do|does|did|may)( not|n't)|not (available|defined|created|applied|accepted|compatible|authori[sz]ed)",
  'can only|only (allowed|permitted|supported|valid)|(needs?|has|have) to be|(limit|maximum).{0,80} reached',
  'missing|mismatch|incompatible|incorrect|prohibited|disallowed|exhausted|already',
].join('|')

/** How a line begins that only informs, or that is a message of the log. */
const NOTICE = String.raw` ?(warning|note|info(rmational)?|[a-z][\w-]*-\d-\w+)\b`

/** A line that begins with "%", as most errors do, and is not marked as a notice. */
export const percentLine: RegExp = new RegExp(`^ *%(?!${NOTICE})`, 'i')

/** Such a line that names a fault or something that has to be done first. */
export const percentRefusal: RegExp = new RegExp(
  String.raw`${percentLine.source}.*\b(${FAULTS}|${RULES}|first\W*$)(?![\w-])`,
  'i',
)

/** A line that begins with the words of a failure. */
export const plainRefusal: RegExp =
  /^ *(error|invalid|illegal|bad|cannot|can ?not|can't|could not|unable to|failed to|duplicate)(?![\w-])/i

/** A warning, unless it says that something was not done. */
export const warning: RegExp = new RegExp(
  String.raw`^[ %!*]*warning\b(?!.*\b(${FAULTS}|ignor\w+|not (been |be )?(applied|saved|created|changed|added|set))\b).*`,
  'i',
)

/** The remarks of devices with a command line like Cisco's. */
export const ciscoLikeRemarks: readonly RegExp[] = [
  warning,
  /^Enter TEXT message\./,
  /^Building configuration/i,
  /^% ?Access VLAN does not exist\. Creating vlan/,
]
