// Reads a CSV file in parts, and generates a sample file.

import { createReadStream } from 'node:fs'
import { writeFile } from 'node:fs/promises'

/** The number of bytes read at a time. */
export const PART_BYTES = 4_000_000
const [QUOTE, NEWLINE] = [34, 10]

/** Yields the header, then parts that contain only whole rows. A quoted line break does not end a row. */
export async function* readParts(file: string): AsyncGenerator<Buffer, void> {
  let rest = Buffer.alloc(0)
  let hasHeader = false
  for await (const piece of createReadStream(file, { highWaterMark: PART_BYTES })) {
    rest = Buffer.concat([rest, piece as Buffer])
    if (!hasHeader) {
      const end = findFirstRowEnd(rest)
      if (end === 0) continue
      yield rest.subarray(0, end)
      rest = rest.subarray(end)
      hasHeader = true
    }
    const end = findLastRowEnd(rest)
    if (end > 0) yield rest.subarray(0, end)
    rest = rest.subarray(end)
  }
  if (rest.length > 0) yield rest
}

function findFirstRowEnd(data: Buffer): number {
  let end = data.indexOf(NEWLINE)
  while (end !== -1 && endsInsideQuotes(data.subarray(0, end))) end = data.indexOf(NEWLINE, end + 1)
  return end + 1
}

function findLastRowEnd(data: Buffer): number {
  let end = data.lastIndexOf(NEWLINE)
  while (end > 0 && endsInsideQuotes(data.subarray(0, end))) end = data.lastIndexOf(NEWLINE, end - 1)
  return end + 1
}

/** Returns whether the data ends inside a quoted field. */
function endsInsideQuotes(data: Buffer): boolean {
  let count = 0
  for (let at = data.indexOf(QUOTE); at !== -1; at = data.indexOf(QUOTE, at + 1)) count++
  return count % 2 === 1
}

/** Writes five million made-up sales records. */
export async function writeSample(file: string): Promise<void> {
  const cities = ['Oslo', 'Rome', 'Lisbon', 'Vienna', 'Riga', 'Porto']
  const row = (_: unknown, n: number) =>
    `2024-03-${10 + (n % 19)},${cities[(n * n + (n >> 3)) % 6]},${((n * 7919) % 9973) / 100}\n`
  const block = Array.from({ length: 100_000 }, row).join('')
  await writeFile(file, ['day,city,price\n', ...Array<string>(50).fill(block)])
}
