// The example's output: a progress bar, and two rankings at the end.

import type { Progress } from '@czmq/engine'
import type { Measurement } from './measure.ts'

const BAR_WIDTH = 32
const MAX_FILES_SHOWN = 8
/** Files below this size are too small to compress well, so they are not ranked. */
const MIN_RANKED_BYTES = 2000

/** Draws a progress bar, but only on a terminal, so that logs stay readable. */
export function showProgress({ done, failed, total = 0, perSecond }: Progress): void {
  if (!process.stderr.isTTY) return
  const share = (done + failed) / Math.max(1, total)
  const bar = '█'.repeat(Math.round(share * BAR_WIDTH)).padEnd(BAR_WIDTH, '░')
  const end = share === 1 ? '\n' : ''
  process.stderr.write(`\r${bar} ${done} of ${total} files, ${Math.round(perSecond)} a second \u001b[K${end}`)
}

export function formatReport(files: readonly Measurement[]): string {
  const sum = (value: (file: Measurement) => number) => files.reduce((all, file) => all + value(file), 0)
  const [bytes, information] = [sum((file) => file.bytes), sum((file) => file.information)]
  const ranked = files
    .filter((file) => file.bytes >= MIN_RANKED_BYTES)
    .sort((one, other) => computeDensity(one) - computeDensity(other))
  return [
    `${files.length} files with ${formatMegabytes(bytes)}, of which ${formatMegabytes(information)} are information: ${formatPercent(information / Math.max(1, bytes))}`,
    ...formatRanking('Most repetitive:', ranked.slice(0, MAX_FILES_SHOWN)),
    ...formatRanking('Least repetitive:', ranked.slice(-MAX_FILES_SHOWN).reverse()),
  ].join('\n')
}

function computeDensity({ information, bytes }: Measurement): number {
  return information / bytes
}

function formatRanking(title: string, files: readonly Measurement[]): string[] {
  return [
    '',
    title,
    ...files.map((file) => `  ${formatPercent(computeDensity(file))}  ${escapeControls(file.name)}`),
  ]
}

function formatPercent(share: number): string {
  return `${(share * 100).toFixed(1)} %`.padStart(7)
}

function formatMegabytes(bytes: number): string {
  return `${(bytes / 1_000_000).toFixed(1)} MB`
}

/** Escapes control characters, with which a file's name or content could move the terminal's cursor. */
export function escapeControls(text: string): string {
  return text.replace(
    /[\p{Cc}\p{Bidi_Control}]/gu,
    (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}
