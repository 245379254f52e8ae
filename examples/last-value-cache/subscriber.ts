/**
 * Subscribes to the cache, and prints the current values and later changes of all topics with a prefix.
 *
 *     node examples/last-value-cache/subscriber.ts [ADDRESS [PREFIX]]
 */
import { Subscriber } from 'czmq'

const [address = 'tcp://127.0.0.1:5558', prefix = ''] = process.argv.slice(2)
const known = new Map<string, string>()
const socket = new Subscriber()
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => socket.close())
socket.subscribe(prefix)
socket.connect(address)

for await (const message of socket) {
  const [topic = '', value = ''] = message.map(String)
  // Skip the duplicates that the cache sends when another subscriber joins
  if (known.get(topic) === value) continue
  known.set(topic, value)
  console.log(`${topic}: ${value}`)
}
