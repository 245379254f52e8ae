/**
 * Downloads a file. It requests only a fixed number of chunks in advance (its credit), which keeps the
 * connection busy and bounds memory use. Received data is stored in a `.part` file, so the transfer can
 * resume after either side restarts.
 *
 *     node examples/file-transfer/client.ts NAME [TO [ADDRESS [MILLISECONDS-TO-WAIT [ATTEMPTS]]]]
 *
 * Exit code: 0 if the file is complete, otherwise 1.
 */
import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { type FileHandle, open, rename, rm } from 'node:fs/promises'
import { pipeline } from 'node:stream/promises'
import { CzmqError, Dealer } from 'czmq'

const [name = '', to = name, address = 'tcp://127.0.0.1:5555', timeout = '5000', attempts = '10'] =
  process.argv.slice(2)
/** The size of a chunk, and the maximum number of chunks in flight. */
const CHUNK_BYTES = 256 * 1024
const CREDIT_CHUNKS = 8
const partPath = `${to}.part`

try {
  const digest = await fetchAll()
  if ((await computeDigest(partPath)) !== digest) {
    await rm(partPath)
    throw new Error('the file changed during the transfer; download it again')
  }
  await rename(partPath, to)
  console.log(`client: ${to} is complete`)
} catch (error) {
  console.log(`client: ${error instanceof Error ? error.message : error}`)
  process.exitCode = 1
}

/**
 * Downloads the rest of the file, reconnecting after each timeout. Progress resets the count of attempts.
 * Returns the expected digest.
 */
async function fetchAll(): Promise<string> {
  const file = await open(partPath, 'a+')
  try {
    for (let left = Number(attempts); left > 0; left--) {
      const { size } = await file.stat()
      const digest = await tryDownload(file, size)
      if (digest !== null) return digest
      if ((await file.stat()).size > size) left = Number(attempts)
      console.log('client: the server is silent, connecting again')
    }
  } finally {
    await file.close()
  }
  throw new Error('the server did not reply; giving up')
}

/** Downloads over one connection. Returns the expected digest, or null on timeout. */
async function tryDownload(file: FileHandle, start: number): Promise<string | null> {
  // Use a new socket, so that late replies to an earlier attempt are discarded
  using socket = new Dealer({ linger: 0 })
  socket.connect(address)
  try {
    await socket.send(['about', name])
    const [size, digest] = await receiveReply(socket, 'about')
    console.log(`client: ${start} of ${size} bytes already downloaded`)
    await fetchChunks(socket, file, start, Number(size))
    return String(digest)
  } catch (error) {
    if (error instanceof CzmqError && error.code === 'EAGAIN') return null
    throw error
  }
}

async function fetchChunks(socket: Dealer, file: FileHandle, start: number, size: number): Promise<void> {
  let requested = start
  for (let received = start; received < size;) {
    for (; requested < size && requested - received < CREDIT_CHUNKS * CHUNK_BYTES; requested += CHUNK_BYTES) {
      await socket.send(['fetch', name, requested, Math.min(CHUNK_BYTES, size - requested)])
    }
    const [offset, content] = await receiveReply(socket, 'chunk')
    const isExpected =
      Number(offset) === received && content?.length === Math.min(CHUNK_BYTES, size - received)
    if (!content || !isExpected) throw new Error('the file changed during the transfer')
    await file.appendFile(content)
    received += content.length
  }
}

async function receiveReply(socket: Dealer, expected: string): Promise<Buffer[]> {
  const [kind, ...rest] = await socket.receive({ timeout: Number(timeout) })
  if (String(kind) === expected) return rest
  throw new Error(`server error: ${rest[0] ?? kind}`)
}

async function computeDigest(path: string): Promise<string> {
  const hash = createHash('sha256')
  await pipeline(createReadStream(path), hash)
  return hash.digest('hex')
}
