// Measures the row that the argument names, and prints the result as JSON. Without an argument, prints the titles.

import { median } from '../method/compare.ts'
import { MESSAGES } from './messages.ts'
import { OPTIONS } from './options.ts'
import { POLLING } from './polling.ts'
import type { Twins } from './scene.ts'
import { TRANSFER } from './transfer.ts'
import { VALUES } from './values.ts'

const ROWS = { ...TRANSFER, ...POLLING, ...OPTIONS, ...MESSAGES, ...VALUES }
const CALLS_PER_CLOCK_READ = 200
const TURNS = 5
/** The first turns of the namespace warm it up, and show how much the process grows. */
const MEMORY_TURNS = 20

const [title, turnMs] = process.argv.slice(2)

function readCpuMicroseconds(): number {
  const { user, system } = process.threadCpuUsage()
  return user + system
}

/** Calls a function for one turn, and returns this thread's CPU time for each call, in µs. */
function runTurn(call: () => unknown): number {
  const start = readCpuMicroseconds()
  let count = 0
  do {
    for (let made = 0; made < CALLS_PER_CLOCK_READ; made++) call()
    count += CALLS_PER_CLOCK_READ
  } while (readCpuMicroseconds() - start < 1000 * Number(turnMs))
  return (readCpuMicroseconds() - start) / count
}

function measure({ namespace, c }: Twins): Record<string, number> {
  namespace()
  const before = process.memoryUsage.rss()
  for (let turn = 0; turn < MEMORY_TURNS; turn++) runTurn(namespace)
  const megabytes = (process.memoryUsage.rss() - before) / 1e6

  runTurn(c)
  const turns = Array.from({ length: TURNS }, () => ({ namespace: runTurn(namespace), c: runTurn(c) }))
  return {
    namespace: median(turns.map((each) => each.namespace)),
    c: median(turns.map((each) => each.c)),
    megabytes,
  }
}

const prepare = title === undefined ? undefined : ROWS[title]
console.log(JSON.stringify(prepare ? measure(prepare()) : Object.keys(ROWS)))
