// The caller's side of `upload` and `download`: opens the local file or folder, and chooses the target's name.

import { basename, join, resolve } from 'node:path'
import type { EntryFailures } from '../transfer/entry-failures.ts'
import type { FolderEnd } from '../transfer/folder-entries.ts'
import { withFileSink, withFileSource } from '../transfer/local-files.ts'
import { FolderDownload, openFolderSource } from '../transfer/local-folders.ts'
import { baseNameOf, isFolderName, joinRemotePath } from '../transfer/names.ts'
import { OpenSources } from '../transfer/open-sources.ts'
import type { CopyOutcome, Transferred } from '../transfer/types.ts'
import type { LocalEnd } from './transfer.ts'

interface PathCopy {
  readonly local: string
  readonly remote: string
  readonly allowsFolder: boolean
  readonly failures: EntryFailures
  readonly copy: (end: LocalEnd | FolderEnd, remote: string) => Promise<CopyOutcome>
}

/** Matches the error of a device without SFTP. Nothing but its message identifies it if it comes from an agent. */
const FILES_ONLY = /does not start SFTP, which a folder needs/
/** Matches the errors that SFTP and SCP report if a path is a folder instead of a file. */
const NOT_A_FILE = /is a (?:folder|directory)|not a regular file/i

export async function uploadPath({
  local,
  remote,
  allowsFolder,
  failures,
  copy,
}: PathCopy): Promise<Transferred> {
  const sources = new OpenSources()
  const folderSource = allowsFolder ? await openFolderSource(local, failures, sources) : null
  if (folderSource === null)
    return { local, ...(await withFileSource(local, (source) => copy({ source }, remote))) }
  const target = isFolderName(remote) ? joinRemotePath(remote, basename(resolve(local))) : remote
  const { failed = [], ...result } = await copy({ folderSource }, target).finally(() => sources.close())
  for (const each of failed) failures.add(each)
  return { ...result, local, ...listFailed(failures) }
}

function listFailed({ continues, list }: EntryFailures): Pick<Transferred, 'failed'> {
  return continues ? { failed: [...list].sort((one, other) => (one.path < other.path ? -1 : 1)) } : {}
}

/** Downloads a folder. Resolves to null if `remote` is not a folder. */
async function downloadIfFolder({
  local: given,
  remote,
  failures,
  copy,
}: PathCopy): Promise<Transferred | null> {
  const name = remote.replace(/\/+$/, '')
  const keepsName = /[/\\]$/.test(given) && !/(^|[/:])\.{0,2}$/.test(name)
  const local = keepsName ? join(given, baseNameOf(name)) : given

  const download = new FolderDownload(local)
  try {
    const { entries = [], failed = [], ...result } = await copy({ folderSink: download.sink }, remote)
    if (entries.length === 0) return null

    for (const each of failed) failures.add(each)
    const received = entries.filter(({ kind, path }) => kind === 'file' && !failures.covers(path))
    const skipped = await download.install(entries, failures)

    const unplaced = received.filter(({ path }) => failures.covers(path))
    const bytes = unplaced.reduce((left, { size }) => left - size, result.bytes)
    return {
      ...result,
      bytes,
      files: received.length - unplaced.length,
      local,
      skipped,
      ...listFailed(failures),
    }
  } finally {
    await download.close()
  }
}

/**
 * Downloads `remote`, which may be a folder or a file. If it is a folder but the connection can copy
 * only files, rejects with an error that explains this limit.
 */
export async function downloadPath(job: PathCopy): Promise<Transferred> {
  const { local, remote, allowsFolder, copy } = job
  const asFile = () => withFileSink(local, remote, (sink) => copy({ sink }, remote))
  if (!allowsFolder) return asFile()
  const result = await downloadIfFolder(job).catch((folderError: unknown) => {
    if (isFolderName(remote) || !FILES_ONLY.test(String(folderError))) throw folderError
    return asFile().catch((fileError: unknown) => {
      throw NOT_A_FILE.test(String(fileError)) ? folderError : fileError
    })
  })
  return result ?? asFile()
}

/** Returns the warning for the entries that a transfer has left out. */
export function describeSkipped(paths: readonly string[]): string {
  const more = paths.length > 5 ? ` and ${paths.length - 5} more` : ''
  const names = paths
    .slice(0, 5)
    .map((each) => JSON.stringify(each))
    .join(', ')
  return `Not copied: ${names}${more}. These are special files, or links that lead out of the folder, are reported wrongly by the server, or cannot be created`
}
