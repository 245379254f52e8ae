import { readFileSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import { readText } from '../common/text-file.ts'
import { InvalidInventory } from '../target/errors.ts'
import { mistake } from './source.ts'

const LARGEST_FILE = 8 * 1024 * 1024

/**
 * Reads a text file, normalised to NFC and Unix line endings.
 *
 * @throws InvalidInventory if the file is unreadable, too large, or not text
 */
export function fileText(file: string): string {
  const invalid = (cause: string) => new InvalidInventory(`${file} cannot be read: ${cause}`)
  const found = statSync(file, { throwIfNoEntry: false })
  if (!found?.isFile()) throw invalid(found ? 'it is not a file' : 'it does not exist')
  if (found.size > LARGEST_FILE)
    throw invalid(`it has ${found.size} bytes. At most ${LARGEST_FILE} are allowed; split it`)
  const text = decoded(file, invalid)
  const zero = text.indexOf('\0')
  if (zero >= 0) throw mistake({ file }, lineOf(text, zero), 'this is not UTF-8 text; save the file as UTF-8')
  return text.normalize('NFC')
}

/** Expands a leading `~` to the user's home folder. */
export function fromHome(path: string): string {
  return path.replace(/^~(?=\/)/, () => homedir())
}

function decoded(file: string, invalid: (cause: string) => Error): string {
  try {
    return readText(file).replace(/\r\n?/g, '\n')
  } catch (error) {
    if (error instanceof Error && 'code' in error) throw invalid(String(error.code))
    const text = readFileSync(file, 'utf8')
    throw mistake(
      { file },
      lineOf(text, text.indexOf('\ufffd')),
      'this is not UTF-8 text; save the file as UTF-8',
    )
  }
}

function lineOf(text: string, offset: number): number {
  return text.slice(0, Math.max(offset, 0)).split(/\r\n|\r|\n/).length
}
