// The caller's side of `upload` and `download` with the option `recursive`.

import { basename, join, resolve } from 'node:path'
import type { FolderEnd } from '../transfer/folder-entries.ts'
import { FolderDownload, openFolderSource } from '../transfer/local-folders.ts'
import { baseNameOf, isFolderName, joinRemotePath } from '../transfer/names.ts'
import type { CopyOutcome, Transferred } from '../transfer/types.ts'

type FolderCopier = (end: FolderEnd, remote: string) => Promise<CopyOutcome>

/**
 * Matches the errors that mean that folder transfers are unsupported, because the device lacks SFTP or the
 * agent is too old. The message is matched because agents send no field that identifies these errors.
 */
const FILES_ONLY = /does not start SFTP, which a folder needs|is too old for the option recursive/
/** Matches the errors that SFTP and SCP report if a path is a folder instead of a file. */
const NOT_A_FILE = /is a (?:folder|directory)|not a regular file/i

/** Uploads a folder. Resolves to null if `local` is not a folder. */
export async function uploadIfFolder(
  copy: FolderCopier,
  local: string,
  remote: string,
): Promise<Transferred | null> {
  const folderSource = await openFolderSource(local)
  if (folderSource === null) return null
  return {
    ...(await copy(
      { folderSource },
      isFolderName(remote) ? joinRemotePath(remote, basename(resolve(local))) : remote,
    )),
    local,
  }
}

/** Downloads a folder. Resolves to null if `remote` is not a folder. */
export async function downloadIfFolder(
  copy: FolderCopier,
  remote: string,
  given: string,
): Promise<Transferred | null> {
  const name = remote.replace(/\/+$/, '')
  const keepsName = /[/\\]$/.test(given) && !/(^|[/:])\.{0,2}$/.test(name)
  const local = keepsName ? join(given, baseNameOf(name)) : given
  const download = new FolderDownload(local)
  try {
    const { entries = [], ...result } = await copy({ folderSink: download.sink }, remote)
    return entries.length === 0 ? null : { ...result, local, skipped: await download.install(entries) }
  } finally {
    await download.close()
  }
}

/**
 * Downloads `remote` as a folder, or else as a file. If `remote` is a folder and the route copies only files,
 * rejects with the error of `asFolder`, which explains why folders are not supported.
 */
export async function downloadFolderOrFile(
  remote: string,
  asFolder: () => Promise<Transferred | null>,
  asFile: () => Promise<Transferred>,
): Promise<Transferred> {
  const result = await asFolder().catch((folderError: unknown) => {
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
  return `Not copied: ${names}${more}. These are special files, or links that lead out of the folder or cannot be created`
}
