/**
 * The sink: writes each result to the file `results` once, and then acknowledges its task to the ventilator.
 *
 *     node examples/pipeline-credit/sink.ts FOLDER [ADDRESS VENTILATOR]
 */
import { join } from 'node:path'
import { Dealer, Pull } from 'czmq'
import {
  Journal,
  LINK_OPTIONS,
  SINK_ADDRESS,
  secureClient,
  secureServer,
  VENTILATOR_ADDRESS,
} from './common.ts'

const [folder = 'job', address = SINK_ADDRESS, ventilatorAt = VENTILATOR_ADDRESS] = process.argv.slice(2)
const journal = new Journal(join(folder, 'results'))
// Credit limits the queues, so no high-water mark is needed
const results = new Pull({ ...LINK_OPTIONS, receiveHighWaterMark: 0 })
const ventilator = new Dealer({ ...LINK_OPTIONS, linger: 0, receiveHighWaterMark: 0 })
secureServer(results, folder, 'sink')
secureClient(ventilator, folder, { client: 'sink', server: 'ventilator' })
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => results.close())
ventilator.connect(ventilatorAt)
console.log(`sink: results at ${await results.bind(address)}`)

for await (const frames of results) {
  const [task = '', result = '', worker = ''] = frames.map(String)
  if (!journal.has(Number(task))) console.log(`sink: ${task} squared is ${result}, by ${worker}`)
  journal.add(Number(task), result)
  // Acknowledge duplicates too, because the first acknowledgement may have been lost
  ventilator.trySend(['done', task])
}
ventilator.close()
