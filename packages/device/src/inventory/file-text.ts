import { readFileSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import { readText } from '../common/text-file.ts'
import { InvalidInventory } from '../target/errors.ts'
import { inventoryError } from './source.ts'

const MAX_FILE_BYTES = 8 * 1024 * 1024

/**
 * Reads a text file, normalised to NFC and Unix line endings.
 *
 * @throws InvalidInventory if the file is unreadable, too large, or not text
 */
export function readInventoryFile(file: string): string {
  const invalid = (cause: string) => new InvalidInventory(`${file} cannot be read: ${cause}`)
  const found = statSync(file, { throwIfNoEntry: false })
  if (!found?.isFile()) throw invalid(found ? 'it is not a file' : 'it does not exist')
  if (found.size > MAX_FILE_BYTES)
    throw invalid(`it has ${found.size} bytes. At most ${MAX_FILE_BYTES} are allowed; split it`)
  const text = decodeFile(file, invalid)
  const zero = text.indexOf('\0')
  if (zero >= 0)
    throw inventoryError({ file }, lineNumberAt(text, zero), 'this is not UTF-8 text; save the file as UTF-8')
  return text.normalize('NFC')
}

/** Expands a leading `~` to the user's home folder. */
export function expandHome(path: string): string {
  return path.replace(/^~(?=\/)/, () => homedir())
}

function decodeFile(file: string, invalid: (cause: string) => Error): string {
  try {
    return readText(file).replace(/\r\n?/g, '\n')
  } catch (error) {
    if (error instanceof Error && 'code' in error) throw invalid(String(error.code))
    const text = readFileSync(file, 'utf8')
    throw inventoryError(
      { file },
      lineNumberAt(text, text.indexOf('\ufffd')),
      'this is not UTF-8 text; save the file as UTF-8',
    )
  }
}

function lineNumberAt(text: string, offset: number): number {
  return text.slice(0, Math.max(offset, 0)).split(/\r\n|\r|\n/).length
}
