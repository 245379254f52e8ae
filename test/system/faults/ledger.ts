import assert from 'node:assert/strict'

/** Checks that the messages from each source arrive in order and once, and counts the missing ones. */
export class Ledger {
  readonly #last = new Map<string, number>()
  lost = 0
  count = 0

  /** Records a message of the form `<source> <number>…`, and returns its number. */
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

  /** Records a message that must be the next from its source. */
  next(text: string): number {
    const index = this.note(text)
    assert.equal(this.lost, 0, `something before ${text} was lost`)
    return index
  }
}
