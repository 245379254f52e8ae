/**
 * Prints the state of a topic, and its changes.
 *
 *     node examples/feed/subscriber.ts TOPIC [CHANGES SNAPSHOTS]
 */
import { follow } from './follow.ts'

const [topic = '', changes = 'tcp://127.0.0.1:5556', snapshots = 'tcp://127.0.0.1:5557'] =
  process.argv.slice(2)
for await (const update of follow(topic, { addresses: [changes, snapshots] })) {
  if (update.type === 'snapshot') console.log('state', JSON.stringify([...update.values]))
  if (update.type === 'change')
    for (const key of update.keys) console.log('change', key, update.values.get(key))
  if (update.type === 'silence') console.log('the publisher is silent')
}
