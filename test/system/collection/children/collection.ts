/**
 * The argument names a scenario. Prints one line of JSON with its result, and with the growth in handles,
 * descriptors, threads and bytes since the first round.
 */

import { C, liveHandles } from '../../../../src/index.ts'
import { descriptorCount, threadIds } from '../../../helpers/system.ts'
import { scenarios } from './collection-scenarios.ts'

/** The resources that the process holds. */
interface ResourceUsage {
  handles: number
  descriptors: number
  threads: number
  rss: number
}

const DEADLINE_MS = 30_000
const round = scenarios[process.argv[2] ?? '']
const rounds = Number(process.argv[3] ?? 1)
if (!round) throw new Error('no such scenario')

function measureResources(): ResourceUsage {
  return {
    handles: liveHandles(),
    descriptors: descriptorCount(),
    threads: threadIds().length,
    rss: process.memoryUsage.rss(),
  }
}

/** Collects garbage in each event loop iteration until all resources acquired since `before` are released. */
async function settle(before: ResourceUsage): Promise<ResourceUsage> {
  const deadline = performance.now() + DEADLINE_MS
  for (;;) {
    globalThis.gc?.()
    await new Promise(setImmediate)
    const now = measureResources()
    const isSettled =
      now.handles === 0 && now.descriptors <= before.descriptors && now.threads <= before.threads
    if (isSettled || performance.now() > deadline) return now
  }
}

/** The longest time for which the event loop was blocked, in milliseconds. */
let longestTurn = 0
let last = performance.now()
setInterval(() => {
  longestTurn = Math.max(longestTurn, performance.now() - last)
  last = performance.now()
}, 1).unref()

const unused = measureResources()
C.zsock_destroy([C.zsock_new(8)])
const results = [await round(0)]
const first = await settle({
  ...measureResources(),
  descriptors: Number.POSITIVE_INFINITY,
  threads: Number.POSITIVE_INFINITY,
})
const start = await settle({ ...first, descriptors: unused.descriptors + 10, threads: unused.threads + 2 })
/** The {@link longestTurn} of the best round, because other processes delay some rounds. */
let calmest = Number.POSITIVE_INFINITY
for (let index = 1; index < rounds; index++) {
  longestTurn = 0
  results.push(await round(index))
  await settle(start)
  calmest = Math.min(calmest, longestTurn)
}
const end = await settle(start)
const more = Object.fromEntries(
  Object.entries(end).map(([key, value]) => [key, value - start[key as keyof ResourceUsage]]),
)
process.stdout.write(
  `${JSON.stringify({ result: results.at(-1) ?? null, ...more, live: end.handles, longestTurn: calmest })}\n`,
)
