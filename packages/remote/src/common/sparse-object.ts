const HIGHEST_INDEX = 2 ** 32 - 2

/** Whether a key begins with a digit, so that an object with it may need {@link createSparseObject}. */
export function mayBeIndex(key: unknown): boolean {
  return typeof key === 'string' && key.charCodeAt(0) >= 0x30 && key.charCodeAt(0) <= 0x39
}

/**
 * Returns an empty object that stores indexes in a hash table. V8 allocates 12 KB for the key `'1000'` in an
 * ordinary object, but keeps a hash table once an object has had a very high index.
 */
export function createSparseObject(): Record<string, unknown> {
  const object: Record<string, unknown> = {}
  object[HIGHEST_INDEX] = null
  delete object[HIGHEST_INDEX]
  return object
}
