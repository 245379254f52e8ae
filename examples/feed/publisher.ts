/**
 * Publishes each line `TOPIC KEY [VALUE]` of stdin. Without a value, it deletes the key.
 *
 *     node examples/feed/publisher.ts [CHANGES SNAPSHOTS]
 */
import { createInterface } from 'node:readline'
import { Feed } from './feed.ts'

const [changes = 'tcp://127.0.0.1:5556', snapshots = 'tcp://127.0.0.1:5557'] = process.argv.slice(2)
const feed = new Feed()
console.log('publisher: at', ...(await feed.bind(changes, snapshots)))
createInterface({ input: process.stdin, crlfDelay: Infinity }).on('line', (line) => {
  const [topic = '', key = '', ...words] = line.split(' ')
  feed.set(topic, key, words.length > 0 ? words.join(' ') : undefined)
})
await feed.run()
