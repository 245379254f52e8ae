// Measures the delay of messages whose sender computes after `send`: `delay.ts COUNT [ENDPOINT]`. With an
// endpoint, it is the sender. The receiver prints its endpoint, then the delays in microseconds as JSON.

import { setTimeout as sleep } from 'node:timers/promises'
import { context, Pull, Push } from 'czmq'

const WARM_UP_MESSAGES = 10_000
/** The first messages after the warm-up are not measured, because they queue behind its backlog. */
const DISCARDED_MESSAGES = 20
const COMPUTE_MS = 5

const [count, endpoint] = [Number(process.argv[2]), process.argv[3]]
if (process.env.SCHEDULING_POLICY) context.threadSchedulingPolicy = Number(process.env.SCHEDULING_POLICY)

/** All processes share this clock. */
const readMicroseconds = (): number => Number(process.hrtime.bigint() / 1000n)

async function send(endpoint: string): Promise<never> {
  const socket = new Push()
  socket.connect(endpoint)
  for (let sent = 0; ; sent++) {
    await socket.send(String(readMicroseconds()))
    if (sent < WARM_UP_MESSAGES) continue
    const end = performance.now() + COMPUTE_MS
    while (performance.now() < end);
    await sleep(2)
  }
}

async function receive(): Promise<void> {
  const socket = new Pull()
  console.log(await socket.bind('tcp://127.0.0.1:*'))
  const delays: number[] = []
  for await (const [sentAt] of socket) {
    delays.push(readMicroseconds() - Number(String(sentAt)))
    if (delays.length === WARM_UP_MESSAGES + DISCARDED_MESSAGES + count) break
  }
  const sorted = delays.slice(-count).sort((a, b) => a - b)
  const percentile = (share: number) => sorted[Math.ceil(share * count) - 1]
  console.log(JSON.stringify({ median: percentile(0.5), p99: percentile(0.99) }))
}

await (endpoint ? send(endpoint) : receive())
