/**
 * A worker of the broker. Handles one request at a time. On SIGINT or SIGTERM, it finishes the current
 * request and exits.
 *
 *     node examples/broker/worker.ts [ADDRESS [NAME [MILLISECONDS-OF-WORK]]]
 */
import { setTimeout } from 'node:timers/promises'
import { Reply } from 'czmq'

const [address = 'tcp://127.0.0.1:5560', name = `worker ${process.pid}`, workMs = '100'] =
  process.argv.slice(2)
const shutdown = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => shutdown.abort())
const socket = new Reply()
socket.connect(address)

try {
  for (;;) {
    // The signal cancels only the wait for a request, never the work on one
    const [request] = await socket.receive({ signal: shutdown.signal })
    console.log(`${name}: working on ${request}`)
    await setTimeout(Number(workMs))
    await socket.send(`answered by ${name}`)
  }
} catch (error) {
  if (!shutdown.signal.aborted) throw error
}
