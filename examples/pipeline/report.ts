import { createHash } from 'node:crypto'
import type { Worker } from './crew.ts'
import type { ScanResult } from './files.ts'
import type { Result } from './messages.ts'
import type { Outcome } from './pipeline.ts'

/** Returns one line for each unreadable file and each lost worker. */
export function listProblems(found: ScanResult, outcome: Outcome): string[] {
  const unreadable = [...found.problems, ...outcome.problems].sort((a, b) => Buffer.compare(a.path, b.path))
  const lost = outcome.workers.filter((worker) => worker.lossReason !== null)
  return [
    ...unreadable.map(({ path, reason }) => `Cannot read ${escapeName(path.toString() || '.')}: ${reason}`),
    ...lost.map((worker) => `Worker ${worker.number} (process ${worker.process.pid}) ${worker.lossReason}`),
    ...(lost.length > 0 ? [describeLosses(found.files.length, outcome.unfinished)] : []),
  ]
}

function describeLosses(files: number, unfinished: number): string {
  if (unfinished === 0) return 'The other workers have finished their files'
  return `All workers were lost: ${unfinished} of ${files} files were not hashed`
}

/** Formats the totals and each worker's share as a table. */
export function formatReport(found: ScanResult, outcome: Outcome): string {
  const shares = outcome.workers.length === 0 ? [] : ['', ...formatShares(outcome.workers)]
  return [...formatTotals(found, outcome), ...shares].join('\n')
}

function formatTotals(found: ScanResult, { results, unfinished, seconds }: Outcome): string[] {
  const finished = results.filter((each) => each !== undefined)
  const bytes = sum(finished.map((each) => each.bytes))
  const rows: [string, string | number][] = [
    ['files', finished.length],
    ['bytes', bytes],
    ['lines', sum(finished.map(({ lines }) => lines))],
    ['digest', unfinished > 0 ? 'incomplete' : combineDigests(found.files, results)],
    ['seconds', seconds.toFixed(3)],
    ['bytes/s', Math.round(bytes / seconds) || 0],
  ]
  if (found.skipped.size > 0) rows.push(['skipped', formatSkipped(found)])
  return rows.map(([name, value]) => `${name.padEnd(12)}${value}`)
}

function formatSkipped({ skipped }: ScanResult): string {
  return [...skipped].map(([kind, number]) => `${kind}: ${number}`).join(', ')
}

/**
 * Returns one digest for all files, regardless of which worker hashed them or in what order. It is the
 * SHA-256 of the output of `sha256sum --zero` for the files sorted by name.
 */
export function combineDigests(files: Buffer[], results: Result[]): string {
  const hash = createHash('sha256')
  for (const [file, path] of files.entries()) {
    const digest = results[file]?.digest
    if (digest !== undefined) hash.update(`${digest}  `).update(path).update('\0')
  }
  return hash.digest('hex')
}

function formatShares(workers: Worker[]): string[] {
  const all = sum(workers.map(({ done }) => done.files))
  const rows = workers.map(({ number, process, done, lossReason }) => [
    number,
    process.pid ?? '-',
    done.files,
    done.bytes,
    all === 0 ? '-' : `${((100 * done.files) / all).toFixed(1)} %`,
    lossReason === null ? '' : '  lost',
  ])
  return [['worker', 'process', 'files', 'bytes', 'share', ''], ...rows].map(formatRow)
}

/** The column widths of the workers' table, in characters. */
const COLUMN_WIDTHS = [6, 10, 9, 15, 9, 0]

function formatRow(cells: (string | number)[]): string {
  return cells.map((cell, column) => String(cell).padStart(COLUMN_WIDTHS[column] ?? 0)).join('')
}

function sum(numbers: number[]): number {
  return numbers.reduce((total, each) => total + each, 0)
}

/** Escapes control characters in a file name, which a terminal would interpret. */
function escapeName(name: string): string {
  return /[\p{Cc}\p{Cf}]/u.test(name)
    ? JSON.stringify(name).replace(/[\p{Cc}\p{Cf}]/gu, escapeCharacter)
    : name
}

function escapeCharacter(character: string): string {
  return `\\u{${character.codePointAt(0)?.toString(16)}}`
}
