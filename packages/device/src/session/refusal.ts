/** A reply that is nothing but a refusal has at most so many lines: the mark below the mistake, and what is wrong. */
const SHORT = 3
/** How devices refuse a line, in the words that most of them use. Lines of a log begin otherwise. */
const REFUSED = new RegExp(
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
/** "Error: …", also as "%Error: …" */
const ERROR = /^\W*error: /i
/** It stands below the mistake. */
const MARK = /^ *\^ *$/

/** How the reply to certain commands, such as a commit or a save, is judged. All of its lines count. */
export interface Check {
  command: RegExp
  /** A reply without such a line is a failure, unless it is empty. */
  success?: RegExp
  /** A reply with such a line is a failure. */
  failure?: RegExp
}

/** Does one of the lines match one of the patterns? */
export function hasLine(lines: readonly string[], patterns: readonly (RegExp | undefined)[]): boolean {
  return lines.some((line) => patterns.some((each) => each !== undefined && line.search(each) >= 0))
}

/** A refusal is the last thing that a device says about a command; further up it may be part of a log. */
export function isRefusal(text: string, refusals: readonly RegExp[]): boolean {
  if (text === '') return false
  const all = text
    .slice(-2000)
    .split('\n')
    .filter((line) => line.trim() !== '')
  if (hasLine(all.slice(-SHORT), refusals)) return true
  return all.length <= SHORT && hasLine(all, [REFUSED, ERROR, MARK])
}

/** Does one of these lines refuse a command, in the driver's words or in the usual ones? */
export function hasRefusal(lines: readonly string[], refusals: readonly RegExp[]): boolean {
  return hasLine(lines, [...refusals, REFUSED, ERROR, MARK])
}

/** The checks that apply to a command. */
export function checksFor(command: string, checks: readonly Check[]): Check[] {
  return checks.filter((each) => command.trim().search(each.command) >= 0)
}

/** Does a reply fail a check for its command? */
export function failsCheck(command: string, text: string, checks: readonly Check[]): boolean {
  const own = checksFor(command, checks)
  if (own.length === 0 || text.trim() === '') return false
  const lines = text.split('\n')
  return own.some(
    ({ success, failure }) =>
      hasLine(lines, [failure]) || (success !== undefined && !hasLine(lines, [success])),
  )
}
