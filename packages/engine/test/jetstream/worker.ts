// A program that serves a queue until it is killed: worker.ts SERVER QUEUE [CONCURRENCY]

import { Engines } from '../../src/index.ts'
import { JetStreamQueue } from '../../src/jetstream.ts'

const [, , servers = '', name = '', concurrency = '1'] = process.argv
const engines = await Engines.start({ count: 1, concurrency: Number(concurrency) })
const queue = await JetStreamQueue.open({ servers, name, timeout: 60_000 })
await queue.serve(engines)
