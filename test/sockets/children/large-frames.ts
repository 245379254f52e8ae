// Receives 1 GiB in frames of the given size, and prints how often V8 has marked its whole heap meanwhile.

import { GCProfiler } from 'node:v8'
import { Pull, Push } from '../../../src/index.ts'

const frame = Buffer.alloc(Number(process.argv[2]))
using pull = new Pull()
using push = new Push()
push.connect(await pull.bind('tcp://127.0.0.1:*'))

const profiler = new GCProfiler()
profiler.start()
for (let bytes = 0; bytes < 2 ** 30; bytes += frame.length) {
  await push.send(frame)
  await pull.receive()
}
console.log(profiler.stop().statistics.filter(({ gcType }) => gcType === 'MarkSweepCompact').length)
