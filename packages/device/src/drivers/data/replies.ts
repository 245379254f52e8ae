/** What many devices reply to configuration lines. A reply that is in no list is unclear, so a list need not be complete. */

const FAULTS = [
  'invalid|illegal|incomplete|ambiguous|unknown|unrecogni[sz]ed|unsupported|malformed|inconsistent|insufficient|duplicate|bad|wrong',
  'errors?|fail(s|ed|ure)?|rejected|denied|forbidden|locked|in use|overlaps?|conflicts?|exceed(s|ed)?|out of range|no such',
  "cannot|can ?not|can't|could not|couldn't|unable|must|too (many|long|large|big|small|short)|less than",
  "not (allowed|permitted|supported|valid|possible|enough|found|present|configured|enabled|running)|does(n't| not) (exist|match)",
].join('|')

/** A line that begins with "%", and names a fault or something that has to be done first. */
export const percentRefusal: RegExp = new RegExp(
  String.raw`^ *%.*\b(${FAULTS}|already|first\W*$)(?![\w-])`,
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
