import { createHash, randomUUID } from 'node:crypto'
import { chmod, lstat, mkdir, open, readdir, readFile, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'

/** What is not safe in a file name on every system: signs, a leading dot or hyphen, a dot or space at the end. */
const UNSAFE = /[^\p{L}\p{M}\p{N}_.@+=,() -]|^[. -]|[. ]$/gu
const RESERVED_BY_WINDOWS = /^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/i
const LONGEST_NAME = 200
const OWNER_ONLY = 0o600

/** What a backup has done to the file of a device. */
export interface Change {
  readonly file: string
  readonly change: 'new' | 'changed' | 'unchanged'
  /** Numbers of lines. A line that has only moved is in neither. */
  readonly added: number
  readonly removed: number
}

/** A folder with a file for each device. */
export class BackupFolder {
  readonly path: string
  /** The names of the files, by those of the devices. */
  readonly files: ReadonlyMap<string, string>

  private constructor(path: string, files: ReadonlyMap<string, string>) {
    this.path = path
    this.files = files
  }

  /** Creates the folder if necessary. */
  static async open(path: string, devices: readonly string[]): Promise<BackupFolder> {
    await mkdir(path, { recursive: true, mode: 0o700 })
    return new BackupFolder(path, fileNames(devices, await readdir(path)))
  }

  /** Replaces the file of a device in one step, unless it already has this configuration. */
  async save(device: string, configuration: string): Promise<Change> {
    const file = this.files.get(device)
    if (file === undefined) throw new RangeError(`The folder has no file for ${JSON.stringify(device)}`)
    const [path, text] = [join(this.path, file), `${configuration}\n`]
    const before = await privateText(path)
    if (before === text) return { file, change: 'unchanged', added: 0, removed: 0 }
    await this.#replace(path, text)
    return { file, change: before === null ? 'new' : 'changed', ...countChanges(before ?? '', text) }
  }

  async #replace(path: string, text: string): Promise<void> {
    // No device's file begins with a dot
    const temporary = join(this.path, `.${randomUUID()}.tmp`)
    const handle = await open(temporary, 'wx', OWNER_ONLY)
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

/** The text of a file, which only its owner can read afterwards; null if there is none. A link is not followed, so it is replaced. */
async function privateText(path: string): Promise<string | null> {
  const found = await lstat(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error
  })
  if (!found?.isFile()) return null
  // After a checkout by git, for example
  if (found.mode & 0o077) await chmod(path, OWNER_ONLY)
  return readFile(path, 'utf8')
}

/**
 * A file name for each device, which cannot lead out of the folder. macOS and Windows take `SW1` and `sw1` for one file, so the second
 * of such names gets a hash. It keeps that as long as its file is among the `existing` ones.
 */
export function fileNames(devices: readonly string[], existing: readonly string[]): Map<string, string> {
  const folded = (name: string) => name.normalize('NFD').toUpperCase().toLowerCase()
  const [present, taken] = [new Set(existing), new Set(existing.map(folded))]
  return new Map(
    devices.map((device) => {
      const plain = escaped(device)
      const hash = createHash('sha256').update(device, 'utf16le').digest('hex').slice(0, 12)
      const hashed = `${[...plain].slice(0, LONGEST_NAME / 4).join('')}~${hash}`
      const isFree = present.has(plain) || !taken.has(folded(plain))
      const fits = plain !== '' && Buffer.byteLength(plain) <= LONGEST_NAME
      const name = fits && isFree && !present.has(hashed) ? plain : hashed
      taken.add(folded(name))
      return [device, name]
    }),
  )
}

function escaped(name: string): string {
  const percent = (text: string) => Buffer.from(text).toString('hex').toUpperCase().replace(/../g, '%$&')
  const safe = name.replace(UNSAFE, percent)
  return RESERVED_BY_WINDOWS.test(safe) ? safe.replace(/^./, percent) : safe
}

function countChanges(before: string, after: string): Pick<Change, 'added' | 'removed'> {
  const counts = new Map<string, number>()
  for (const line of before.split('\n')) counts.set(line, (counts.get(line) ?? 0) - 1)
  for (const line of after.split('\n')) counts.set(line, (counts.get(line) ?? 0) + 1)
  let [added, removed] = [0, 0]
  for (const count of counts.values())
    if (count > 0) added += count
    else removed -= count
  return { added, removed }
}
