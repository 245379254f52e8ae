/**
 * Runs many log sources in one process, each with its own socket. A source numbers its lines, and waits while
 * the logger is behind.
 *
 *     node examples/logger/source.ts [NAME [SOURCES [LINES [ADDRESS [MILLISECONDS-BETWEEN-LINES]]]]]
 */
import { setTimeout } from 'node:timers/promises'
import { Context, Push } from 'czmq'

const [
  name = `source-${process.pid}`,
  count = '100',
  lines = '100',
  address = 'tcp://127.0.0.1:5555',
  pause = '0',
] = process.argv.slice(2)
// By default, a context allows only 1023 sockets
const context = new Context({ maxSockets: Number(count) + 10 })
const shutdown = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => shutdown.abort())
const sources = Array.from({ length: Number(count) }, async (_, index) => run(`${name}.${index + 1}`))
await Promise.all(sources)
console.log(`${name}: ${shutdown.signal.aborted ? 'ended early' : 'all lines are sent'}`)

async function run(source: string): Promise<void> {
  // Queued lines are still sent after the socket is closed
  using socket = new Push({ context, sendHighWaterMark: 100 })
  socket.connect(address)
  for (let number = 1; number <= Number(lines) && !shutdown.signal.aborted; number++) {
    await socket.send([source, number, `something has happened at ${new Date().toISOString()}`])
    if (pause !== '0') await setTimeout(Number(pause))
  }
}
