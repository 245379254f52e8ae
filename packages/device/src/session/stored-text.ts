/**
 * Text that only grows, and is read once at its end. It is kept outside the heap: strings that survive make V8 enlarge its young
 * generation, by 128 MiB in Node.js 24.
 */
export class StoredText {
  readonly #pieces: Buffer[] = []

  /** @param text must not begin or end inside a surrogate pair */
  append(text: string): void {
    this.#pieces.push(Buffer.from(text))
  }

  /** What was appended, piece by piece. */
  get pieces(): string[] {
    return this.#pieces.map((each) => each.toString())
  }
}
