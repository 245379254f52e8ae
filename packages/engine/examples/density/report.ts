// The example's output: a progress bar, and two rankings at the end.

import type { Progress } from '@czmq/engine'
import { escapeControls } from 'czmq/text'
import type { Measured } from './measure.ts'

const WIDTH = 32
const SHOWN = 8
/** Files below this size are too small to compress well, so they are not ranked. */
const SMALL = 2000

/** Draws a progress bar, but only on a terminal, so that logs stay readable. */
export function showProgress({ done, failed, total = 0, perSecond }: Progress): void {
  if (!process.stderr.isTTY) return
  const share = (done + failed) / Math.max(1, total)
  const bar = '█'.repeat(Math.round(share * WIDTH)).padEnd(WIDTH, '░')
  const end = share === 1 ? '\n' : ''
  process.stderr.write(`\r${bar} ${done} of ${total} files, ${Math.round(perSecond)} a second \u001b[K${end}`)
}

export function reportOf(files: readonly Measured[]): string {
  const sum = (value: (file: Measured) => number) => files.reduce((all, file) => all + value(file), 0)
  const [bytes, information] = [sum((file) => file.bytes), sum((file) => file.information)]
  const ranked = files
    .filter((file) => file.bytes >= SMALL)
    .sort((one, other) => density(one) - density(other))
  return [
    `${files.length} files with ${megabytes(bytes)}, of which ${megabytes(information)} are information: ${percent(information / Math.max(1, bytes))}`,
    ...listOf('They repeat themselves:', ranked.slice(0, SHOWN)),
    ...listOf('They say something new in every line:', ranked.slice(-SHOWN).reverse()),
  ].join('\n')
}

function density({ information, bytes }: Measured): number {
  return information / bytes
}

function listOf(title: string, files: readonly Measured[]): string[] {
  return ['', title, ...files.map((file) => `  ${percent(density(file))}  ${escapeControls(file.name)}`)]
}

function percent(share: number): string {
  return `${(share * 100).toFixed(1)} %`.padStart(7)
}

function megabytes(bytes: number): string {
  return `${(bytes / 1_000_000).toFixed(1)} MB`
}
