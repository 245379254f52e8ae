// Exercises every code path of the addon through the built package. It runs under valgrind and with
// sanitizers.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'

// Run the workers before this thread loads czmq. Otherwise they would use this thread's shared context. They
// should instead keep the shared context that their nested workers create
if (isMainThread) await exerciseWorkers()
const { C, Context, Pull, Push, Reply, Request, zbeacon, zctx, zmq, zsock, zsocket, zstr } = await import(
  'czmq'
)

/** The UDP port of ZRE, the ZeroMQ discovery protocol. */
const BEACON_PORT = 5670
const FRAME_SIZES = [0, 1, 7, 8, 9, 100, 4095, 4096, 4097, 16_384, 65_535, 65_536, 200_000]

async function exerciseMessages() {
  const [pull, push] = [new Pull(), new Push()]
  push.connect(await pull.bind('tcp://127.0.0.1:*'))
  for (const size of FRAME_SIZES) {
    await push.send([Buffer.alloc(size, 7), 'x'.repeat(size), 'ä'.repeat(size)])
    const [bytes, text, umlauts] = await pull.receive()
    assert.deepEqual([bytes?.length, text?.length, umlauts?.length], [size, size, size * 2])
  }
  for (let index = 0; index < 600; index++) await push.send([String(index), 'body'])
  let count = 0
  for await (const _ of pull) if (++count === 600) break
  await exerciseReceiveInto(pull, push)
  await exerciseCancelledReceives(pull)
  await exerciseUnreadMessage(pull, push)
  push.close()
  pull.close()
}

/**
 * @param {import('czmq').Pull} pull
 * @param {import('czmq').Push} push
 */
async function exerciseReceiveInto(pull, push) {
  const memory = Buffer.alloc(100)
  for (const size of [0, 1, 100]) {
    await push.send(Buffer.alloc(size))
    assert.equal(await pull.receiveInto(memory), size)
  }
  for (const message of [[Buffer.alloc(101)], ['two', 'frames'], [Buffer.alloc(100_000)]]) {
    await push.send(message)
    await assert.rejects(pull.receiveInto(memory), { code: 'EMSGSIZE' })
  }
}

/** @param {import('czmq').Pull} pull */
async function exerciseCancelledReceives(pull) {
  await assert.rejects(pull.receive({ timeout: 20 }), { code: 'EAGAIN' })
  await assert.rejects(pull.receive({ signal: AbortSignal.timeout(20) }), { name: 'TimeoutError' })
  const closed = new Pull()
  const pending = closed.receive()
  setImmediate(() => closed.close())
  await assert.rejects(pending, { code: 'EAGAIN' })
}

/**
 * Sends a message while no receive is pending. The addon stops watching the descriptor when it arrives.
 *
 * @param {import('czmq').Pull} pull
 * @param {import('czmq').Push} push
 */
async function exerciseUnreadMessage(pull, push) {
  await push.send('unasked')
  await new Promise((resolve) => setTimeout(resolve, 100))
  assert.equal(String(await pull.receive()), 'unasked')
}

async function exerciseRequests() {
  const [reply, request] = [new Reply(), new Request()]
  request.connect(await reply.bind('inproc://memory'))
  for (let index = 0; index < 50; index++) {
    await request.send(`question ${index}`)
    await reply.send(await reply.receive())
    await request.receive()
  }
  reply.close()
  request.close()
}

function exerciseText() {
  const context = zctx.new()
  const [pull, push] = [zsocket.new(context, zmq.PULL), zsocket.new(context, zmq.PUSH)]
  zsocket.bind(pull, 'inproc://text')
  zsocket.connect(push, 'inproc://text')
  for (const size of [0, 1, 1019, 1020, 1021, 1024, 5000, 70_000])
    for (const letter of ['x', 'ä', '€', '🦓']) {
      zstr.send(push, letter.repeat(size))
      assert.equal(zstr.recv(pull), letter.repeat(size))
    }
  zctx.destroy(context)
}

/** Lets the garbage collector free watchers whose sockets are unreachable. */
async function exerciseGarbageCollection() {
  for (let index = 0; index < 20; index++) {
    const pull = new Pull()
    await pull.receive({ timeout: 0 }).catch(() => undefined)
    await pull.receive({ timeout: 1 }).catch(() => undefined)
  }
  for (let round = 0; round < 5; round++) {
    globalThis.gc?.()
    await new Promise((resolve) => setTimeout(resolve, 10))
  }
}

/**
 * Runs a worker that exits by itself, and one that is terminated while it receives. Each reports its open
 * handles on exit.
 */
async function exerciseWorkers() {
  for (const way of ['ends', 'is terminated']) {
    const worker = startWorker(null)
    const ended = once(worker, 'exit')
    assert.deepEqual(await once(worker, 'message'), ['ready'])
    if (way === 'is terminated') await worker.terminate()
    else worker.postMessage('end')
    await ended
  }
}

/** @param {bigint | null} address the address of a socket in this thread, for a nested worker */
function startWorker(address) {
  const env = { ...process.env, CZMQ_DEBUG: 'handles' }
  return new Worker(new URL(import.meta.url), { workerData: address, env })
}

/**
 * Creates contexts, sockets and monitors that are still open when the worker exits, and some that are already
 * destroyed.
 */
async function openResources() {
  const context = new Context()
  const [pull, push] = [new Pull({ context }), new Push({ context })]
  assert.equal(pull.events.closed, false)
  push.connect(await pull.bind('tcp://127.0.0.1:*'))
  await push.send('unread')
  const [ended, own] = [zctx.new(), zctx.new()]
  zsocket.new(ended, zmq.PUSH)
  zctx.destroy(ended)
  zctx.setLinger(own, 10)
  zbeacon.destroy(zbeacon.new(own, BEACON_PORT))
  return [
    context,
    pull,
    push,
    own,
    zsocket.new(own, zmq.PUSH),
    zsock.newPush(),
    zsocket.new(zctx.global(), zmq.PUSH),
    zbeacon.new(own, BEACON_PORT),
  ]
}

/**
 * Starts a nested worker, which creates the shared context. It receives the address of a socket that it must
 * not use.
 */
async function runNestedWorker() {
  const context = zctx.new()
  const [code] = await once(startWorker(zsocket.new(context, zmq.PUSH).pointer), 'exit')
  assert.equal(code, 0)
  zctx.destroy(context)
}

/** @param {import('czmq').Pointer} address */
function nestedWorkerMain(address) {
  assert.throws(() => zsocket.wrap(address), { code: 'ERR_CZMQ_THREAD' })
  new Push({ linger: 0 }).connect('tcp://127.0.0.1:9')
}

async function workerMain() {
  await runNestedWorker()
  await exerciseMessages()
  const kept = await openResources()
  const pull = new Pull()
  await pull.bind('tcp://127.0.0.1:*')
  const pending = pull.receive()
  parentPort?.once('message', () => pull.close())
  parentPort?.postMessage('ready')
  await pending.catch(() => undefined)
  assert.equal(kept.length, 8)
}

if (isMainThread) {
  assert.ok('zmq_send' in C)
  await exerciseMessages()
  await exerciseRequests()
  exerciseText()
  await exerciseGarbageCollection()
  console.log('exercised')
} else if (workerData === null) await workerMain()
else nestedWorkerMain(workerData)
