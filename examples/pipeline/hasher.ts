import { createHash, type Hash } from 'node:crypto'
import type { Part, Result } from './messages.ts'

const NEWLINE = 0x0a

/** The running totals of a partly received file. */
interface PartialFile {
  file: number
  hash: Hash
  lines: number
  bytes: number
}

/** Hashes files from their parts, one file at a time. */
export class Hasher {
  #current: PartialFile | null = null

  /**
   * Adds a part, and returns the result if it was the last. A part of another file discards the unfinished
   * one.
   */
  add({ file, last, content }: Part): Result | null {
    if (this.#current?.file !== file) this.#current = { file, hash: createHash('sha256'), lines: 0, bytes: 0 }
    const current = this.#current
    current.hash.update(content)
    current.lines += countLines(content)
    current.bytes += content.length
    if (!last) return null
    this.#current = null
    const { hash, lines, bytes } = current
    return { file, digest: hash.digest('hex'), lines, bytes }
  }
}

function countLines(content: Uint8Array): number {
  let lines = 0
  for (let at = content.indexOf(NEWLINE); at !== -1; at = content.indexOf(NEWLINE, at + 1)) lines++
  return lines
}
