// Uploads in place, without destroying a source that is its own destination.

import { isEntryError } from './entry-failures.ts'
import { joinRemotePath } from './names.ts'
import { BLOCK_BYTES, closeAndThrow, OPEN_FLAGS, readRemoteFile, writeRemoteFile } from './sftp.ts'
import type { SftpClient } from './sftp-client.ts'
import { PACKET_TYPE, type Status } from './sftp-packets.ts'
import type { CopyResult, Sink, Source, Upload } from './types.ts'

const START_BYTES = 4096

/** Copies a file to the device, and verifies its size there. */
export async function sftpUpload(
  client: SftpClient,
  { source, remote: given, report, onOpen }: Upload,
): Promise<CopyResult> {
  const status = await client.stat(given)
  const name = status?.kind === 'folder' ? joinRemotePath(given, source.name) : given
  const upload = { source, remote: name, report }
  const old = name === given ? status : await client.stat(name)
  if (!(await mayBeSource(client, upload, old))) {
    const held = await readAhead(source)
    // A destination that is not older may be the source itself, changed since it was opened
    if ((old?.modified ?? -1) >= source.modified) await source.checkUnchanged?.()
    onOpen?.()
    await writeRemoteFile(client, { ...upload, source: held })
  }
  return { bytes: source.size, places: [{ name, path: await client.realpath(name) }] }
}

/**
 * Resolves to whether the destination has the source's size, time and content. It may then be the source itself, on
 * this machine or on a shared file system, and opening it for writing would destroy the source.
 */
export async function mayBeSource(
  client: SftpClient,
  { source, remote: name, report }: Upload,
  old: Status | null,
): Promise<boolean> {
  const { size, modified } = source
  if (!size || old?.kind !== 'file') return false
  // SFTP has 32 bits for a time
  if (old.size !== size || old.modified !== modified >>> 0) return false

  let position = 0
  let isEqual = true
  const sourceErrors: unknown[] = []
  const compare: Sink = async (pieces) => {
    const bytes = Buffer.concat(pieces)
    isEqual &&= position + bytes.length <= size
    for (let at = 0; isEqual && at < bytes.length; at += BLOCK_BYTES) {
      const block = bytes.subarray(at, at + BLOCK_BYTES)
      const own = await source
        .read(position + at, block.length)
        .catch((error) => void sourceErrors.push(error))
      isEqual = own !== undefined && block.equals(own)
    }
    position += bytes.length
  }

  // A file that cannot be read to its end is written as usual
  const allowFailure = (error: unknown) => (isEntryError(error) ? null : Promise.reject(error))
  const start = await readStart(client, name).catch(allowFailure)
  if (start === null) return false
  await compare(start)
  if (isEqual) report(0, size)
  if (isEqual && position < size) {
    position = 0
    await readRemoteFile(client, { name, size }, compare, () => report(0, size)).catch(allowFailure)
  }

  if (sourceErrors.length > 0) throw sourceErrors[0]
  return isEqual && position === size
}

/** Reads only a file's first bytes, in which most files of the same size differ. Resolves to null if it has none. */
async function readStart(client: SftpClient, name: string): Promise<Uint8Array[] | null> {
  const what = `${JSON.stringify(name)} cannot be read`
  const handle = await client.open(what, name, OPEN_FLAGS.read, 0)
  const pieces = await client
    .awaitData(client.send(PACKET_TYPE.read, handle, 0n, START_BYTES), what)
    .catch((error: unknown) => closeAndThrow(client, handle, error))
  await client.attempt(PACKET_TYPE.close, handle)
  return pieces
}

/**
 * Reads a source's first block before the destination is truncated. A small file then survives its upload onto
 * itself, even if the server has reported an outdated size or time.
 */
export async function readAhead(source: Source): Promise<Source> {
  const head = source.size > 0 ? await source.read(0, Math.min(source.size, BLOCK_BYTES)) : Buffer.alloc(0)
  const read = async (position: number, length: number) =>
    position < head.length ? head.subarray(position, position + length) : source.read(position, length)
  return { ...source, read }
}
