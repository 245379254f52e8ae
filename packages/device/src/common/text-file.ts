import { readFileSync } from 'node:fs'
import { TextDecoder } from 'node:util'

const ENCODING_BY_BOM: Readonly<Record<string, string>> = { fffe: 'utf-16le', feff: 'utf-16be' }

/**
 * Reads a text file in UTF-8, or in UTF-16 with a byte order mark, as Windows tools write it. With
 * `fatal: false`, invalid bytes become U+FFFD.
 *
 * @throws Error if the file cannot be read or has another encoding
 */
export function readText(file: string, { fatal = true } = {}): string {
  const bytes = readFileSync(file)
  const encoding = ENCODING_BY_BOM[bytes.toString('hex', 0, 2)] ?? 'utf-8'
  try {
    return new TextDecoder(encoding, { fatal }).decode(bytes)
  } catch {
    throw new Error('it is not UTF-8 text; save it as UTF-8')
  }
}
