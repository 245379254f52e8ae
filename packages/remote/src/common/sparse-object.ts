const HIGHEST_INDEX = 2 ** 32 - 2

/**
 * Whether a key begins with a digit, and so may be an array index. Objects with such keys should be created
 * by {@link createSparseObject}.
 */
export function mayBeIndex(key: unknown): boolean {
  return typeof key === 'string' && key.charCodeAt(0) >= 0x30 && key.charCodeAt(0) <= 0x39
}

/**
 * Returns an empty object that stores integer keys in a hash table. In an ordinary object, V8 allocates an
 * array of 12 KB for the key `'1000'`. Setting and deleting a very high index makes V8 use a hash table from
 * then on.
 */
export function createSparseObject(): Record<string, unknown> {
  const object: Record<string, unknown> = {}
  object[HIGHEST_INDEX] = null
  delete object[HIGHEST_INDEX]
  return object
}
