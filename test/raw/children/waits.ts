import { once } from 'node:events'
import { Session } from 'node:inspector'
import { constants } from 'node:os'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import { C, type Pointer, type Ref, zmq } from '../../../src/index.ts'

/** Longer than a time slice. */
const TIMEOUT_MS = 70

function open(type: number, endpoint?: string): Pointer<'zsock_t'> {
  const socket = C.zsock_new(type)
  if (endpoint) C.zsock_attach(socket, endpoint, true)
  return socket
}

const raw = (socket: Pointer) => C.zsock_resolve(socket) as Pointer
const errno = () => ({ [constants.errno.EAGAIN]: 'EAGAIN', [zmq.EFSM]: 'EFSM' })[C.zmq_errno()]

function runLoop(): string {
  const loop = C.zloop_new()
  C.zloop_set_max_timers(loop, 3)
  let count = 0
  const ids: number[] = []
  const endItself = (_: Pointer, id: number) => count++ * C.zloop_timer_end(loop, id)
  const stopAfterBoth = () => (count < 2 ? 0 : -1)
  const addLast = () => ids.push(C.zloop_timer(loop, 20, 0, stopAfterBoth, null)) && count++
  // addLast is first, because adding a timer makes CZMQ call earlier timers again if they are overdue
  ids.push(C.zloop_timer(loop, 61, 1, addLast, null), C.zloop_timer(loop, 60, 0, endItself, null))
  const result = C.zloop_start(loop)
  C.zloop_destroy([loop])
  return `${result} ${ids} ${count + 1}`
}

/** Returns a context with a message that cannot be delivered. */
function lingeringContext(): Pointer<'zctx_t'> {
  const context = C.zctx_new()
  C.zctx_set_linger(context, TIMEOUT_MS)
  const socket = C.zsocket_new(context, zmq.PUSH)
  C.zsocket_connect(socket, 'ipc:///dev/null/absent')
  C.zstr_send(socket, 'undelivered')
  return context
}

function measure(): Record<string, string> {
  const [receiver, sender, requester] = [open(zmq.PULL), open(zmq.PUSH), open(zmq.REQ)]
  C.zsock_set_rcvtimeo(receiver, TIMEOUT_MS)
  C.zsock_set_sndtimeo(sender, TIMEOUT_MS)
  const poller = C.zpoller_new(receiver, null)
  const item = { socket: raw(receiver), fd: 0, events: zmq.POLLIN, revents: 0 }
  const text: Ref<string> = [null]
  const waits = {
    zstr_recv: () => `${C.zstr_recv(receiver)} ${errno()}`,
    zmsg_recv: () => `${C.zmsg_recv(receiver)} ${errno()}`,
    zstr_recvx: () => `${C.zstr_recvx(receiver, text, null)} ${errno()}`,
    zmq_recv: () => `${C.zmq_recv(raw(receiver), null, 0, 0)} ${errno()}`,
    zsock_wait: () => `${C.zsock_wait(receiver)} ${errno()}`,
    zstr_sendx: () => `${C.zstr_sendx(sender, 'a', 'b', null)} ${errno()}`,
    zmq_send: () => `${C.zmq_send(raw(sender), null, 0, 0)} ${errno()}`,
    zmq_poll: () => `${C.zmq_poll([item], 1, TIMEOUT_MS)}`,
    zpoller_wait: () => `${C.zpoller_wait(poller, TIMEOUT_MS)} ${C.zpoller_expired(poller)}`,
    zsocket_poll: () => `${C.zsocket_poll(raw(receiver), TIMEOUT_MS)}`,
    zclock_sleep: () => `${C.zclock_sleep(TIMEOUT_MS)}`,
    zctx_destroy: () => `${C.zctx_destroy([lingeringContext()])}`,
    zloop_start: runLoop,
  }
  const results: Record<string, string> = {}
  for (const [name, wait] of Object.entries(waits)) {
    const start = performance.now()
    results[name] = wait() + (performance.now() - start < TIMEOUT_MS - 5 ? ' too early' : '')
  }
  C.zsock_bind(receiver, 'inproc://waits-%d', Number(isMainThread))
  C.zsock_connect(sender, 'inproc://waits-%d', Number(isMainThread))
  C.zsock_signal(sender, 0)
  C.zstr_send(sender, 'next')
  results['a signal for zstr_recvx'] = `${C.zstr_recvx(receiver, text, null)} ${C.zstr_recv(receiver)}`
  results['out of turn'] = `${C.zstr_recvx(requester, text, null)} ${errno()}`
  results.timeouts = `${C.zsock_rcvtimeo(receiver)} ${C.zsock_sndtimeo(sender)}`
  C.zpoller_destroy([poller])
  for (const each of [receiver, sender, requester]) C.zsock_destroy([each])
  return results
}

