const HIGHEST_INDEX = 2 ** 32 - 2

/** Whether a key begins with a digit, so that an object with it may need {@link sparseObject}. */
export function mayBeIndex(key: unknown): boolean {
  return typeof key === 'string' && key.charCodeAt(0) >= 0x30 && key.charCodeAt(0) <= 0x39
}

/** An empty object. For the key `'1000'`, V8 gives an ordinary one 12 KB. One that has had a very high index keeps a hash table. */
export function sparseObject(): Record<string, unknown> {
  const object: Record<string, unknown> = {}
  object[HIGHEST_INDEX] = null
  delete object[HIGHEST_INDEX]
  return object
}
