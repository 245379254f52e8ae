import { createHash } from 'node:crypto'
import { TransferFailed } from '../target/errors.ts'
import {
  checkEntries,
  type FolderEntry,
  type FolderSink,
  type FolderSource,
  forEachConcurrently,
  walkFolder,
} from './folder-entries.ts'
import { readRemoteFile, writeRemoteFile } from './sftp.ts'
import type { SftpClient } from './sftp-client.ts'
import { ATTRIBUTE_FLAGS, PACKET_TYPE } from './sftp-packets.ts'
import type { ProgressCallback } from './types.ts'

/** One copied file in a folder transfer. */
export interface CopiedFile {
  /** The file's path, relative to the copied folder. */
  readonly path: string
  readonly bytes: number
  /** The SHA-256 checksum of the copied bytes. */
  readonly sum: string
}

export interface CopiedFolder {
  /**
   * The folder's absolute path on the device. Falls back to the requested path if that cannot be
   * resolved.
   */
  readonly root: string
  readonly files: readonly CopiedFile[]
  /** The entries that a download has found. Empty if the remote path is not a folder. */
  readonly entries?: readonly FolderEntry[]
  /** The paths that an upload has left out. */
  readonly skipped?: readonly string[]
}

interface FolderJob {
  readonly remote: string
  readonly report: ProgressCallback
}

/** Returns an entry's path on the device. `path` is relative to the copied folder, `root`. */
export function resolveEntry(root: string, path: string): string {
  return path === '' ? root : `${root.replace(/\/$/, '')}/${path}`
}

/** Copies a folder to the device, and verifies the size of each file there. */
export async function uploadFolder(
  client: SftpClient,
  source: FolderSource,
  { remote, report }: FolderJob,
): Promise<CopiedFolder> {
  const { entries } = source
  checkEntries(entries)
  await createFolder(client, remote, entries[0]?.mode ?? 0)
  report(0, totalSize(entries))
  const created = new Map<string, Promise<void>>()
  await forEachConcurrently(entries.slice(1), async ({ path, kind, mode }) => {
    if (kind !== 'folder') return
    const parent = created.get(path.replace(/\/?[^/]*$/, '')) ?? Promise.resolve()
    created.set(
      path,
      parent.then(() => createFolder(client, resolveEntry(remote, path), mode)),
    )
    await created.get(path)
  })
  const files = await copyFiles(entries, report, ({ path, size, mode }, { index, addBytes, progress }) => {
    const read = async (position: number, length: number) =>
      addBytes(await source.read(index, position, length))
    return writeRemoteFile(client, {
      source: { name: path, size, mode: mode & 0o777, read },
      remote: resolveEntry(remote, path),
      report: progress,
    })
  })
  const links = client.followsOpenSsh ? entries.filter(({ kind }) => kind === 'link') : []
  await forEachConcurrently(links, ({ path, target = '' }) =>
    client.replaceLink(resolveEntry(remote, path), target),
  )
  const skipped = entries.filter(
    ({ kind }) => kind === 'other' || (kind === 'link' && !client.followsOpenSsh),
  )
  return { root: await client.realpath(remote), files, skipped: skipped.map(({ path }) => path) }
}

async function createFolder(client: SftpClient, path: string, mode: number): Promise<void> {
  const what = `The folder ${JSON.stringify(path)} cannot be created`
  const old = await client.stat(path)
  if (old === null)
    await client.awaitSuccess(
      client.send(PACKET_TYPE.mkdir, path, ATTRIBUTE_FLAGS.permissions, (mode & 0o777) | 0o700),
      what,
    )
  else if (old.kind !== 'folder')
    throw new TransferFailed(`${what} on the device: a file has that name`, { delivered: true })
}

/** Copies the files of a folder from the device, and verifies their sizes. */
export async function downloadFolder(
  client: SftpClient,
  sink: FolderSink,
  { remote, report }: FolderJob,
): Promise<CopiedFolder> {
  if ((await client.stat(remote))?.kind !== 'folder') return { root: remote, files: [], entries: [] }
  const entries = await walkFolder(0o700, async (folder, add) => {
    const parent = resolveEntry(remote, folder)
    for await (const { name, kind, size, mode } of client.list(parent)) {
      const link = kind === 'link' && { target: await client.readLink(resolveEntry(parent, name)) }
      add({ path: name, kind, size: size ?? 0, mode, ...link })
    }
  })
  checkEntries(entries)
  report(0, totalSize(entries))
  const files = await copyFiles(entries, report, ({ path, size }, { index, addBytes, progress }) =>
    readRemoteFile(
      client,
      { name: resolveEntry(remote, path), size },
      (pieces) => sink(index, addBytes(Buffer.concat(pieces))),
      progress,
    ),
  )
  return { root: await client.realpath(remote), files, entries }
}

interface FileCopy {
  readonly index: number
  /** Updates the file's checksum with `bytes`, and returns `bytes`. */
  addBytes(bytes: Uint8Array): Uint8Array
  readonly progress: ProgressCallback
}

/** Calls `copy` for each file, and reports the progress of all of them together. */
async function copyFiles(
  entries: readonly FolderEntry[],
  report: ProgressCallback,
  copy: (entry: FolderEntry, file: FileCopy) => Promise<unknown>,
): Promise<CopiedFile[]> {
  const files: CopiedFile[] = []
  const total = totalSize(entries)
  let done = 0
  await forEachConcurrently(entries, async (entry, index, checkOthers) => {
    if (entry.kind !== 'file') return
    const hash = createHash('sha256')
    let [bytes, reported] = [0, 0]
    const addBytes = (next: Uint8Array) => {
      hash.update(next)
      bytes += next.length
      return next
    }
    const progress = (now: number) => {
      checkOthers()
      done += now - reported
      reported = now
      report(done, Math.max(done, total))
    }
    await copy(entry, { index, addBytes, progress })
    files.push({ path: entry.path, bytes, sum: hash.digest('hex') })
  })
  return files.sort((one, other) => (one.path < other.path ? -1 : 1))
}

function totalSize(entries: readonly FolderEntry[]): number {
  return entries.reduce((sum, { kind, size }) => sum + (kind === 'file' ? size : 0), 0)
}
