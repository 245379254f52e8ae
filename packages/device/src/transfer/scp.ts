/**
 * The zero byte that acknowledges each step of SCP. In this protocol (`scp -t` and `scp -f`), the sender
 * transmits a line with the file's mode, size and name, followed by its data.
 */

import { TransferFailed } from '../target/errors.ts'
import type { Request } from '../transport/channel.ts'
import { joinRemotePath } from './names.ts'
import type { CopyResult, ProgressCallback, Sink, Upload } from './types.ts'
import { type BufferedChannel, quoteDeviceText } from './wire.ts'

const ACK = Buffer.of(0)
const BLOCK_BYTES = 1 << 20
const CHUNK_BYTES = 1 << 16
const MAX_LINE_BYTES = 8192
const MAX_REPORT_BYTES = 1 << 20
/** The amount of data that ssh may still buffer after the last write. */
const MAX_BUFFERED_BYTES = 4 << 20
/**
 * The slowest link speed to allow for. With `MAX_BUFFERED_BYTES`, it gives the extra time to wait for the
 * final acknowledgement.
 */
const MIN_BYTES_PER_MS = 8

/**
 * Returns the request that starts `scp` on the device.
 *
 * @param argument the file name, quoted for the device's command line
 */
export function scpRequest(direction: 'upload' | 'download', argument: string): Request {
  if (direction === 'upload')
    return { kind: 'command', text: `scp -t ${argument}`, greeting: Buffer.alloc(0) }
  return { kind: 'command', text: `scp -f ${argument}`, greeting: ACK }
}

/** Copies a file to the device, which acknowledges that it has written all bytes. */
export async function scpUpload(
  wire: BufferedChannel,
  { source, remote: name, report, onOpen }: Upload,
): Promise<CopyResult> {
  const what = `${JSON.stringify(name)} cannot be written`
  const { size, mode } = source

  await readAck(wire, what)
  onOpen?.()
  wire.write(Buffer.from(`C${mode.toString(8).padStart(4, '0')} ${size} ${source.name}\n`))
  await readAck(wire, what)

  report(0, size)
  for (let start = 0; start < size; start += BLOCK_BYTES) {
    const block = await source.read(start, Math.min(BLOCK_BYTES, size - start))
    for (let at = 0; at < block.length; at += CHUNK_BYTES) {
      // During the data phase, the device sends only errors
      if (wire.hasUnread) throw await readError(wire, await wire.read(1), what)
      wire.write(block.subarray(at, at + CHUNK_BYTES))
      await wire.flushed()
      report(start + at, size)
    }
  }

  wire.write(ACK)
  await readFinalAck(wire, what, Math.min(size, MAX_BUFFERED_BYTES) / MIN_BYTES_PER_MS)

  // SCP does not report whether the name is a folder, so return both possibilities
  return {
    bytes: size,
    places: [name, joinRemotePath(name, source.name)].map((each) => ({ name: each, path: each })),
  }
}

/** Copies a file from the device. The file name that the device sends is ignored. */
export async function scpDownload(
  wire: BufferedChannel,
  name: string,
  sink: Sink,
  report: ProgressCallback,
): Promise<CopyResult> {
  const what = `${JSON.stringify(name)} cannot be read`
  const size = await readFileSize(wire, what)
  wire.write(ACK)
  report(0, size)
  for (let bytes = 0; bytes < size;) {
    const pieces = await wire.readChunks(1, Math.min(BLOCK_BYTES, size - bytes))
    await sink(pieces)
    for (const { length } of pieces) bytes += length
    report(bytes, size)
  }
  await readAck(wire, what)
  wire.write(ACK)
  return { bytes: size, places: [{ name, path: name }] }
}

async function readFileSize(wire: BufferedChannel, what: string): Promise<number> {
  let line = await readLine(wire)
  // Some devices send the file's timestamps without being asked
  if (/^T\d+ \d+ \d+ \d+$/.test(line)) {
    wire.write(ACK)
    line = await readLine(wire)
  }
  const [, size] = /^C[0-7]{3,6} (\d{1,15}) /.exec(line) ?? []
  if (size === undefined) throw toScpError(line, what)
  return Number(size)
}

async function readAck(wire: BufferedChannel, what: string): Promise<void> {
  const first = await wire.read(1)
  if (first[0] !== 0) throw await readError(wire, first, what)
}

/**
 * Waits for the final acknowledgement, skipping any text before it. An ASA, for example, reports on checking
 * an image's signature.
 */
async function readFinalAck(wire: BufferedChannel, what: string, allowance: number): Promise<void> {
  let text = ''
  while (text.length < MAX_REPORT_BYTES) {
    const next = await wire.read(1, allowance).catch((error: unknown) => {
      if (text === '' || !(error instanceof TransferFailed)) throw error
      return null
    })
    if (next === null) break
    if (next[0] === 0) return
    if (next[0] === 1 || next[0] === 2) throw await readError(wire, next, what)
    text += next.toString('latin1')
  }
  throw new TransferFailed(
    `${what}: the device sent no acknowledgement, only ${quoteDeviceText(text.slice(-300))}`,
  )
}

async function readError(wire: BufferedChannel, first: Buffer, what: string): Promise<TransferFailed> {
  return toScpError(first.toString() + (await readLine(wire).catch(() => '')), what)
}

function toScpError(line: string, what: string): TransferFailed {
  if (line.startsWith('\x01') || line.startsWith('\x02'))
    return new TransferFailed(`${what} on the device: ${quoteDeviceText(line.slice(1))}`, { delivered: true })
  return new TransferFailed(
    `${what}: the device says ${quoteDeviceText(line)}, which is not SCP. Check that SCP is enabled, and that a login prints nothing`,
  )
}

/** Reads the next non-empty line, or the partial line if the connection ends. */
async function readLine(wire: BufferedChannel): Promise<string> {
  const bytes: number[] = []
  for (let count = 0; count < MAX_LINE_BYTES; count++) {
    const [byte] = await wire.read(1).catch((error: unknown) => {
      if (bytes.length === 0 || !(error instanceof TransferFailed)) throw error
      return [10]
    })
    if (byte === 10 && bytes.length > 0) break
    if (byte !== undefined && byte !== 10 && byte !== 13) bytes.push(byte)
  }
  return Buffer.from(bytes).toString()
}
