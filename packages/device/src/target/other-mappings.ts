/** Consecutive characters with consecutive codes. */
type Run = readonly [firstLetter: number, firstCode: number, count: number]

/**
 * Characters that `TextDecoder` never returns for an encoding, but that other tables have, such as ICU's.
 * Stored backups and transcripts contain them, so they must still be encoded to the same bytes.
 */
const RUNS_BY_ENCODING: Readonly<Record<string, readonly Run[]>> = {
  // The control characters of Latin-1
  'windows-1252': [[0x80, 0x80, 32]],
  'windows-1253': [[0xaa, 0xaa, 1]],
  // Two characters for drawing boxes
  'koi8-u': [
    [0x255d, 0xae, 1],
    [0x256c, 0xbe, 1],
  ],
  // The rest are characters for private use
  'windows-874': [
    [0xf8c1, 0xdb, 4],
    [0xf8c5, 0xfc, 4],
  ],
  gbk: [
    [0xe5e5, 0xa3a0, 1],
    [0xe76c, 0xa2e3, 1],
    [0xe78d, 0xa6d9, 7],
    [0xe794, 0xa6ec, 2],
    [0xe796, 0xa6f3, 1],
    [0xe7c7, 0xa8bc, 1],
    [0xe7c8, 0xa8bf, 1],
    [0xe7e7, 0xa989, 13],
    [0xe815, 0xfe50, 47],
    [0xe844, 0xfe80, 33],
    [0xf8f5, 0xff, 1],
  ],
}

/** Yields the characters that other tables have for an encoding, each with its bytes. */
export function* listOtherMappings(encoding: string): Generator<[letter: string, bytes: Buffer]> {
  for (const [letter, code, count] of RUNS_BY_ENCODING[encoding] ?? [])
    for (let index = 0; index < count; index++)
      yield [String.fromCharCode(letter + index), Buffer.from((code + index).toString(16), 'hex')]
}