function runProxy(): number {
  const sockets = ['front', 'back', 'capture', 'control'].map((name) => open(zmq.PAIR, `>inproc://${name}`))
  const [front, back, capture, control] = sockets.map(raw) as [Pointer, Pointer, Pointer, Pointer]
  const result = C.zmq_proxy_steerable(front, back, capture, control)
  for (const each of sockets) C.zsock_destroy([each])
  return result
}

function receiveAll(
  socket: Pointer,
  read: (frame: Pointer<'zframe_t'>) => unknown = C.zframe_strdup,
): string {
  const message = C.zmsg_recv(socket) as Pointer<'zmsg_t'>
  const frames = []
  for (let frame = C.zmsg_first(message); frame; frame = C.zmsg_next(message)) frames.push(read(frame))
  C.zmsg_destroy([message])
  return frames.join()
}

function steerProxy(): unknown[] {
  const [front, back, capture, control] = ['front', 'back', 'capture', 'control'].map((name) =>
    open(zmq.PAIR, `@inproc://${name}`),
  ) as [Pointer<'zsock_t'>, Pointer<'zsock_t'>, Pointer<'zsock_t'>, Pointer<'zsock_t'>]
  C.zstr_sendx(front, 'request', '1', null)
  const seen = [receiveAll(back), receiveAll(capture)]
  C.zstr_send(back, 'reply')
  seen.push(receiveAll(front))
  const statistics = () => {
    C.zstr_send(control, 'STATISTICS')
    return receiveAll(control, (frame) => Buffer.from(C.zframe_strhex(frame), 'hex').readBigUInt64LE())
  }
  C.zstr_send(control, 'PAUSE')
  statistics()
  C.zstr_send(front, 'held')
  statistics()
  seen.push(statistics())
  C.zstr_send(control, 'RESUME')
  seen.push(receiveAll(back))
  C.zstr_send(control, 'TERMINATE')
  for (const each of [front, back, capture, control]) C.zsock_set_linger(each, -1)
  process.on('exit', () => {
    for (const each of [front, back, capture, control]) C.zsock_destroy([each])
  })
  return seen
}

/** Calls that never return. */
const ENDLESS_CALLS: readonly ((context: Pointer<'zctx_t'>, announce: () => void) => unknown)[] = [
  (context, announce) => C.zstr_recv(announceAndReturn(announce, C.zsocket_new(context, zmq.PULL))),
  (context, announce) => C.zstr_send(announceAndReturn(announce, C.zsocket_new(context, zmq.PUSH)), 'text'),
  (context, announce) =>
    C.zsock_recv(announceAndReturn(announce, C.zsocket_new(context, zmq.PULL)), 'i', [0]),
  (_, announce) => C.zclock_sleep(announceAndReturn(announce, 1e9)),
  (context, announce) =>
    C.zmq_proxy(
      C.zsocket_new(context, zmq.ROUTER),
      announceAndReturn(announce, C.zsocket_new(context, zmq.DEALER)),
      null,
    ),
  (_, announce) => {
    const loop = C.zloop_new()
    C.zloop_timer(loop, 1, 1, () => announceAndReturn(announce, 0), null)
    C.zloop_start(loop)
  },
  (_, announce) => {
    const loop = C.zloop_new()
    C.zloop_timer(loop, 1, 1, () => announceAndReturn(announce, 0), null)
    C.zloop_timer(loop, 2, 0, () => C.zclock_sleep(1e9), null)
    C.zloop_start(loop)
  },
]

function announceAndReturn<Value>(announce: () => void, value: Value): Value {
  announce()
  return value
}

function start(task: string | number): Worker {
  return new Worker(new URL(import.meta.url), { workerData: task })
}

async function terminateWaiting(_: unknown, index: number): Promise<void> {
  const worker = start(index)
  await once(worker, 'message')
  C.zclock_sleep(20)
  await worker.terminate()
}

if (isMainThread) {
  const worker = start('measure')
  const measured = once(worker, 'message')
  const session = new Session()
  session.connect()
  session.post('Profiler.enable')
  session.post('Profiler.start')
  const main = measure()
  session.disconnect()
  const [inWorker] = await measured
  const ended = once(worker, 'message')
  const proxy = [...steerProxy(), ...(await ended)]
  const terminated = (await Promise.all(ENDLESS_CALLS.map(terminateWaiting))).length
  console.log(JSON.stringify({ main, worker: inWorker, proxy, terminated }))
} else if (workerData === 'measure') {
  parentPort?.postMessage(measure())
  parentPort?.postMessage(runProxy())
} else {
  ENDLESS_CALLS[workerData]?.(C.zctx_new(), () => parentPort?.postMessage('waiting'))
}
