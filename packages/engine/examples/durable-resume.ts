import { Engines } from '@czmq/engine'
import { JetStreamQueue } from '@czmq/engine/jetstream'

const [, , servers = '127.0.0.1:4222'] = process.argv
await using engines = await Engines.start({ count: 1 })
await using queue = await JetStreamQueue.open({ servers, name: 'roots' })
void queue.serve(engines) // Serves until the queue is closed

function root(value: number): string {
  if (value < 0) throw new RangeError(`${value} is negative`)
  return `${Math.sqrt(value)} from the first run`
}
for await (const outcome of queue.map(root, [4, -1, 9], { id: 'monday' }).settled())
  console.log(outcome.status === 'fulfilled' ? outcome.value : `item ${outcome.index} failed`)

// The same id and items, with a corrected function
const corrected = (value: number) => `${Math.sqrt(Math.abs(value))} from the second run`
for await (const result of queue.map(corrected, [4, -1, 9], { id: 'monday' })) console.log(result)
