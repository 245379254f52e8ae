/**
 * Measures the overhead of `node:diagnostics_channel`: `channels.ts LIBRARY COUNT [CHANNEL…]`. Subscribes to
 * the channels, transfers 32-byte messages within one thread, and prints the nanoseconds per send and per
 * receive. The batches are short, so that few of them are interrupted.
 */
import { subscribe } from 'node:diagnostics_channel'

const [, , library = '', count = '', ...names] = process.argv
const { Pull, Push }: typeof import('czmq') = await import(library)
const BATCH = 500

let eventCount = 0
for (const name of names) subscribe(`czmq:socket:${name}`, () => void eventCount++)
const [pull, push] = [new Pull(), new Push()]
await pull.bind('inproc://channels')
push.connect('inproc://channels')
const data = Buffer.alloc(32)

/**
 * Returns the nanoseconds per send and per receive for each batch. Yields to the event loop between batches.
 */
async function measureBatches(count: number): Promise<[number[], number[]]> {
  const spent: [number[], number[]] = [[], []]
  for (let batch = 0; batch < count; batch++) {
    const start = performance.now()
    for (let sent = 0; sent < BATCH; sent++) await push.send(data)
    const middle = performance.now()
    for (let received = 0; received < BATCH; received++) await pull.receive()
    spent[0].push(((middle - start) / BATCH) * 1e6)
    spent[1].push(((performance.now() - middle) / BATCH) * 1e6)
    await new Promise((resolve) => setImmediate(resolve))
  }
  return spent
}

/** Returns the 10th percentile, because other load on the machine can only make a batch slower. */
function tenthPercentile(times: number[]): number {
  return times.sort((one, other) => one - other)[Math.floor(times.length / 10)] ?? Number.NaN
}

await measureBatches(Math.ceil(Number(count) / BATCH / 4))
console.log((await measureBatches(Math.ceil(Number(count) / BATCH))).map(tenthPercentile).join(' '))
push.close()
pull.close()
