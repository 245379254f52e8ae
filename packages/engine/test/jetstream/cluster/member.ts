// A worker or producer of the cluster test, which runs until SIGTERM: member.ts ROLE SERVERS [COUNT]
//
// The producer maps COUNT items, or an endless sequence if COUNT is omitted. The reader reads the stored
// results. Both print a line for each item: its index, and its result as JSON or its error.

import { setTimeout as delay } from 'node:timers/promises'
import { Engines } from '../../../src/index.ts'
import { JetStreamQueue } from '../../../src/jetstream.ts'

const [, , role = '', servers = '', count = 'Infinity'] = process.argv

/** Returns the item with a random token, which distinguishes repeated runs of the same task. */
async function work(item: number): Promise<{ item: number; token: number }> {
  await new Promise((resolve) => setTimeout(resolve, 10))
  if (item % 50 === 7) throw new RangeError(`item ${item}`)
  return { item, token: Math.random() }
}

function* items(): Generator<number> {
  for (let item = 0; item < Number(count); item++) yield item
}

/** Retries opening the queue, as a supervisor would, because it fails while the cluster elects a leader. */
async function open(): Promise<JetStreamQueue> {
  for (;;) {
    try {
      return await JetStreamQueue.open({
        servers: servers.split(','),
        name: 'chaos',
        replicas: 3,
        ackWait: 2000,
      })
    } catch (error) {
      console.error(String(error))
      await delay(200)
    }
  }
}

await using queue = await open()
const stop = new AbortController()
const { signal } = stop
process.once('SIGTERM', () => stop.abort())

if (role === 'worker') {
  await using engines = await Engines.start({ count: 1 })
  console.log('serving')
  await queue.serve(engines, { signal, grace: 500 })
} else {
  const options = { id: 'night', retries: 1000, window: 40, signal }
  const results = role === 'reader' ? queue.results('night') : queue.map(work, items(), options)
  try {
    for await (const each of results.settled())
      console.log(each.index, each.status === 'fulfilled' ? JSON.stringify(each.value) : String(each.reason))
  } catch (error) {
    if (!signal.aborted) throw error
  }
}
