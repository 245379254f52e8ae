// The flows of `secure.c` with zeromq.js: `secure-zeromq.ts pull|push MECHANISM COUNT SIZE [ENDPOINT]`.

import { Pull, Push } from 'zeromq'
import { CURVE_OPTIONS } from './curve-keys.ts'

const [mode, mechanism, count, size, endpoint = ''] = process.argv.slice(2)
const options = mechanism === 'curve' ? CURVE_OPTIONS : { server: {}, client: {} }

if (mode === 'pull') {
  const socket = new Pull(options.server)
  await socket.bind('tcp://127.0.0.1:*')
  console.log(socket.lastEndpoint)
  await socket.receive()
  const start = performance.now()
  let received = 1
  for await (const _message of socket) if (++received === Number(count)) break
  console.log((performance.now() - start) / 1000)
  socket.close()
} else {
  const socket = new Push(options.client)
  socket.connect(endpoint)
  const data = Buffer.alloc(Number(size))
  for (let left = Number(count); left > 0; left--) await socket.send(data)
  // Stdin is closed when the receiver is done
  for await (const _ of process.stdin);
  socket.close()
}
