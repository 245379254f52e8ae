/**
 * Append-only text that is read once, at the end. It is stored in Buffers, outside the JavaScript heap.
 * Strings that survive garbage collection would make V8 grow its young generation, by tens of MiB.
 */
export class StoredText {
  readonly #pieces: Buffer[] = []

  /** Appends text, which must not begin or end inside a surrogate pair. */
  append(text: string): void {
    this.#pieces.push(Buffer.from(text))
  }

  /** The appended strings, in order. */
  get pieces(): string[] {
    return this.#pieces.map((each) => each.toString())
  }
}
