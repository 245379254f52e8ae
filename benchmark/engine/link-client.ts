// A worker or reader for links.ts, with the packages of the checkout in its argument. It reads one job from each
// line of stdin, and prints the job's duration in milliseconds.

import { deepEqual } from 'node:assert/strict'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { pathToFileURL } from 'node:url'

export type LinkJob = { servers: string; name: string } & (
  | { method: 'serve' }
  | { method: 'map' | 'results'; id: string; count: number; sizes: number[] }
)

const load = (file: string): Promise<unknown> =>
  import(pathToFileURL(join(process.argv[2] ?? '.', 'packages/engine/dist', file)).href)
const { Engines } = (await load('index.js')) as typeof import('@czmq/engine')
const { JetStreamQueue } = (await load('jetstream.js')) as typeof import('@czmq/engine/jetstream')

async function perform(job: LinkJob): Promise<number> {
  const queue = await JetStreamQueue.open({ servers: job.servers, name: job.name, timeout: 60_000 })
  if (job.method === 'serve') {
    void queue.serve(await Engines.start({ count: 1 }))
    return 0
  }
  const { id, count, sizes } = job
  const items = Array.from({ length: count }, (_, index) => sizes[index % sizes.length] ?? 0)
  const start = performance.now()
  const results =
    job.method === 'map'
      ? queue.map((size: number) => 'x'.repeat(size), items, { id })
      : queue.results<string>(id)
  const lengths = []
  for await (const { length } of results) lengths.push(length)
  const milliseconds = performance.now() - start
  deepEqual(lengths, items)
  await queue.close()
  return milliseconds
}

for await (const line of createInterface(process.stdin))
  console.log(String(await perform(JSON.parse(line) as LinkJob)))
process.exit()
