/**
 * The protocol of `scp -t` and `scp -f` is a line with mode, size and name, followed by the data. A zero byte
 * acknowledges each step.
 */

import { TransferFailed } from '../target/errors.ts'
import type { Request } from '../transport/channel.ts'
import { inFolder } from './names.ts'
import type { Copied, Report, Sink, Source } from './types.ts'
import { quoted, type Wire } from './wire.ts'

const YES = Buffer.of(0)
const [BLOCK, PIECE] = [1 << 20, 1 << 16]
const [LONGEST_LINE, LONGEST_REPORT] = [8192, 1 << 20]
/** The bytes that ssh may still buffer after the last write, and the slowest link speed to allow for. */
const [BUFFERED, SLOWEST] = [4 << 20, 8]

/** @param argument the file name, quoted for the device's command line */
export function scpRequest(direction: 'upload' | 'download', argument: string): Request {
  if (direction === 'upload')
    return { kind: 'command', text: `scp -t ${argument}`, greeting: Buffer.alloc(0) }
  return { kind: 'command', text: `scp -f ${argument}`, greeting: YES }
}

/** Copies a file to the device, which acknowledges that it has written all bytes. */
export async function scpUpload(wire: Wire, source: Source, name: string, report: Report): Promise<Copied> {
  const what = `${JSON.stringify(name)} cannot be written`
  const { size, mode } = source
  await confirmation(wire, what)
  wire.write(Buffer.from(`C${mode.toString(8).padStart(4, '0')} ${size} ${source.name}\n`))
  await confirmation(wire, what)
  report(0, size)
  for (let start = 0; start < size; start += BLOCK) {
    const block = await source.read(start, Math.min(BLOCK, size - start))
    for (let at = 0; at < block.length; at += PIECE) {
      // During the data phase, the device sends only errors
      if (wire.hasUnread) throw await complaint(wire, await wire.read(1), what)
      wire.write(block.subarray(at, at + PIECE))
      await wire.flushed()
      report(start + at, size)
    }
  }
  wire.write(YES)
  await lastConfirmation(wire, what, Math.min(size, BUFFERED) / SLOWEST)
  // SCP does not report whether the name is a folder, so return both possibilities
  return {
    bytes: size,
    places: [name, inFolder(name, source.name)].map((each) => ({ name: each, path: each })),
  }
}

/** Copies a file from the device. The file name that the device sends is ignored. */
export async function scpDownload(wire: Wire, name: string, sink: Sink, report: Report): Promise<Copied> {
  const what = `${JSON.stringify(name)} cannot be read`
  const size = await sizeOf(wire, what)
  wire.write(YES)
  report(0, size)
  for (let bytes = 0; bytes < size; ) {
    const pieces = await wire.pieces(1, Math.min(BLOCK, size - bytes))
    await sink(pieces)
    for (const { length } of pieces) bytes += length
    report(bytes, size)
  }
  await confirmation(wire, what)
  wire.write(YES)
  return { bytes: size, places: [{ name, path: name }] }
}

async function sizeOf(wire: Wire, what: string): Promise<number> {
  let line = await lineOf(wire)
  // Some devices send the file's timestamps without being asked
  if (/^T\d+ \d+ \d+ \d+$/.test(line)) {
    wire.write(YES)
    line = await lineOf(wire)
  }
  const [, size] = /^C[0-7]{3,6} (\d{1,15}) /.exec(line) ?? []
  if (size === undefined) throw failure(line, what)
  return Number(size)
}

async function confirmation(wire: Wire, what: string): Promise<void> {
  const first = await wire.read(1)
  if (first[0] !== 0) throw await complaint(wire, first, what)
}

/**
 * Waits for the final acknowledgement, skipping any text before it. An ASA, for example, reports on checking
 * an image's signature.
 */
async function lastConfirmation(wire: Wire, what: string, allowance: number): Promise<void> {
  let said = ''
  while (said.length < LONGEST_REPORT) {
    const next = await wire.read(1, allowance).catch((error: unknown) => {
      if (said === '' || !(error instanceof TransferFailed)) throw error
      return null
    })
    if (next === null) break
    if (next[0] === 0) return
    if (next[0] === 1 || next[0] === 2) throw await complaint(wire, next, what)
    said += next.toString('latin1')
  }
  throw new TransferFailed(`${what}: the device does not confirm it, but says ${quoted(said.slice(-300))}`)
}

async function complaint(wire: Wire, first: Buffer, what: string): Promise<TransferFailed> {
  return failure(first.toString() + (await lineOf(wire).catch(() => '')), what)
}

function failure(line: string, what: string): TransferFailed {
  if (line.startsWith('\x01') || line.startsWith('\x02'))
    return new TransferFailed(`${what} on the device: ${quoted(line.slice(1))}`)
  return new TransferFailed(
    `${what}: the device says ${quoted(line)}, which is not SCP. Check that SCP is enabled, and that a login prints nothing`,
  )
}

/** Reads the next non-empty line, or the partial line if the connection ends. */
async function lineOf(wire: Wire): Promise<string> {
  const bytes: number[] = []
  for (let count = 0; count < LONGEST_LINE; count++) {
    const [byte] = await wire.read(1).catch((error: unknown) => {
      if (bytes.length === 0 || !(error instanceof TransferFailed)) throw error
      return [10]
    })
    if (byte === 10 && bytes.length > 0) break
    if (byte !== undefined && byte !== 10 && byte !== 13) bytes.push(byte)
  }
  return Buffer.from(bytes).toString()
}
