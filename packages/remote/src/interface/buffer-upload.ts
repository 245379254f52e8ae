// A sender cannot know whether a method expects bytes or a stream of them, so a Buffer in the arguments serves as
// both. `for await` would otherwise yield a number for each byte. The properties are not enumerable, and the
// prototype stays, so the Buffer still equals any other with the same bytes.

const ITERATOR: PropertyDescriptor = {
  configurable: true,
  writable: true,
  async *value(this: Buffer): AsyncGenerator<Buffer> {
    if (this.length > 0) yield this.subarray()
  },
}

/** A method calls `return()` to close an upload that it does not want. */
const RETURN: PropertyDescriptor = {
  configurable: true,
  writable: true,
  value: (): Promise<IteratorResult<Buffer>> => Promise.resolve({ value: undefined, done: true }),
}

/** Lets a method read a Buffer as a stream with one chunk. */
export function allowReadingAsUpload(bytes: Buffer): void {
  Reflect.defineProperty(bytes, Symbol.asyncIterator, ITERATOR)
  Reflect.defineProperty(bytes, 'return', RETURN)
}
