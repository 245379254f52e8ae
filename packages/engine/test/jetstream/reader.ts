// A program that reads the results of a batch until it is killed: reader.ts SERVER QUEUE ID FILE COUNT

import { module } from '../../src/index.ts'
import { JetStreamQueue } from '../../src/jetstream.ts'
import type * as Tasks from './tasks.ts'

const [, , servers = '', name = '', id = '', file = '', count = ''] = process.argv
const { note } = module<typeof Tasks>(new URL('./tasks.ts', import.meta.url))
const queue = await JetStreamQueue.open({ servers, name, timeout: 60_000 })
const items = Array.from({ length: Number(count) }, (_, value) => ({ file, value, time: 5 }))
for await (const result of queue.map(note, items, { id, window: 20 })) console.log(result)
