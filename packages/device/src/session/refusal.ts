/**
 * The maximum number of lines in a reply that is only a refusal, such as a caret line and the error message.
 */
const MAX_REFUSAL_LINES = 3
/**
 * Matches the usual wordings of a refusal. They must start the line, so that log messages that contain them
 * do not match.
 */
const COMMON_REFUSAL = new RegExp(
  `^\\W*(error\\W+)?(${[
    '(invalid|unknown|unrecogni[sz]ed|incomplete|ambiguous|bad|illegal|unsupported) (\\S+ ){0,2}?(command|input|syntax|parameter|argument|option|keyword|token|address)\\b(?!.*[:=] *\\d+$)',
    '(command|input|syntax) (is |was )?(not (found|recogni[sz]ed|supported|allowed)|incomplete|ambiguous|unknown|invalid|rejected|error|parse error)\\b',
    'no such command\\b',
    '(\\S+: )+(command )?not found\\W*$',
    '[\\w./-]+: .*: (no such file or directory|permission denied)\\W*$',
    'type "[^"]+ \\?" for ',
    '(command )?(access|permission|authori[sz]ation) (denied|failed)\\W*$',
  ].join('|')})`,
  'i',
)
/** Matches "Error: …" and "%Error: …". */
const ERROR_LINE = /^\W*error: /i
/** Matches the caret that points at the invalid part of a command. */
const CARET_LINE = /^ *\^ *$/

/**
 * Success and failure patterns for particular commands, such as a commit or a save. Every line of the reply
 * is checked.
 */
export interface Check {
  /** Matches the commands to which the check applies. */
  command: RegExp
  /** If set, a non-empty reply is a failure unless one of its lines matches. */
  success?: RegExp
  /** If set, a reply is a failure if one of its lines matches. */
  failure?: RegExp
}

/** Returns whether any line matches any pattern. */
export function hasLine(lines: readonly string[], patterns: readonly (RegExp | undefined)[]): boolean {
  return lines.some((line) => patterns.some((each) => each !== undefined && line.search(each) >= 0))
}

/**
 * Returns whether a reply ends with a refusal. A match further up is ignored, because it may be part of a
 * log.
 */
export function isRefusal(text: string, refusals: readonly RegExp[]): boolean {
  if (text === '') return false
  const all = text
    .slice(-2000)
    .split('\n')
    .filter((line) => line.trim() !== '')
  if (hasLine(all.slice(-MAX_REFUSAL_LINES), refusals)) return true
  return all.length <= MAX_REFUSAL_LINES && hasLine(all, [COMMON_REFUSAL, ERROR_LINE, CARET_LINE])
}

/**
 * If a command shows a banner, removes lines such as "Access denied" from its output, so that they are not
 * mistaken for a refusal.
 */
export function withoutBannerWarning(command: string, text: string): string {
  if (!/^\s*(do )?(sh|dis)\S* banner\b/.test(command)) return text
  return text.replace(/^[^%\w\n]*(access|permission) denied[^\w\n]*$/gim, '')
}

/** Returns whether any line is a refusal, in the driver's wording or a usual one. */
export function hasRefusal(lines: readonly string[], refusals: readonly RegExp[]): boolean {
  return hasLine(lines, [...refusals, COMMON_REFUSAL, ERROR_LINE, CARET_LINE])
}

/** Returns the checks that apply to a command. */
export function checksFor(command: string, checks: readonly Check[]): Check[] {
  return checks.filter((each) => command.trim().search(each.command) >= 0)
}

/** Returns whether a reply fails a check for its command. */
export function failsCheck(command: string, text: string, checks: readonly Check[]): boolean {
  const own = checksFor(command, checks)
  if (own.length === 0 || text.trim() === '') return false
  const lines = text.split('\n')
  return own.some(
    ({ success, failure }) =>
      hasLine(lines, [failure]) || (success !== undefined && !hasLine(lines, [success])),
  )
}
