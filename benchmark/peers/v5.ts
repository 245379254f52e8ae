/**
 * The benchmark peer for the `v5-compat` module of czmq or zeromq.js. It reads counts from stdin.
 *
 *     v5.ts czmq|zeromq pull SIZE PARTS ENDPOINT    prints the endpoint
 *     v5.ts czmq|zeromq push SIZE PARTS ENDPOINT
 */
import { createRequire } from 'node:module'
import { serveTurns } from '../method/turns.ts'

const [library = '', mode = '', ...args] = process.argv.slice(2)
const zmq: typeof import('czmq/v5-compat') = createRequire(import.meta.url)(`${library}/v5-compat`)
const [size = 0, parts = 1] = args.map(Number)
const endpoint = String(args[2])
/** `send` never waits, so the program waits for a callback after this many messages. */
const BURST = 500

await (mode === 'pull' ? pull() : push())

async function pull(): Promise<void> {
  const socket = zmq.socket('pull')
  // Negative if messages arrive before the turn's count is read from stdin
  let missing = 0
  let onComplete = (): void => undefined
  socket.on('message', () => {
    if (--missing === 0) onComplete()
  })
  socket.bind(endpoint, () => console.log(socket.last_endpoint))
  await serveTurns(async (count) => {
    missing += count
    if (missing > 0) await new Promise<void>((resolve) => (onComplete = resolve))
  })
  socket.close()
}

async function push(): Promise<void> {
  const socket = zmq.socket('push').connect(endpoint)
  const data = Buffer.alloc(size, 'x')
  const message = parts === 1 ? data : Array.from({ length: parts }, () => data)
  await serveTurns(async (count) => {
    for (let sent = 1; sent <= count; sent++) {
      if (sent % BURST === 0) await new Promise((resolve) => socket.send(message, 0, resolve))
      else socket.send(message)
    }
  })
  socket.close()
}
