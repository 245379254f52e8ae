// The table of @czmq/engine: `npm run benchmark:engine -- [--runs N] [--only NAME,…]`.

import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { availableParallelism, loadavg } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { median, table, whole } from '../measure.ts'
import { ROWS, type Row } from './rows.ts'

const HEAD = ['what, beside whom', 'engines', 'other', 'times as fast']

/** Other packages are for this alone, so they are installed here. */
function install(): void {
  if (existsSync(join(import.meta.dirname, 'node_modules/piscina'))) return
  const args = ['ci', '--no-audit', '--no-fund', '--ignore-scripts']
  execFileSync('npm', args, { cwd: import.meta.dirname, stdio: 'inherit' })
}

function lineOf({ title, unit, ours, other }: Row, samples: ReadonlyMap<string, number[]>): string[] {
  const [own, others] = [ours, other].map((name) => samples.get(name) ?? [])
  if (!own?.length) return [title, '—', '—', '—']
  if (!others?.length) return [title, `${whole(median(own))} ${unit}`, '—', '—']
  const [mine, theirs] = [median(own), median(others)]
  const ratio = unit === 'ms' ? theirs / mine : mine / theirs
  return [title, `${whole(mine)} ${unit}`, `${whole(theirs)} ${unit}`, ratio.toFixed(1)]
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: { runs: { type: 'string', default: '7' }, only: { type: 'string' } },
  })
  install()
  const { contestants } = await import('./contestants.ts')
  const { measurements, end } = await contestants()
  const only = values.only?.split(',')
  const chosen = [...measurements].filter(([name]) => only?.includes(name) ?? true)
  const samples = new Map<string, number[]>(chosen.map(([name]) => [name, []]))
  for (const [, measure] of chosen) await measure()
  for (let run = 0; run < Number(values.runs); run++)
    for (const [name, measure] of chosen) samples.get(name)?.push(await measure())
  await end()
  console.log(
    `${availableParallelism()} processors, load ${loadavg()[0]?.toFixed(1)}, medians of ${values.runs} runs`,
  )
  console.log(
    table(
      HEAD,
      ROWS.map((row) => lineOf(row, samples)),
    ),
  )
}

await main()
