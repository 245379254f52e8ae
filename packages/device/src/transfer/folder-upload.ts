import { TransferFailed } from '../target/errors.ts'
import { FileReplacer } from './file-replacer.ts'
import { checkEntries, type FolderEntry, type FolderSource, forEachConcurrently } from './folder-entries.ts'
import {
  type CopiedFolder,
  FileCopies,
  type FileCopy,
  type FolderJob,
  resolveEntry,
  totalSize,
} from './folder-job.ts'
import type { SftpClient } from './sftp-client.ts'
import { ATTRIBUTE_FLAGS, PACKET_TYPE, type Status } from './sftp-packets.ts'
import type { Upload } from './types.ts'

/**
 * Whether an existing file is written in place. That is 'required' if a rename could change the access to the
 * file. If it is only 'preferred', a running program is still replaced by a rename.
 */
type InPlaceNeed = 'required' | 'preferred' | null

/** Returns what a command has found out about the file at an absolute path. */
export type InPlaceLookup = (path: string) => InPlaceNeed | 'unknown'

export interface UploadJob extends FolderJob {
  /**
   * Examines the absolute paths of files and their folders with a command. With `hasChecksum`, it is called if any
   * file may exist. Otherwise it is called only if a file's mode suggests an ACL.
   */
  findInPlace(paths: readonly string[]): Promise<InPlaceLookup>
}

/** Runs `work` with a new SFTP channel, and then closes it. */
export type SftpRunner = <T>(work: (client: SftpClient) => Promise<T>) => Promise<T>

/** The copy on the device, once its folders exist. */
interface Destination {
  /** The absolute path. */
  readonly root: string
  /** The relative paths of the folders that this upload has created. */
  readonly newFolders: ReadonlySet<string>
}

/** Copies a folder to the device, and verifies the size of each file there. */
export async function uploadFolder(
  useSftp: SftpRunner,
  source: FolderSource,
  job: UploadJob,
): Promise<CopiedFolder> {
  const { upload, isDone } = await useSftp(async (client) => {
    checkEntries(source.entries)
    const newFolders = await createFolders(client, source.entries, job)
    const upload = new FolderUpload(source, job, { root: await client.realpath(job.remote), newFolders })
    return { upload, isDone: !upload.mustExamineFirst && (await upload.copyEntries(client)) }
  })

  if (!isDone) {
    // No SFTP channel may be open during this command. With MaxSessions 1, it would take another login
    await upload.examine()
    await useSftp((client) => upload.copyEntries(client))
  }
  return upload.result
}

/** Copies the files and links of a folder, and decides how each replaces an existing file. */
class FolderUpload {
  readonly #source: FolderSource
  readonly #job: UploadJob
  readonly #destination: Destination
  readonly #copies: FileCopies
  /** The entries whose folders are not new. */
  readonly #mayExist: readonly FolderEntry[]
  #lookUp: InPlaceLookup | null = null

  constructor(source: FolderSource, job: UploadJob, destination: Destination) {
    this.#source = source
    this.#job = job
    this.#destination = destination
    this.#copies = new FileCopies(source.entries, job)
    this.#mayExist = source.entries.filter(({ path }) => !destination.newFolders.has(parentOf(path)))
  }

  get mustExamineFirst(): boolean {
    const { inPlace, hasChecksum } = this.#job
    return !inPlace && hasChecksum && this.#mayExist.some(({ kind }) => kind === 'file')
  }

