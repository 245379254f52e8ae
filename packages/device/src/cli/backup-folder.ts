import { createHash, randomUUID } from 'node:crypto'
import { chmod, lstat, mkdir, open, readdir, readFile, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'

/**
 * Characters that are unsafe in a file name on some system: most punctuation, a leading dot, space or hyphen,
 * and a trailing dot or space.
 */
const UNSAFE_CHARACTERS = /[^\p{L}\p{M}\p{N}_.@+=,() -]|^[. -]|[. ]$/gu
const RESERVED_BY_WINDOWS = /^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/i
const MAX_NAME_BYTES = 200
const OWNER_ONLY_MODE = 0o600

/** The effect of a backup on a device's file. */
export interface Change {
  readonly file: string
  readonly change: 'new' | 'changed' | 'unchanged'
  /** The number of added lines. A line that only moved counts as neither added nor removed. */
  readonly added: number
  readonly removed: number
}

/** A folder with a file for each device. */
export class BackupFolder {
  readonly path: string
  /** Maps device names to file names. */
  readonly files: ReadonlyMap<string, string>

  private constructor(path: string, files: ReadonlyMap<string, string>) {
    this.path = path
    this.files = files
  }

  /** Creates the folder if necessary. */
  static async open(path: string, devices: readonly string[]): Promise<BackupFolder> {
    await mkdir(path, { recursive: true, mode: 0o700 })
    return new BackupFolder(path, assignFileNames(devices, await readdir(path)))
  }

  /** Replaces a device's file atomically, unless it already holds this configuration. */
  async save(device: string, configuration: string): Promise<Change> {
    const file = this.files.get(device)
    if (file === undefined) throw new RangeError(`The folder has no file for ${JSON.stringify(device)}`)
    const path = join(this.path, file)
    const text = `${configuration}\n`
    const before = await readAndRestrict(path)
    if (before === text) return { file, change: 'unchanged', added: 0, removed: 0 }
    await this.#replace(path, text)
    return { file, change: before === null ? 'new' : 'changed', ...countChanges(before ?? '', text) }
  }

  async #replace(path: string, text: string): Promise<void> {
    // A device's file never begins with a dot, so this name cannot collide
    const temporary = join(this.path, `.${randomUUID()}.tmp`)
    const handle = await open(temporary, 'wx', OWNER_ONLY_MODE)
    try {
      await handle
        .writeFile(text)
        .then(() => handle.sync())
        .finally(() => handle.close())
      await rename(temporary, path)
    } catch (error) {
      await rm(temporary, { force: true })
      throw error
    }
  }
}

/**
 * Reads a file and restricts its permissions to the owner. Returns null if it is missing or not a regular
 * file, so a symbolic link is replaced instead of followed.
 */
async function readAndRestrict(path: string): Promise<string | null> {
  const found = await lstat(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error
  })
  if (!found?.isFile()) return null
  // Something else, such as a git checkout, may have made the file readable by other users
  if (found.mode & 0o077) await chmod(path, OWNER_ONLY_MODE)
  return readFile(path, 'utf8')
}

/**
 * Assigns each device a file name that cannot escape the folder. macOS and Windows treat `SW1` and `sw1` as
 * the same file, so the second such name gets a hash suffix. A device keeps its suffixed name in later runs,
 * as long as that file is in `existing`.
 */
export function assignFileNames(
  devices: readonly string[],
  existing: readonly string[],
): Map<string, string> {
  const folded = (name: string) => name.normalize('NFD').toUpperCase().toLowerCase()
  const present = new Set(existing)
  const taken = new Set(existing.map(folded))
  return new Map(
    devices.map((device) => {
      const plain = escapeFileName(device)
      const hash = createHash('sha256').update(device, 'utf16le').digest('hex').slice(0, 12)
      const hashed = `${[...plain].slice(0, MAX_NAME_BYTES / 4).join('')}~${hash}`
      const isFree = present.has(plain) || !taken.has(folded(plain))
      const fits = plain !== '' && Buffer.byteLength(plain) <= MAX_NAME_BYTES
      const name = fits && isFree && !present.has(hashed) ? plain : hashed
      taken.add(folded(name))
      return [device, name]
    }),
  )
}

function escapeFileName(name: string): string {
  const percent = (text: string) => Buffer.from(text).toString('hex').toUpperCase().replace(/../g, '%$&')
  const safe = name.replace(UNSAFE_CHARACTERS, percent)
  return RESERVED_BY_WINDOWS.test(safe) ? safe.replace(/^./, percent) : safe
}

function countChanges(before: string, after: string): Pick<Change, 'added' | 'removed'> {
  const counts = new Map<string, number>()
  for (const line of before.split('\n')) counts.set(line, (counts.get(line) ?? 0) - 1)
  for (const line of after.split('\n')) counts.set(line, (counts.get(line) ?? 0) + 1)
  let added = 0
  let removed = 0
  for (const count of counts.values())
    if (count > 0) added += count
    else removed -= count
  return { added, removed }
}
