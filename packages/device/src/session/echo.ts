import { beforeLog, isLog } from './logs.ts'
import type { Watcher } from './screen.ts'

/** What is not compared: terminals add blanks where they break a line, and show other characters in their own ways. */
const UNSURE = /[^!-~]/g
const NOT_ASCII = /\P{ASCII}/gu
/** How a prompt ends that is shown again before the echo. */
const PROMPT_END = /[>#$%\]:)]$/
/** What is left of a line that has scrolled: a mark stands for the part that is not shown. */
const SCROLLED = /[$<]([^$<]{8,})$|[>#\]]([^$>#]{8,})[$>]$/
/** A line that is longer is not an echo, even if it was written anew for each letter. */
const LONGEST = 262_144
/** A line that begins with this many letters of a long command is its echo. */
const TELLING_LETTERS = 100
/** A line editor that wraps an echo puts at most this many letters in a row. */
const WIDEST_ROW = 1000

/**
 * What is known about the echo of the far end. Once it has echoed, it is `always` waited for. A shell's echo is `optional`, because its
 * prompt is proof enough, and that of fish is the `first line`, whatever it has.
 */
export type Echoing = 'unknown' | 'always' | 'optional' | 'first line'

/**
 * Finds the echo of what was typed among the lines that follow. A device may break it, scroll it, write it anew for each letter, complete
 * its words, mask a password in it, and print messages and prompts before it or inside it.
 */
export class Echo {
  /** The number of the first line behind the echo of the first typed line; null until that echo is complete. */
  start: number | null = null
  /** Numbers of lines that are the echo of further typed lines. */
  readonly further: Set<number> = new Set()
  /** The echo is the typed line without its characters outside ASCII. */
  lacksCharacters = false
  readonly #typed: readonly string[]
  readonly #lines: readonly string[]
  readonly #logs: readonly RegExp[]
  readonly #echoing: Echoing
  readonly #isLong: boolean
  /** The typed line whose echo is next, and how many of its letters have been seen. */
  #next = 0
  #found = 0

  /** @param typed one line, or several with returns between them */
  constructor(
    typed: string,
    options: { logs?: readonly RegExp[]; echoing?: Echoing; isLong?: boolean } = {},
  ) {
    this.#lines = typed.split('\r')
    this.#typed = this.#lines.map(lettersOf)
    this.#logs = options.logs ?? []
    this.#echoing = options.echoing ?? 'unknown'
    this.#isLong = options.isLong ?? false
  }

  /** Have all typed lines been echoed? */
  get isComplete(): boolean {
    return this.#next >= this.#typed.length
  }

  /** Is there anything that a device could echo? */
  get hasLetters(): boolean {
    return this.#typed[0] !== ''
  }

  readonly watch: Watcher = (shown, written, index) => {
    const letters = this.#typed[this.#next]
    if (letters === undefined || (shown.length > LONGEST && !this.#isLong)) return
    const before = this.#found
    const isFirst = this.#echoing === 'first line' && index === 0
    const isEnd = isFirst || this.#ends(letters, shown, written)
    if (this.start !== null && (isEnd || this.#found > before)) this.further.add(index)
    if (!isEnd) return
    this.lacksCharacters ||= lacksCharacters(shown, this.#lines[this.#next] ?? '')
    const isDoubtful = !isFirst && before === 0 && written !== null && isGarbled(shown, written, letters)
    this.start ??= isDoubtful ? index : index + 1
    this.#found = 0
    this.#next++
  }

  /** Does the echo end with this line? If it has only a part, that is counted. */
  #ends(letters: string, shown: string, written: string | null): boolean {
    const line = lettersOf(shown)
    const rest = letters.slice(this.#found)
    const before = line.endsWith(letters) ? line.slice(0, line.length - letters.length) : null
    if (before === '' || (before !== null && PROMPT_END.test(before))) return true
    if (letters === '' || line === '') return false
    // A message without a line break at its end
    if (beforeLog(shown, this.#logs) !== null)
      return line.endsWith(rest) && (this.#found > 0 || rest.length > 3)
    const common = commonLength(line, rest)
    // A terminal drops parts of a long echo if it cannot send them fast enough
    const isWrapped = common === line.length && common <= WIDEST_ROW
    if (this.#isLong && common >= TELLING_LETTERS && !isWrapped) return true
    const isInterrupted = common > 0 && isLog(behind(shown, common), this.#logs)
    if (common === line.length || isInterrupted) return this.#count(common, letters)
    if (written !== null)
      return isScrolled(line, letters) || this.#count(foundIn(lettersOf(written), rest), letters)
    if (this.#found > 0) return foundIn(line, rest) === rest.length && line.length <= rest.length + 2
    return isScrolled(line, letters) || (this.#echoing === 'always' && isAltered(line, letters, common))
  }

  #count(found: number, letters: string): boolean {
    this.#found += found
    return this.#found >= letters.length
  }
}

function lettersOf(text: string): string {
  return text.replace(UNSURE, '').toLowerCase()
}

function lacksCharacters(shown: string, typed: string): boolean {
  const ascii = typed.replace(NOT_ASCII, '')
  return ascii !== typed && shown.search(NOT_ASCII) < 0 && shown.trimEnd().endsWith(ascii.trim())
}

function commonLength(one: string, other: string): number {
  let length = 0
  while (length < one.length && one[length] === other[length]) length++
  return length
}

/** What follows the first `count` letters of a line. */
function behind(line: string, count: number): string {
  let at = 0
  for (let seen = 0; seen < count; at++) seen += lettersOf(line[at] ?? '!').length
  return line.slice(at).trimStart()
}

/** How many of the letters a line has in their order. */
function foundIn(line: string, letters: string): number {
  let found = 0
  for (let at = 0; at < line.length && found < letters.length; at++) if (line[at] === letters[found]) found++
  return found
}

/**
 * Other letters were written between those of the command, the line does not show the command, and no mark says that it is scrolled or masked.
 * It shows that the device has got the command, but it may have output in it, so it is not dropped.
 */
function isGarbled(shown: string, written: string, letters: string): boolean {
  const all = lettersOf(written)
  return !lettersOf(shown).endsWith(letters) && !all.includes(letters) && !/[$<*]/.test(all)
}

function isScrolled(line: string, letters: string): boolean {
  const [, end, start] = SCROLLED.exec(line.slice(-1000)) ?? []
  return (end !== undefined && letters.endsWith(end)) || (start !== undefined && letters.startsWith(start))
}

/** The line begins like the command, and has its words completed, or a password masked. */
function isAltered(line: string, letters: string, common: number): boolean {
  if (common < Math.min(2, letters.length)) return false
  return line[common] === '*' || foundIn(line, letters) === letters.length
}
