/**
 * Publishes each line `TOPIC VALUE` of stdin to the cache.
 *
 *     echo 'weather.berlin sunny' | node examples/last-value-cache/publisher.ts [ADDRESS]
 */
import { createInterface } from 'node:readline'
import { XPublisher } from 'czmq'

const [address = 'tcp://127.0.0.1:5557'] = process.argv.slice(2)
const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]()
const socket = new XPublisher()
socket.connect(address)
// Wait for the cache's subscription, because anything published earlier would be lost
await socket.receive()

for await (const line of lines) {
  const [topic = '', ...value] = line.split(' ')
  await socket.send([topic, value.join(' ')])
}
