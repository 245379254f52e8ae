/**
 * One of several equivalent servers, which need not know about each other.
 *
 *     node examples/freelance/server.ts [ADDRESS [NAME]]
 */
import { Router } from 'czmq'

const [address = 'tcp://127.0.0.1:5555', name = `server ${process.pid}`] = process.argv.slice(2)
const shutdown = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => shutdown.abort())
// The clients use ROUTER sockets, which cannot talk to a REP socket
const socket = new Router()
console.log(`${name}: at ${await socket.bind(address)}`)

try {
  for (;;) {
    const [client = '', number = '', request] = await socket.receive({ signal: shutdown.signal })
    console.log(`${name}: ${request}`)
    await socket.send([client, number, `answered by ${name}`])
  }
} catch (error) {
  if (!shutdown.signal.aborted) throw error
}
