/**
 * A server that replies in upper case. It may be stopped, killed or restarted at any time, because its
 * clients retry.
 *
 *     node build/examples/lazy-pirate/server.js [ADDRESS]
 */
import { Reply } from 'czmq'

const [address = 'tcp://127.0.0.1:5555'] = process.argv.slice(2)
const end = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => end.abort())
const socket = new Reply()
console.log(`server: at ${await socket.bind(address)}`)

try {
  for (;;) {
    const [question = ''] = await socket.receive({ signal: end.signal })
    console.log(`server: ${question}`)
    await socket.send(String(question).toUpperCase())
  }
} catch (error) {
  if (!end.signal.aborted) throw error
}
