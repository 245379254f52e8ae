import assert from 'node:assert/strict'

/** Sees to it that what comes from each source comes in order and once, and counts what did not come. */
export class Ledger {
  readonly #last = new Map<string, number>()
  lost = 0
  count = 0

  /** Takes a message, `<source> <number>…`; answers its number. */
  note(text: string): number {
    const [source = '', number = ''] = text.split(' ')
    const [index, last] = [Number(number), this.#last.get(source) ?? -1]
    assert.ok(Number.isInteger(index), text)
    assert.ok(index > last, `from ${source} came ${index} after ${last}: twice, or not in order`)
    this.lost += index - last - 1
    this.count++
    this.#last.set(source, index)
    return index
  }

  /** Takes a message that must be the next of its source. */
  next(text: string): number {
    const index = this.note(text)
    assert.equal(this.lost, 0, `something before ${text} was lost`)
    return index
  }
}
