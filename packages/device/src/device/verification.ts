import { createHash } from 'node:crypto'
import { TransferFailed } from '../target/errors.ts'
import { type CopyOptions, copy } from '../transfer/copier.ts'
import { quoteFileName } from '../transfer/names.ts'
import type { CopyResult, Sink, Transfer } from '../transfer/types.ts'
import type { Reply } from './reply.ts'

/**
 * Runs the checksum command on the device. Resolves to the file's name there and its checksum.
 *
 * @param own the checksum of the copied bytes; its length identifies the checksum in the output
 * @throws TransferFailed if the output contains no checksum
 */
export async function readDeviceChecksum(
  { places, bytes }: CopyResult,
  own: string,
  data: Transfer & { command: string },
  run: (command: string) => Promise<Reply>,
): Promise<{ name: string; sum: string }> {
  const failures: string[] = []
  for (const { name, path } of places) {
    const fill = (which: string) =>
      which === '%n' ? String(bytes) : quoteFileName(which === '%f' ? name : path, data)
    const reply = await run(data.command.replace(/%[fp]|%n\b/g, fill))
    // The output may repeat the file name, so skip a name that itself looks like a checksum
    const words = reply.ok ? reply.text.toLowerCase().split(/[\s=]+/) : []
    const sums = words.filter((word) => word.length === own.length && /^[\da-f]+$/.test(word))
    const sum = sums.find((each) => each !== name.toLowerCase()) ?? sums[1]
    if (sum !== undefined) return { name, sum }
    failures.push(`${JSON.stringify(reply.command)} printed ${JSON.stringify(reply.text.trim().slice(-200))}`)
  }
  throw new TransferFailed(
    `The device printed no checksum, so the copy is not verified: ${failures[0]}. To skip this check, set checksum to false`,
  )
}

/** Reads a file again, and resolves to whether it has grown but still begins with the copied bytes. */
export async function hasOnlyGrown(
  first: { remote: string; bytes: number; algorithm: string; sum: string },
  options: CopyOptions,
): Promise<boolean> {
  const hash = createHash(first.algorithm)
  let left = first.bytes
  const sink: Sink = async (pieces) => {
    for (const piece of pieces) {
      hash.update(piece.subarray(0, left))
      left = Math.max(0, left - piece.length)
    }
  }
  const { bytes } = await copy({ remote: first.remote, sink, report: () => {} }, options)
  return bytes > first.bytes && hash.digest('hex') === first.sum
}
