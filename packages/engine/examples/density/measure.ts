// The task that the engines run for each file.

import { readFile } from 'node:fs/promises'
import { brotliCompressSync, constants } from 'node:zlib'

export interface Measurement {
  name: string
  bytes: number
  /** The compressed size in bytes. */
  information: number
}

/** Files above this size are compressed at a lower quality, so that no file takes minutes. */
const LARGE_FILE_BYTES = 1_000_000

export async function measure(name: string): Promise<Measurement> {
  const content = await readFile(name)
  const quality = content.length > LARGE_FILE_BYTES ? 5 : constants.BROTLI_MAX_QUALITY
  const packed = brotliCompressSync(content, { params: { [constants.BROTLI_PARAM_QUALITY]: quality } })
  return { name, bytes: content.length, information: Math.min(packed.length, content.length) }
}
