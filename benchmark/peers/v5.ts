/**
 * The benchmark peer for the `v5-compat` module of czmq or zeromq.js:
 *
 *     v5.ts czmq|zeromq pull COUNT SIZE PARTS ENDPOINT    prints the endpoint, then the seconds
 *     v5.ts czmq|zeromq push COUNT SIZE PARTS ENDPOINT
 */
import { createRequire } from 'node:module'

const [library = '', mode = '', ...args] = process.argv.slice(2)
const zmq: typeof import('czmq/v5-compat') = createRequire(import.meta.url)(`${library}/v5-compat`)
const [count = 0, size = 0, parts = 1] = args.map(Number)
const endpoint = String(args[3])
/** `send` never waits, so the program waits for a callback after this many messages. */
const BURST = 500

if (mode === 'pull') pull()
else await push()

function pull(): void {
  const socket = zmq.socket('pull')
  let received = 0
  let start = 0
  socket.on('message', () => {
    if (++received === 1) start = performance.now()
    if (received < count) return
    console.log((performance.now() - start) / 1000)
    socket.close()
  })
  socket.bind(endpoint, () => console.log(socket.last_endpoint))
}

async function push(): Promise<void> {
  const socket = zmq.socket('push').connect(endpoint)
  const data = Buffer.alloc(size, 'x')
  const message = parts === 1 ? data : Array.from({ length: parts }, () => data)
  for (let sent = 1; sent <= count; sent++) {
    if (sent % BURST === 0) await new Promise((resolve) => socket.send(message, 0, resolve))
    else socket.send(message)
  }
  // The input is closed when the receiver has all messages
  for await (const _ of process.stdin);
  socket.close()
}
