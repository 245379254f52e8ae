// Examines JSON without parsing it, in constant memory. It does not check that the JSON is valid.

const QUOTE = 0x22
const COMMA = 0x2c
const BACKSLASH = 0x5c
const OPEN_ARRAY = 0x5b
const CLOSE_ARRAY = 0x5d
const OPEN_OBJECT = 0x7b
const CLOSE_OBJECT = 0x7d
const SPACE = 0x20

/** `"id"`, with its quotes, read as one number. */
const ID_NAME = Buffer.from('"id"').readUInt32BE()
const ID_VALUE = /^:\s*(-?\d+(?:\.\d+)?(?:e[+-]?\d+)?(?=\s*[,}]))?/i
const MAX_ID_BYTES = 64

/** The sizes of values in a 64-bit V8. An empty object has room for four fields. */
const SLOT_BYTES = 8
const OBJECT_BYTES = 24 + SLOT_BYTES
const EMPTY_OBJECT_BYTES = 56
const ARRAY_BYTES = 48 + SLOT_BYTES
const EMPTY_ARRAY_BYTES = 32

/** The most that {@link countValueBytes} counts for one byte of JSON. */
export const MAX_EXPANSION = 56

/** Returns the field `id` of a header: null if it is not a number, and undefined if there is no such field. */
export function findId(json: Buffer | undefined): number | null | undefined {
  if (json === undefined) return undefined
  let depth = 0
  for (let at = 0; at < json.length; at++) {
    const byte = json[at]
    if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) depth++
    else if (byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) depth--
    else if (byte === QUOTE) {
      const isId = depth === 1 && at + 4 < json.length && json.readUInt32BE(at) === ID_NAME
      at = findStringEnd(json, at)
      const id = isId ? readId(json, skipSpace(json, at + 1)) : undefined
      if (id !== undefined) return id
    }
  }
  return undefined
}

function readId(json: Buffer, at: number): number | null | undefined {
  const match = ID_VALUE.exec(json.toString('latin1', at, at + MAX_ID_BYTES))
  if (!match) return undefined
  return match[1] === undefined ? null : Number(match[1])
}

/**
 * Returns a lower bound for the heap that the parsed values need, in bytes. Strings and numbers count only as
 * references, because V8 may share them.
 */
export function countValueBytes(json: Buffer): number {
  let bytes = 0
  for (let at = 0; at < json.length; at++) {
    const byte = json[at]
    if (byte === QUOTE) at = findStringEnd(json, at)
    else if (byte === COMMA) bytes += SLOT_BYTES
    else if (byte === OPEN_OBJECT)
      bytes += json[skipSpace(json, at + 1)] === CLOSE_OBJECT ? EMPTY_OBJECT_BYTES : OBJECT_BYTES
    else if (byte === OPEN_ARRAY)
      bytes += json[skipSpace(json, at + 1)] === CLOSE_ARRAY ? EMPTY_ARRAY_BYTES : ARRAY_BYTES
  }
  return bytes
}

/** Returns the index of the quote that closes the string at `start`. */
function findStringEnd(json: Buffer, start: number): number {
  let at = start + 1
  while (at < json.length && json[at] !== QUOTE) at += json[at] === BACKSLASH ? 2 : 1
  return at
}

function skipSpace(json: Buffer, start: number): number {
  let at = start
  while ((json[at] ?? QUOTE) <= SPACE) at++
  return at
}
