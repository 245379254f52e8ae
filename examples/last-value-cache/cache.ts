/**
 * Forwards published messages, and keeps the last value of each topic. A new subscriber receives the cached
 * values immediately, instead of waiting for the next change.
 *
 *     node examples/last-value-cache/cache.ts [ADDRESS-FOR-PUBLISHERS [ADDRESS-FOR-SUBSCRIBERS]]
 */
import { Subscriber, XPublisher } from 'czmq'

/** A new subscriber gets all its values at once, and the socket drops the values beyond this limit. */
const MAX_QUEUED_VALUES = 100_000

const [input = 'tcp://127.0.0.1:5557', output = 'tcp://127.0.0.1:5558'] = process.argv.slice(2)
/** The last value of each topic. */
const values = new Map<string, Buffer>()
const publishers = new Subscriber()
publishers.subscribe()
// `allSubs` reports every subscription, not only the first for each topic
const subscribers = new XPublisher({ verbosity: 'allSubs', sendHighWaterMark: MAX_QUEUED_VALUES })
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, close)
console.log(`cache: publishers at ${await publishers.bind(input)}`)
console.log(`cache: subscribers at ${await subscribers.bind(output)}`)
await Promise.all([forwardUpdates(), replayForSubscribers()])

async function forwardUpdates(): Promise<void> {
  for await (const [topic, value] of publishers) {
    if (topic === undefined || value === undefined) continue
    // Copy the value, because it is kept for a long time and small frames share memory
    values.set(String(topic), Buffer.from(value))
    subscribers.trySend([topic, value])
    console.log(`cache: ${topic} is ${value}`)
  }
}

/**
 * Republishes the cached values for each new subscription. Existing subscribers receive harmless duplicates.
 */
async function replayForSubscribers(): Promise<void> {
  for await (const [request] of subscribers) {
    if (request?.[0] !== 1) continue
    const prefix = request.toString('utf8', 1)
    for (const [topic, value] of values) if (topic.startsWith(prefix)) subscribers.trySend([topic, value])
  }
}

function close(): void {
  publishers.close()
  subscribers.close()
}