  get result(): CopiedFolder {
    const skipped = this.#source.entries.filter(({ kind }) => kind === 'other').map(({ path }) => path)
    return { root: this.#destination.root, files: this.#copies.copied, skipped }
  }

  async examine(): Promise<void> {
    const paths = this.#mayExist.map(({ path }) => resolveEntry(this.#destination.root, path))
    this.#lookUp = await this.#job.findInPlace(paths)
  }

  /** Resolves to false if it must be called again after `examine`. Links come last, as they may switch to a release. */
  async copyEntries(client: SftpClient): Promise<boolean> {
    const { remote, failures, unfinished, inPlace = false } = this.#job
    const replacer = new FileReplacer(client, { unfinished, inPlace })
    const links = this.#source.entries.filter(({ kind }) => kind === 'link')

    // Both probes share one round trip
    const [, copiesLinks] = await Promise.all([
      replacer.probe(remote),
      links.length > 0 && replacer.canWriteLinks(remote),
    ])
    if (!copiesLinks)
      for (const { path } of links) await failures.attempt(path, () => refuseLink(resolveEntry(remote, path)))

    await this.#copies.copyRemaining(async (entry, file) => {
      const upload = this.#createUpload(entry, file)
      const isNew = this.#destination.newFolders.has(parentOf(entry.path))
      const old = isNew ? null : await client.lstat(upload.remote)
      const need = old?.kind === 'file' ? this.#chooseWay(entry.path, old) : null
      if (need === 'postponed') return need
      if (need === 'preferred' && (await replacer.tryInPlace(upload, old))) return 'copied'

      if (need === 'required') await replacer.writeInPlace(upload, old)
      else if (file.isRetry) await replacer.writeOnFullDisk(upload, old)
      else await replacer.writeFile(upload, old)
      return 'copied'
    })
    if (!this.#copies.isDone) return false

    await forEachConcurrently(links, ({ path, target = '' }) =>
      failures.attempt(path, () => replacer.writeLink(resolveEntry(remote, path), target)),
    )
    unfinished.throwIfCancelled()
    return true
  }

  #createUpload({ path, size, mode, modified = 0 }: FolderEntry, file: FileCopy): Upload {
    const read = async (position: number, length: number) => {
      if (position === 0) file.restart()
      return file.addBytes(await this.#source.read(file.index, position, length))
    }
    return {
      source: { name: path, size, mode: mode & 0o777, modified, read },
      remote: resolveEntry(this.#job.remote, path),
      report: file.progress,
    }
  }

  /** Not every file is written in place, because that would change hard-linked releases and running programs. */
  #chooseWay(path: string, old: Status): InPlaceNeed | 'postponed' {
    const found = this.#lookUp === null ? 'unknown' : this.#lookUp(resolveEntry(this.#destination.root, path))
    if (this.#job.inPlace !== undefined) return found === 'unknown' ? null : found

    // A server that reports no owner, such as rclone, may also invent the mode
    if (old.owner === null) return 'required'
    if (found !== 'unknown') return found
    // With an ACL, the group's bits are its mask, so a private file seems to be readable for its group
    if ((old.mode & 0o044) !== 0o040) return null
    return this.#lookUp === null ? 'postponed' : 'required'
  }
}

async function refuseLink(path: string): Promise<never> {
  throw new TransferFailed(
    `The link ${JSON.stringify(path)} cannot be created, because the server does not handle links as OpenSSH does`,
  )
}

function parentOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')))
}

/** Creates the folders that do not exist, and resolves to their relative paths. */
async function createFolders(
  client: SftpClient,
  entries: readonly FolderEntry[],
  { remote, report, failures }: FolderJob,
): Promise<Set<string>> {
  const newFolders = new Set<string>()
  const create = (path: string, mode: number) =>
    failures.attempt(path, async () => {
      if (await createFolder(client, resolveEntry(remote, path), mode)) newFolders.add(path)
    })

  await create('', entries[0]?.mode ?? 0)
  report(0, totalSize(entries))

  const created = new Map<string, Promise<void>>()
  await forEachConcurrently(entries.slice(1), async ({ path, kind, mode }) => {
    if (kind !== 'folder') return
    const parent = created.get(parentOf(path)) ?? Promise.resolve()
    created.set(
      path,
      parent.then(() => create(path, mode)),
    )
    await created.get(path)
  })
  return newFolders
}

/** Resolves to false if the folder already exists. */
async function createFolder(client: SftpClient, path: string, mode: number): Promise<boolean> {
  const what = `The folder ${JSON.stringify(path)} cannot be created`
  const old = await client.stat(path)
  if (old === null)
    await client.awaitSuccess(
      client.send(PACKET_TYPE.mkdir, path, ATTRIBUTE_FLAGS.permissions, (mode & 0o777) | 0o700),
      what,
    )
  else if (old.kind !== 'folder')
    throw new TransferFailed(`${what} on the device: a file has that name`, { delivered: true })
  return old === null
}
