/**
 * A server that replies in upper case. It may be stopped, killed or restarted at any time, because its
 * clients retry.
 *
 *     node examples/lazy-pirate/server.ts [ADDRESS]
 */
import { Reply } from 'czmq'

const [address = 'tcp://127.0.0.1:5555'] = process.argv.slice(2)
const shutdown = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => shutdown.abort())
const socket = new Reply()
console.log(`server: at ${await socket.bind(address)}`)

try {
  for (;;) {
    const [request = ''] = await socket.receive({ signal: shutdown.signal })
    console.log(`server: ${request}`)
    await socket.send(String(request).toUpperCase())
  }
} catch (error) {
  if (!shutdown.signal.aborted) throw error
}
