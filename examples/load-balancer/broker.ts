/**
 * A load-balancing broker in the style of CZMQ 2. Its workers are threads, and each request is passed to the worker that
 * has been idle for the longest time.
 *
 *     node examples/load-balancer/broker.ts [ENDPOINT] [WORKERS] [MILLISECONDS]
 */
import { type Zctx, type Zframe, zctx, zframe, zloop, zmq, zmsg, zsocket, zstr, zsys, zthread } from 'czmq'

const [endpoint = 'tcp://127.0.0.1:5559', workersText = '3', delayText = '100'] = process.argv.slice(2)
const [workerCount, delay] = [Number(workersText), Number(delayText)]
if (!Number.isInteger(workerCount) || workerCount < 1 || !(delay >= 0)) {
  console.error('usage: broker.ts [ENDPOINT] [WORKERS] [MILLISECONDS]')
  process.exit(2)
}

/** Runs in a thread, so it sees only its parameters, the globals and the exports of czmq. */
function worker(args: { name: string; delay: number; endpoint: string }, context: Zctx): void {
  const socket = zsocket.new(context, zmq.REQ)
  zsocket.connect(socket, args.endpoint)
  zstr.send(socket, 'READY')
  // When the context is destroyed, recv throws ETERM, which ends the thread
  for (let message = zmsg.recv(socket); message; message = zmsg.recv(socket)) {
    // The last frame is the request. The reply takes its place, after the client's envelope
    const request = zmsg.last(message)
    if (!request) return
    zmsg.remove(message, request)
    console.log(`${args.name} is working on ${zframe.strdup(request)}`)
    zframe.destroy(request)
    // Simulates work that blocks the thread
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, args.delay)
    zmsg.addstr(message, `answered by ${args.name}`)
    zmsg.send(message, socket)
  }
}

const context = zctx.new()
// The last replies get a second to reach their clients
zctx.setLinger(context, 1000)
const frontend = zsocket.new(context, zmq.ROUTER)
const backend = zsocket.new(context, zmq.ROUTER)
const loop = zloop.new()
/** The routing ids of the idle workers. */
const idle: Zframe[] = []
let pending = 0
let answered = 0
let isStopping = false

/** Passes a request to a worker. While no worker is idle, requests stay in the socket's queue. */
function onRequest(): void {
  const request = zmsg.recv(frontend)
  const next = request && idle.shift()
  if (!request || !next) return
  zmsg.wrap(request, next)
  zmsg.send(request, backend)
  pending++
  if (idle.length === 0) zloop.readerEnd(loop, frontend)
}

/** Marks a worker as idle, and forwards its reply. Returning false ends the loop. */
function onWorkerMessage(): boolean {
  const message = zmsg.recv(backend)
  const sender = message && zmsg.unwrap(message)
  if (!message || !sender) return false
  if (idle.push(sender) === 1 && !isStopping) zloop.reader(loop, frontend, onRequest)
  // "READY" is one frame, and a reply also has the client's routing id
  if (zmsg.size(message) === 1) {
    zmsg.destroy(message)
    console.log('a worker is ready')
  } else {
    zmsg.send(message, frontend)
    pending--
    answered++
  }
  return !isStopping || pending > 0
}

zsys.catchInterrupts()
zsocket.bind(frontend, endpoint)
zsocket.bind(backend, 'inproc://workers')
for (let number = 1; number <= workerCount; number++)
  zthread.fork(context, worker, { name: `worker ${number}`, delay, endpoint: 'inproc://workers' })
console.log(`clients at ${zsocket.lastEndpoint(frontend)}`)
zloop.reader(loop, backend, onWorkerMessage)
zloop.start(loop)

// After Ctrl-C, the workers finish their requests. A second Ctrl-C ends this loop, too
isStopping = true
zsys.setInterrupted(false)
zloop.readerEnd(loop, frontend)
if (pending > 0) zloop.start(loop)

zloop.destroy(loop)
for (const each of idle) zframe.destroy(each)
// Blocks until all threads have closed their sockets
zctx.destroy(context)
console.log(`stopped after ${answered} replies`)
