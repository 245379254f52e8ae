/**
 * A worker of the broker. Handles one request at a time. On SIGINT or SIGTERM, it finishes the current
 * request and exits.
 *
 *     node build/examples/broker/worker.js [ADDRESS [NAME [MILLISECONDS-OF-WORK]]]
 */
import { setTimeout } from 'node:timers/promises'
import { Reply } from 'czmq'

const [address = 'tcp://127.0.0.1:5560', name = `worker ${process.pid}`, work = '100'] = process.argv.slice(2)
const end = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => end.abort())
const socket = new Reply()
socket.connect(address)

try {
  for (;;) {
    // The signal cancels only the wait for a request, never the work on one
    const [question] = await socket.receive({ signal: end.signal })
    console.log(`${name}: working on ${question}`)
    await setTimeout(Number(work))
    await socket.send(`answered by ${name}`)
  }
} catch (error) {
  if (!end.signal.aborted) throw error
}
