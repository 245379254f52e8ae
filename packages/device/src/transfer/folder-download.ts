import { posix } from 'node:path'
import { markFatal } from './entry-failures.ts'
import {
  checkEntries,
  type FolderEntry,
  type FolderSink,
  joinEntryPath,
  walkFolder,
} from './folder-entries.ts'
import { type CopiedFolder, FileCopies, type FolderJob, resolveEntry, totalSize } from './folder-job.ts'
import { readRemoteFile } from './sftp.ts'
import type { SftpClient } from './sftp-client.ts'

/** Copies the files of a folder from the device, and verifies their sizes. */
export async function downloadFolder(
  client: SftpClient,
  sink: FolderSink,
  job: FolderJob,
): Promise<CopiedFolder> {
  const { remote, report, failures } = job
  if ((await client.stat(remote))?.kind !== 'folder') return { root: remote, files: [], entries: [] }
  const root = await client.realpath(remote)

  const list = async (folder: string, add: (member: FolderEntry) => void) => {
    const parent = resolveEntry(remote, folder)
    for await (const { name, kind, size, mode } of client.list(parent)) {
      const member = { path: name, kind, size: size ?? 0, mode: mode & 0o777 }
      if (kind !== 'link') add(member)
      else
        await readTarget(client, resolveEntry(parent, name), posix.join(root, folder, name)).then(
          (target) => add({ ...member, target }),
          (error: unknown) => failures.handle(joinEntryPath(folder, name), error),
        )
    }
  }
  const entries = await walkFolder(0o700, list, failures)
  checkEntries(entries)

  report(0, totalSize(entries))
  const copies = new FileCopies(entries, job)
  await copies.copyRemaining(async ({ path, size }, { index, addBytes, progress }) => {
    await readRemoteFile(
      client,
      { name: resolveEntry(remote, path), size, mayShrink: job.hasChecksum },
      (pieces) =>
        sink(index, addBytes(Buffer.concat(pieces))).then(undefined, (error: unknown) =>
          Promise.reject(markFatal(error)),
        ),
      progress,
    )
    return 'copied'
  })
  return { root, files: copies.copied, entries }
}

/**
 * Resolves to a link's target. ProFTPD joins that to the folder of the requested path, so a relative reply can lead
 * elsewhere. Then this resolves to the reply for the absolute path, and the link is skipped.
 */
async function readTarget(client: SftpClient, path: string, absolute: string): Promise<string> {
  if (client.knowsLinks || path === absolute) return client.readLink(path)
  const [target, other] = await Promise.all([client.readLink(path), client.readLink(absolute)])
  return posix.join(posix.dirname(absolute), target) === other ? target : other
}
