import { clean, isLineBreak, SEQUENCE, unfinishedAt } from './escapes.ts'
import { Line } from './line.ts'
import { StoredText } from './stored-text.ts'

/** What is not written to the screen as it is. */
const CONTROL = new RegExp(String.raw`\r?\n|[\r\x00\x07\x08]|${SEQUENCE}`, 'g')
/** What devices send to keep a session open. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what is looked for
const UNSEEN = /^[\x00\x07]*$/
/** So many characters of the beginning are kept as they were received. */
const HEAD = 4096
/** So many lines at the end are kept apart. The others are joined, which takes less memory. */
const RECENT = 256

/** Is told each line when it ends, with its number. `written` is that of {@link Line}. */
export type Watcher = (shown: string, written: string | null, index: number) => void

/** Lines as a terminal shows them. */
export function lines(text: string): string[] {
  const screen = new Screen()
  screen.add(text)
  return screen.lines
}

/**
 * What a device has sent since the last `clear`, as a terminal of unlimited width would show it. The result does not depend on how the
 * text is divided into pieces. A line that has ended changes only if the cursor goes up to it and down again, as in a progress display. No request of the device is answered.
 */
export class Screen {
  /** How many characters were received. */
  length = 0
  /** How many lines have ended. */
  count = 0
  #older = new StoredText()
  #recent: string[] = []
  /** Of recent lines that ended with the cursor inside them, the part before it, by their numbers. */
  #cut = new Map<number, string>()
  #line = new Line()
  /** The first line that has not been answered. */
  #passed = 0
  #head = ''
  /** An escape sequence whose end has not been received. */
  #rest = ''
  /** The row to which the cursor was last set, and that in which the line began; null if unknown. */
  #row: number | null = null
  #rowOfLine: number | null = null
  #column = 0
  /** How many rows the cursor has gone up. */
  #up = 0
  /** Has the line been erased since then? */
  #isErased = false
  #watcher: Watcher | null = null

  /** @returns whether there is something to see: bells and zeros keep a session open */
  add(received: string): boolean {
    const all = this.#rest + received
    const text = all.slice(0, unfinishedAt(all))
    this.#rest = all.slice(text.length)
    this.length += received.length
    if (this.#head.length < HEAD) this.#head += received.slice(0, HEAD)
    let at = 0
    // matchAll would copy the pattern for each piece
    CONTROL.lastIndex = 0
    for (let found = CONTROL.exec(text); found !== null; found = CONTROL.exec(text)) {
      if (found.index > at) this.#write(text.slice(at, found.index))
      this.#control(found[0], found[1], found[2])
      at = found.index + found[0].length
    }
    if (at < text.length) this.#write(text.slice(at))
    return !UNSEEN.test(all)
  }

  #write(text: string): void {
    if (this.#row !== this.#rowOfLine && this.#rowOfLine !== null && !this.#line.isEmpty) {
      const row = this.#row
      this.#endLine()
      this.#row = row
      this.#line.moveTo(this.#column)
    }
    this.#rowOfLine = this.#row
    this.#line.write(text)
  }

  #control(control: string, parameters = '', final = ''): void {
    if (control === '\r\n' || control === '\n' || isLineBreak(control)) this.#endLine()
    else if (control === '\r') this.#line.carriageReturn()
    else if (control === '\b') this.#line.moveBy(-1)
    else if (final !== '') this.#sequence(parameters, final)
  }

  #sequence(parameters: string, final: string): void {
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

  /** In the last row, the cursor cannot go further down. */
  #moveUp(rows: number): void {
    const up = this.#up
    if (up > 0 && !this.#line.isEmpty) this.#replaceLine(this.#recent.length - up)
    this.#up = Math.max(0, up + rows)
    this.#isErased = false
  }

  /** What has been written replaces a recent line. The first line may be an echo, which is not part of the output. */
  #replaceLine(at: number): void {
    const old = this.#recent[at]
    if (old === undefined || at === 0) {
      this.#endLine()
      return
    }
    const { shown } = this.#line
    this.#recent[at] = this.#isErased ? shown : shown + old.slice(shown.length)
    this.#line = new Line()
  }

  #endLine(): void {
    this.#up = 0
    const { shown, written, beforeCursor } = this.#line
    if (beforeCursor !== null) this.#cut.set(this.count, beforeCursor)
    if (this.#cut.size > 0) this.#cut.delete(this.count - RECENT)
    this.#line = new Line()
    this.#row = null
    this.#rowOfLine = null
    this.#recent.push(shown)
    if (this.#recent.length >= 2 * RECENT) this.#older.append(this.#recent.splice(0, RECENT).join('\n'))
    this.#watcher?.(shown, written, this.count)
    this.count++
  }

  /** Begins anew. */
  clear(watcher: Watcher | null = null): void {
    this.#older = new StoredText()
    this.#recent = []
    if (this.#cut.size > 0) this.#cut.clear()
    this.#line = new Line()
    this.#head = ''
    this.#watcher = watcher
    this.#passed = 0
    this.#up = 0
    this.length = 0
    this.count = 0
  }

  /** The last line has been answered: it stays, but neither it nor a line before it is `waiting` or in `above` any more. */
  pass(): void {
    this.#line.pass()
    this.#passed = this.count
  }

  /** Removes the last `length` characters of the line that waits, which are a pager. */
  removePager(length: number): void {
    this.#line.removePager(length)
    this.#passed = this.count
  }

  /** Is the cursor still behind a pager that has got its key? */
  get hasPager(): boolean {
    return this.#line.hasPager
  }

  /** The last line, which has no end yet: a prompt or a question, if the device waits. */
  get waiting(): string {
    return this.#line.waiting
  }

  /** The lines before the last one that have not been answered, each up to its cursor, or the last few hundred of them. */
  get above(): string[] {
    const above = this.#recent.slice(Math.max(0, this.#recent.length - (this.count - this.#passed)))
    if (this.#cut.size === 0) return above
    return above.map((line, at) => this.#cut.get(this.count - above.length + at) ?? line)
  }

  /** All lines. The last one has no end, and may be empty. */
  get lines(): string[] {
    return [...this.#older.pieces.flatMap((each) => each.split('\n')), ...this.#recent, this.#line.shown]
  }

  /** The last lines, at most a few hundred. */
  last(count: number): string[] {
    return [...this.#recent.slice(1 - count), this.#line.shown]
  }

  /** The beginning of what was received, without escape sequences, but with what has been overwritten. */
  get head(): string {
    return clean(this.#head)
  }
}
