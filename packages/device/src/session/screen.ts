import { ESCAPE_SEQUENCE, findUnfinishedEscape, isLineBreak, stripEscapes } from './escapes.ts'
import { Line } from './line.ts'
import { StoredText } from './stored-text.ts'

/** Matches the control characters and escape sequences that are interpreted instead of displayed. */
const CONTROL_SEQUENCE = new RegExp(String.raw`\r?\n|[\r\x00\x07\x08]|${ESCAPE_SEQUENCE}`, 'g')
/** Matches the invisible characters that devices send as keepalives. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what is looked for
const KEEPALIVE_ONLY = /^[\x00\x07]*$/
/** How many characters from the start of the raw input are kept for `head`. */
const HEAD_LENGTH = 4096
/** The number of recent lines that are kept as separate strings. Older lines are joined to save memory. */
const RECENT_LINE_COUNT = 256

/**
 * Called with each completed line and its index. `shown` is the line as displayed. `written` is all text
 * written to the line if any was overwritten, and null otherwise.
 */
export type Watcher = (shown: string, written: string | null, index: number) => void

/**
 * Looks for a prompt in newly received `text`. `line` holds what is already on the current line.
 * Returns the index in `text` at which the prompt ends, or -1. The screen starts a new line there, so
 * that later output can neither extend nor overwrite the prompt.
 */
export type PromptFinder = (line: string, text: string) => number

/** Renders text into the lines that a terminal would show. */
export function renderLines(text: string): string[] {
  const screen = new Screen()
  screen.add(text)
  return screen.lines
}

/**
 * The text received since the last `clear`, as a terminal of unlimited width would show it. The result does
 * not depend on chunk boundaries. A completed line changes only if the cursor moves up to it and down again,
 * as in a progress display. Terminal queries from the device are not answered.
 *
 * Text counts as "answered" once input was sent in response to it. It is then no longer searched for prompts
 * and questions.
 */
export class Screen {
  /** The number of characters received. */
  length = 0
  /** The number of completed lines. */
  count = 0
  #olderLines = new StoredText()
  #recentLines: string[] = []
  /**
   * Maps the index of a recent line to its text before the cursor. It holds only lines that ended while the
   * cursor was in the middle of their text.
   */
  #textBeforeCursor = new Map<number, string>()
  #line = new Line()
  /** The index of the first line that has not been answered. */
  #firstUnanswered = 0
  #head = ''
  /** An incomplete escape sequence, held back until the rest arrives. */
  #rest = ''
  /**
   * The row to which the cursor was last moved, and the row in which the current line began; null if unknown.
   */
  #row: number | null = null
  #rowOfLine: number | null = null
  #column = 0
  /** The number of rows that the cursor has moved up. */
  #rowsUp = 0
  /** Whether the line has been erased since the cursor moved up. */
  #isErased = false
  #watcher: Watcher | null = null
  #findPrompt: PromptFinder | null = null

  /** Adds received text. Returns false if it has only bells and NULs, which are keepalives. */
  add(received: string): boolean {
    const all = this.#rest + received
    const text = all.slice(0, findUnfinishedEscape(all))
    this.#rest = all.slice(text.length)
    this.length += received.length
    if (this.#head.length < HEAD_LENGTH) this.#head += received.slice(0, HEAD_LENGTH)
    let at = 0
    // Use exec, because matchAll would copy the pattern for every chunk
    CONTROL_SEQUENCE.lastIndex = 0
    for (let found = CONTROL_SEQUENCE.exec(text); found !== null; found = CONTROL_SEQUENCE.exec(text)) {
      if (found.index > at) this.#write(text.slice(at, found.index))
      this.#handleControl(found[0], found[1], found[2])
      at = found.index + found[0].length
    }
    if (at < text.length) this.#write(text.slice(at))
    return !KEEPALIVE_ONLY.test(all)
  }

  #write(text: string): void {
    const end = this.#findPrompt?.(this.pendingText, text) ?? -1
    if (end >= 0) {
      this.#line.write(text.slice(0, end))
      this.#endLine()
      this.#write(text.slice(end))
      return
    }

    if (this.#row !== this.#rowOfLine && this.#rowOfLine !== null && !this.#line.isEmpty) {
      const row = this.#row
      this.#endLine()
      this.#row = row
      this.#line.moveTo(this.#column)
    }
    this.#rowOfLine = this.#row
    this.#line.write(text)
  }

  #handleControl(control: string, parameters = '', final = ''): void {
    // End the line if a control character follows a prompt. Escape sequences are exempt, because they may be
    // part of the prompt
    if (control[0] !== '\x1b' && this.#findPrompt?.(this.pendingText, control) === 0) this.#endLine()
    if (control === '\r\n' || control === '\n' || isLineBreak(control)) this.#endLine()
    else if (control === '\r') this.#line.carriageReturn()
    else if (control === '\b') this.#line.moveBy(-1)
    else if (final !== '') this.#handleSequence(parameters, final)
  }

