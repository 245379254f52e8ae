// Compares the CPU time of maps with `args` between this checkout and another built one:
//
//   node benchmark/engine/args.ts ../other

import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Engine } from '@czmq/engine'

type Language = 'node' | 'python'

const RUNS = 8
const ITEMS = Array.from({ length: 200_000 }, (_, index) => index)
const ARGS = {
  'no args': [],
  'a small object': [{ factor: 2, unit: 'kg', limits: [1, 10] }],
  'a Float64Array of 10 MB': [new Float64Array(1_250_000)],
  'rows of 10 MB': [ITEMS.map((id) => ({ id, name: `article ${id}`, price: id / 4 }))],
}
const CPU_MS = {
  node: 'Object.values(process.cpuUsage()).reduce((a, b) => a + b) / 1000',
  python: '__import__("time").process_time() * 1000',
}

/** Returns the CPU time of the program and its engine, in milliseconds. */
async function readCpuTime(engine: Engine): Promise<number> {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000 + (await engine.evaluate<number>(CPU_MS[engine.info.language as Language]))
}

async function startContestant(root: string, language: Language) {
  const entry = pathToFileURL(resolve(root, 'packages/engine/dist/index.js')).href
  const { Engines, python }: typeof import('@czmq/engine') = await import(entry)
  const engines = await Engines.start({ language, count: 1 })
  const double =
    language === 'node'
      ? (value: number) => value * 2
      : python<(value: number) => number>('lambda value, *_: value * 2')
  const engine = engines.at(0) as Engine
  async function measure(args: unknown[]): Promise<number> {
    const start = await readCpuTime(engine)
    await engines.map(double, ITEMS, { args }).toArray()
    return (await readCpuTime(engine)) - start
  }
  return { engines, measure }
}

const median = (values: number[]) => Math.round(values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0)

const roots = [resolve(import.meta.dirname, '../..'), process.argv[2] ?? '.']
const rows: Record<string, object> = {}
for (const language of ['node', 'python'] as const) {
  const contestants = await Promise.all(roots.map((root) => startContestant(root, language)))
  for (const [title, args] of Object.entries(ARGS)) {
    const times = contestants.map((): number[] => [])
    // A run pays for some of its predecessor's garbage, so the order alternates
    const order = [...contestants.entries()]
    for (let run = 0; run < RUNS; run++)
      for (const [index, { measure }] of order.reverse()) times[index]?.push(await measure(args))
    const [here = 0, other = 0] = times.map(median)
    rows[`${language}, ${title}`] = { 'CPU ms here': here, other, ratio: Number((here / other).toFixed(2)) }
  }
  for (const { engines } of contestants) await engines.close()
}
console.table(rows)
