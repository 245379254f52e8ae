import { createHash } from 'node:crypto'
import type { Problem, ScanResult } from './files.ts'
import type { Result } from './pipeline.ts'

/** Escapes control characters in the file's name, which a terminal would interpret. */
export function formatProblem({ path, reason }: Problem): string {
  const name = String(path).replace(/[\p{Cc}\p{Cf}]/gu, encodeURIComponent)
  return `Cannot read ${name || '.'}: ${reason}`
}

/** Formats the totals. `digest` is the SHA-256 of the output of `sha256sum --zero` for the files, sorted by name. */
export function formatReport({ files, skipped }: ScanResult, results: Result[], seconds: number): string {
  const totals = { files: 0, bytes: 0, lines: 0 }
  const hash = createHash('sha256')
  for (const [index, path] of files.entries()) {
    const result = results[index]
    if (!result || 'reason' in result) continue
    hash.update(`${result.digest}  `).update(path).update('\0')
    totals.files++
    totals.bytes += result.bytes
    totals.lines += result.lines
  }

  const rows = { ...totals, digest: hash.digest('hex'), skipped, seconds: seconds.toFixed(3) }
  const shares = Object.entries(Object.groupBy(results, ({ worker }) => worker))
  return [...Object.entries(rows), ...shares.map(([worker, own]) => [`worker ${worker}`, own?.length])]
    .map(([name, value]) => `${String(name).padEnd(12)}${value}`)
    .join('\n')
}
