// The rows of requests and replies with default options, by their titles.

import { once } from 'node:events'
import type * as Czmq from 'czmq'
import { check } from '../method/turns.ts'
import {
  connect,
  dealer,
  type Library,
  type Row,
  request,
  requests,
  startEcho,
  TIMEOUT_MS,
  WITH_CURVE,
} from './programs.ts'

const CLIENT_COUNT = 50
const NEVER_NOTIFIED = new Int32Array(new SharedArrayBuffer(4))

/** Blocks the thread without using CPU time. Timers are too coarse for that. */
function block(milliseconds: number): void {
  Atomics.wait(NEVER_NOTIFIED, 0, 0, milliseconds)
}

/** zeromq.js has no options for a single call, so its sockets get the timeouts. */
function socketTimeouts({ isCzmq }: Library): object {
  return isCzmq ? {} : { sendTimeout: TIMEOUT_MS, receiveTimeout: TIMEOUT_MS }
}

async function requestWithTimeout(zmq: Library, socket: Czmq.Request): Promise<unknown> {
  if (!zmq.isCzmq) return request(zmq, socket)
  await socket.send('what time is it?', { timeout: TIMEOUT_MS })
  return socket.receive({ timeout: TIMEOUT_MS })
}

/** With zeromq.js, a signal can end a call only by closing its socket. */
async function requestWithSignal(zmq: Library, socket: Czmq.Request): Promise<unknown> {
  const { signal } = new AbortController()
  if (zmq.isCzmq) {
    await socket.send('what time is it?', { signal })
    return socket.receive({ signal })
  }
  const close = () => socket.close()
  signal.addEventListener('abort', close)
  await request(zmq, socket)
  return signal.removeEventListener('abort', close)
}

function withPauses(milliseconds: number): Row {
  async function call(zmq: Library, socket: Czmq.Request): Promise<void> {
    await request(zmq, socket)
    block(milliseconds)
  }
  return { ...requests({ call }), warmUp: 1000 / milliseconds }
}

/** Clients that each wait for their own reply, and one ROUTER. */
const manyClients: Row = {
  count: 4 * CLIENT_COUNT,
  server: (zmq) => startEcho(new zmq.Router()),
  client(zmq, endpoint) {
    const sockets = Array.from({ length: CLIENT_COUNT }, () => connect(new zmq.Request(), endpoint))
    async function callFourTimes(socket: Czmq.Request): Promise<void> {
      for (let done = 0; done < 4; done++) await request(zmq, socket)
    }
    return async () => void (await Promise.all(sockets.map(callFourTimes)))
  },
}

const withV5: Row = {
  count: 1,
  async server(zmq) {
    const socket = zmq.loadV5().socket('rep')
    socket.on('message', (frame: Buffer) => socket.send(frame))
    await new Promise((resolve) => socket.bind('tcp://127.0.0.1:*', resolve))
    return String(socket.last_endpoint)
  },
  client(zmq, endpoint) {
    const socket = zmq.loadV5().socket('req').connect(endpoint)
    return async () => {
      socket.send('what time is it?')
      check(String(await once(socket, 'message')), 'what time is it?')
    }
  },
}

/** Programs that wait for one reply after the other. The last rows show what the default of `spin` costs. */
export const ROUND_TRIPS: Readonly<Record<string, Row>> = {
  'REQ/REP': requests(),
  'REQ/REP, timeout on every call': requests({ call: requestWithTimeout, client: socketTimeouts }),
  'REQ/REP, new signal for every request': requests({ call: requestWithSignal }),
  'REQ/REP, CURVE': requests(WITH_CURVE),
  'REQ/REP, IPC': requests({ address: () => `ipc://@czmq-benchmark-${process.pid}` }),
  'REQ/REP, `v5-compat`': withV5,
  'ROUTER/DEALER, 3 frames': dealer(5, 1),
  'ROUTER/DEALER through a `Proxy`': dealer(5, 1, { hasProxy: true }),
  'ROUTER, 50 clients': manyClients,
  'the server waits 0.2 ms': { ...requests({ work: () => block(0.2) }), warmUp: 5000 },
  'the client pauses 0.1 ms': withPauses(0.1),
  'the client pauses 2 ms': withPauses(2),
}