  #handleSequence(parameters: string, final: string): void {
    const line = this.#line
    const [first = 0, second = 0] = parameters.split(';').map((each) => Number(each) || 0)
    if (final === 'K') this.#isErased = true
    if (final === 'A' || final === 'F') this.#moveUp(first || 1)
    else if (final === 'B') this.#moveUp(-(first || 1))
    else if (final === 'C') line.moveBy(first || 1)
    else if (final === 'D') line.moveBy(-(first || 1))
    else if (final === 'G') line.moveTo((first || 1) - 1)
    else if (final === 'K') line.erase(first === 0 ? 'behind' : first === 1 ? 'before' : 'all')
    else if (final === 'J' && first === 0) line.erase('behind')
    else if (final === 'H' || final === 'f') {
      this.#row = first || 1
      this.#column = (second || 1) - 1
      line.moveTo(this.#column)
    }
  }

  /** Moves the cursor up, or down if `rows` is negative, but never below the last row. */
  #moveUp(rows: number): void {
    const up = this.#rowsUp
    if (up > 0 && !this.#line.isEmpty) this.#replaceLine(this.#recentLines.length - up)
    this.#rowsUp = Math.max(0, up + rows)
    this.#isErased = false
  }

  /**
   * Replaces a recent line with the current one. The first line is never replaced, because it may be an echo,
   * which is dropped from the output.
   */
  #replaceLine(at: number): void {
    const old = this.#recentLines[at]
    if (old === undefined || at === 0) {
      this.#endLine()
      return
    }
    const { shown } = this.#line
    this.#recentLines[at] = this.#isErased ? shown : shown + old.slice(shown.length)
    this.#line = new Line()
  }

  #endLine(): void {
    this.#rowsUp = 0
    const { shown, written, beforeCursor } = this.#line
    if (beforeCursor !== null) this.#textBeforeCursor.set(this.count, beforeCursor)
    if (this.#textBeforeCursor.size > 0) this.#textBeforeCursor.delete(this.count - RECENT_LINE_COUNT)
    this.#line = new Line()
    this.#row = null
    this.#rowOfLine = null
    this.#recentLines.push(shown)
    if (this.#recentLines.length >= 2 * RECENT_LINE_COUNT)
      this.#olderLines.append(this.#recentLines.splice(0, RECENT_LINE_COUNT).join('\n'))
    this.#watcher?.(shown, written, this.count)
    this.count++
  }

  /** Empties the screen. */
  clear(watcher: Watcher | null = null, findPrompt: PromptFinder | null = null): void {
    this.#olderLines = new StoredText()
    this.#recentLines = []
    if (this.#textBeforeCursor.size > 0) this.#textBeforeCursor.clear()
    this.#line = new Line()
    this.#head = ''
    this.#watcher = watcher
    this.#findPrompt = findPrompt
    this.#firstUnanswered = 0
    this.#rowsUp = 0
    this.length = 0
    this.count = 0
  }

  /**
   * Marks the last line as answered. All text so far stays on the screen, but is excluded from `pendingText`
   * and `above`.
   */
  markAnswered(): void {
    this.#line.markAnswered()
    this.#firstUnanswered = this.count
  }

  /** Removes a pager, which is the last `length` characters of `pendingText`. */
  removePager(length: number): void {
    this.#line.removePager(length)
    this.#firstUnanswered = this.count
  }

  /** Whether an answered pager is still on the current line. */
  get hasPager(): boolean {
    return this.#line.hasPager
  }

  /** The unfinished last line. If the device is waiting for input, this is its prompt or question. */
  get pendingText(): string {
    return this.#line.pendingText
  }

  /** The unanswered lines above the last one, each up to its cursor; at most a few hundred. */
  get above(): string[] {
    const above = this.#recentLines.slice(
      Math.max(0, this.#recentLines.length - (this.count - this.#firstUnanswered)),
    )
    if (this.#textBeforeCursor.size === 0) return above
    return above.map((line, at) => this.#textBeforeCursor.get(this.count - above.length + at) ?? line)
  }

  /** All lines. The last one is unfinished, and may be empty. */
  get lines(): string[] {
    const older = this.#olderLines.pieces.flatMap((each) => each.split('\n'))
    return older.concat(this.#recentLines, this.#line.shown)
  }

  /** Returns the last `count` lines, at most a few hundred. */
  last(count: number): string[] {
    return [...this.#recentLines.slice(1 - count), this.#line.shown]
  }

  /** The start of the received text, without escape sequences but including overwritten text. */
  get head(): string {
    return stripEscapes(this.#head)
  }
}
