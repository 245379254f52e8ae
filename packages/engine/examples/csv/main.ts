/**
 * Sums a column of a large CSV file by group, with pandas on all cores. Without arguments, it generates a
 * file of five million rows.
 *
 * Usage: npm run example -- pandas [FILE GROUP VALUE]
 */
import { mkdtemp, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Engines, module, type Progress, type Table } from '@czmq/engine'
import { PART_BYTES, readParts, writeSample } from './file.ts'

interface Summary {
  summarise(rows: Buffer, header: Buffer, group: string, value: string): Table
  combine(parts: Table[], group: string): Table
}

const { summarise, combine } = module<Summary>(new URL('./summary.py', import.meta.url))
const [BAR_WIDTH, MAX_ROWS_SHOWN] = [32, 20]

/** Draws a progress bar, but only on a terminal, so that logs stay readable. */
function showProgress(share: number): void {
  const bar = '█'.repeat(Math.round(share * BAR_WIDTH)).padEnd(BAR_WIDTH, '░')
  if (process.stderr.isTTY)
    process.stderr.write(`\r${bar} ${Math.round(100 * share)}%${share === 1 ? '\n' : ''}`)
}

async function report(file: string, group: string, value: string): Promise<void> {
  const { size } = await stat(file)
  const parts = readParts(file)
  const { value: header } = await parts.next()
  if (header === undefined) throw new Error(`${file} is empty`)
  await using pythons = await Engines.start({ language: 'python' })
  const start = performance.now()
  const progress = ({ done }: Progress) => showProgress(Math.min(0.99, (done * PART_BYTES) / size))
  const tables = await pythons.map(summarise, parts, { args: [header, group, value], progress }).toArray()
  showProgress(1)
  if (tables.length === 0) throw new Error(`${file} has no rows`)
  const total = await pythons.run(combine, tables, group)
  console.table([...total].slice(0, MAX_ROWS_SHOWN))
  const seconds = ((performance.now() - start) / 1000).toFixed(1)
  console.log(
    `${total.length} groups in ${(size / 1e6).toFixed(1)} MB, by ${pythons.length} engines in ${seconds} s`,
  )
}

const [file, group = 'city', value = 'price'] = process.argv.slice(2)
const folder = await mkdtemp(join(tmpdir(), 'czmq-csv-'))
try {
  const sample = join(folder, 'sales.csv')
  if (file === undefined) await writeSample(sample)
  await report(file ?? sample, group, value)
} catch (error) {
  console.error(escapeControls((error as Error).message))
  process.exitCode = 1
} finally {
  await rm(folder, { recursive: true })
}

/** Escapes control characters, with which a file's name or content could move the terminal's cursor. */
function escapeControls(text: string): string {
  return text.replace(
    /[\p{Cc}\p{Bidi_Control}]/gu,
    (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}
