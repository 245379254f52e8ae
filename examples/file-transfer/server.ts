/**
 * Serves the files of a folder in chunks, each on request. The client controls how many chunks are in flight,
 * so a slow client costs the server no memory.
 *
 *     node examples/file-transfer/server.ts [FOLDER [ADDRESS]]
 */
import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { type FileHandle, open, stat } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { Router } from 'czmq'

const [folder = '.', address = 'tcp://127.0.0.1:5555'] = process.argv.slice(2)
const MAX_CHUNK_BYTES = 1024 * 1024
const socket = new Router()
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => socket.close())
/** The cached digests, keyed by file name, size and modification time. */
const digests = new Map<string, Promise<string>>()
console.log(`server: at ${await socket.bind(address)}`)

for await (const [client, command = '', name = '', ...args] of socket) {
  // Not awaited, because computing a digest is slow and must not delay other clients
  if (client && String(command) === 'about') void sendFileInfo(client, String(name))
  if (client && String(command) === 'fetch') await sendChunk(client, String(name), args.map(Number))
}

/** Replies with the size and digest of a file. */
async function sendFileInfo(client: Buffer, name: string): Promise<void> {
  const to = Buffer.from(client)
  try {
    const { size, mtimeMs } = await stat(resolvePath(name))
    const version = `${name} ${size} ${mtimeMs}`
    reply(to, 'about', size, await getCachedDigest(name, version))
  } catch (error) {
    reply(to, 'error', describeError(error))
  }
}

/** Computes a digest once for each version of a file. Failures are not cached. */
async function getCachedDigest(name: string, version: string): Promise<string> {
  const digest = digests.get(version) ?? computeDigest(resolvePath(name))
  digests.set(version, digest)
  digest.catch(() => digests.delete(version))
  return digest
}

async function sendChunk(client: Buffer, name: string, [offset = 0, size = 0]: number[]): Promise<void> {
  let file: FileHandle | undefined
  try {
    file = await open(resolvePath(name))
    const { buffer, bytesRead } = await file.read(Buffer.alloc(Math.min(size, MAX_CHUNK_BYTES)), {
      position: offset,
    })
    reply(client, 'chunk', offset, buffer.subarray(0, bytesRead))
  } catch (error) {
    reply(client, 'error', describeError(error))
  } finally {
    await file?.close()
  }
}

/** Returns the path of a file. Rejects hidden files and anything that is not directly in the folder. */
function resolvePath(name: string): string {
  if (name === '' || name !== basename(name) || name.startsWith('.')) throw new Error('there is no such file')
  return join(folder, name)
}

async function computeDigest(path: string): Promise<string> {
  const hash = createHash('sha256')
  await pipeline(createReadStream(path), hash)
  return hash.digest('hex')
}

function reply(client: Buffer, ...frames: (string | number | Buffer | undefined)[]): void {
  if (!socket.closed) socket.trySend([client, ...frames.map((each) => each ?? null)])
}

function describeError(error: unknown): string {
  const isMissing = error instanceof Error && 'code' in error && error.code === 'ENOENT'
  if (isMissing) return 'there is no such file'
  return error instanceof Error ? error.message : String(error)
}
