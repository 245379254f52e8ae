/** The maximum number of items that are kept, and the maximum length of each. */
export const [MAX_ITEMS, MAX_ITEM_LENGTH] = [100, 2000]

/** The last lines of a stream of JSON lines. Its memory is bounded, however long the stream or a line is. */
export class StreamTail {
  /** How many items have arrived. */
  count = 0
  lines: readonly string[] = []
  /** The line in which the gateway has reported a failure; null if there is none. */
  failure: string | null = null
  #partial = ''

  add(chunk: string): void {
    const lines = (this.#partial + chunk).split('\n')
    this.#partial = (lines.pop() ?? '').slice(0, MAX_ITEM_LENGTH + 1)
    const failureIndex = lines.findIndex((each) => each.startsWith('{"$failure":'))
    if (failureIndex >= 0) this.failure = lines.splice(failureIndex)[0] ?? null

    this.count += lines.length
    const kept = lines
      .slice(-MAX_ITEMS)
      .map((each) => (each.length > MAX_ITEM_LENGTH ? `${each.slice(0, MAX_ITEM_LENGTH)}…` : each))
    this.lines = [...this.lines, ...kept].slice(-MAX_ITEMS)
  }
}
