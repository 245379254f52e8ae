// Benchmarks @czmq/engine: `npm run benchmark:engine -- [--runs N] [--only NAME,…] [--base CHECKOUT]`.

import { existsSync } from 'node:fs'
import { availableParallelism, loadavg } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { formatInteger, formatTable, installPeers, median } from '../measure.ts'
import { type Contestants, engineContestants, type Measurement, otherContestants } from './contestants.ts'
import { bullMqContestants, queueContestants } from './queues.ts'
import { ROWS, type Row } from './rows.ts'

const HEAD = ['measurement', 'engines', 'other', 'times as fast']
const BASE_HEAD = ['measurement', 'engines', 'base', 'times as fast']

function formatRow({ title, unit, ours, other }: Row, samples: ReadonlyMap<string, number[]>): string[] {
  const [own, others] = [ours, other].map((name) => samples.get(name) ?? [])
  const format = (value: number) => `${value < 10 ? value.toFixed(1) : formatInteger(value)} ${unit}`
  if (!own?.length) return [title, '—', '—', '—']
  if (!others?.length) return [title, format(median(own)), '—', '—']
  const [mine, theirs] = [median(own), median(others)]
  const ratio = unit === 'ms' ? theirs / mine : mine / theirs
  return [
    title,
    format(mine),
    format(theirs),
    ratio.toFixed(other.startsWith('base ') || other === 'bullmq' ? 2 : 1),
  ]
}

/** Orders the measurements so that each is followed by its counterpart in the base checkout. */
function interleaveWithBase(
  own: ReadonlyMap<string, Measurement>,
  base: ReadonlyMap<string, Measurement>,
): [string, Measurement][] {
  return ROWS.flatMap(({ ours }) => [
    [ours, own.get(ours)],
    [`base ${ours}`, base.get(ours)],
  ]).filter((entry): entry is [string, Measurement] => entry[1] !== undefined)
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: { runs: { type: 'string', default: '7' }, only: { type: 'string' }, base: { type: 'string' } },
  })
  const { base } = values
  if (base !== undefined && !existsSync(join(base, 'packages/engine/dist/index.js')))
    throw new Error(`--base needs a checkout that is built, but ${base} has no packages/engine/dist`)
  if (base === undefined) installPeers(import.meta.dirname)
  const only = values.only?.split(',')
  const isQueue = (name: string) => name === 'queue' || name === 'bullmq'
  const [own, other]: [Contestants[], Contestants[]] = [[], []]
  if (!only?.every(isQueue)) {
    own.push(await engineContestants())
    other.push(await (base ? engineContestants(base) : otherContestants()))
  }
  if (only?.some(isQueue) ?? true) {
    own.push(await queueContestants())
    other.push(await (base ? queueContestants(base) : bullMqContestants()))
  }
  const merge = (list: Contestants[]) => new Map(list.flatMap(({ measurements }) => [...measurements]))
  const all = base ? interleaveWithBase(merge(own), merge(other)) : [...merge([...own, ...other])]
  const chosen = all.filter(([name]) => only?.includes(name.replace(/^base /, '')) ?? true)
  const samples = new Map<string, number[]>(chosen.map(([name]) => [name, []]))
  for (const [, measure] of chosen) await measure()
  for (let run = 0; run < Number(values.runs); run++)
    // Alternate the order, because each measurement pays for the previous one's garbage
    for (const [name, measure] of run % 2 === 0 ? chosen : chosen.toReversed())
      samples.get(name)?.push(await measure())
  await Promise.all([...own, ...other].map((each) => each.end()))
  console.log(
    `${availableParallelism()} cores, load ${loadavg()[0]?.toFixed(1)}, medians of ${values.runs} runs`,
  )
  const rows = base ? ROWS.map((row) => ({ ...row, title: row.ours, other: `base ${row.ours}` })) : ROWS
  console.log(
    formatTable(
      base ? BASE_HEAD : HEAD,
      rows.map((row) => formatRow(row, samples)),
    ),
  )
}

await main()
