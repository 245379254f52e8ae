/** Multi-threaded programs. The argument selects one, and each prints its result as JSON. */

import { once } from 'node:events'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import type { Pointer } from '../../../../src/index.ts'
import { absentPeer } from '../../../helpers/absent.ts'
import {
  descriptorCount,
  guardPageCount,
  isLibraryLoaded,
  isWindows,
  threadIds,
} from '../../../helpers/system.ts'

const PUSH = 8
const PULL = 7
const INPROC = 'inproc://between-threads'

/**
 * The code of the main thread and of its worker. The worker receives `data`, and its result is posted back.
 */
interface Program {
  main: () => Promise<unknown>
  worker: (data: unknown) => Promise<unknown>
}

function start(program: string, data?: unknown): Worker {
  return new Worker(new URL(import.meta.url), { workerData: { program, data } })
}

async function library(): Promise<typeof import('../../../../src/index.ts')> {
  return import('../../../../src/index.ts')
}

/** Both ends of `inproc://` in one 0MQ context, which the main thread owns and the worker borrows. */
const inproc: Program = {
  main: async () => {
    const { zctx, zsocket, zstr } = await library()
    const context = zctx.new()
    const receiver = zsocket.new(context, PULL)
    zsocket.bind(receiver, INPROC)
    const ended = once(start('inproc', zctx.underlying(context)), 'exit')
    const received = zstr.recv(receiver)
    await ended
    zctx.destroy(context)
    return received
  },
  worker: async (address) => {
    const { zctx, zsocket, zstr } = await library()
    const context = zctx.shadowZmqCtx(address as Pointer)
    const sender = zsocket.new(context, PUSH)
    zsocket.connect(sender, INPROC)
    zstr.send(sender, 'from a worker')
    zctx.destroy(context)
  },
}

/** The worker blocks in C for longer than a time slice, until the main thread sends. */
const waiting: Program = {
  main: async () => {
    const { zctx, zsocket, zstr } = await library()
    const context = zctx.new()
    const sender = zsocket.new(context, PUSH)
    zsocket.bind(sender, INPROC)
    const worker = start('waiting', zctx.underlying(context))
    await once(worker, 'message')
    const [timedOut] = await once(worker, 'message')
    zstr.send(sender, 'from the main thread')
    const [received] = await once(worker, 'message')
    zctx.destroy(context)
    return [timedOut, received]
  },
  worker: async (address) => {
    const { C, zctx, zsocket, zstr } = await library()
    const context = zctx.shadowZmqCtx(address as Pointer)
    const receiver = zsocket.new(context, PULL)
    zsocket.connect(receiver, INPROC)
    parentPort?.postMessage('connected')
    C.zsock_set_rcvtimeo(receiver.pointer, 170)
    const before = performance.now()
    const nothing = zstr.recv(receiver)
    const elapsed = performance.now() - before
    parentPort?.postMessage([nothing, elapsed >= 165, C.zsock_rcvtimeo(receiver.pointer)])
    C.zsock_set_rcvtimeo(receiver.pointer, -1)
    const received = zstr.recv(receiver)
    zctx.destroy(context)
    return received
  },
}

/** The worker sends without a peer, so that it blocks. */
const sending: Program = {
  main: async () => {
    const [results] = await once(start('sending'), 'message')
    return results
  },
  worker: async () => {
    const { C, CzmqError, zctx, zsocket, zstr } = await library()
    const context = zctx.new()
    const sender = zsocket.new(context, PUSH)
    C.zsock_set_sndtimeo(sender.pointer, 120)
    const before = performance.now()
    try {
      zstr.send(sender, 'to nobody')
      return 'sent'
    } catch (error) {
      const code = error instanceof CzmqError ? error.code : error
      return [code, performance.now() - before >= 115, C.zsock_sndtimeo(sender.pointer)]
    } finally {
      zctx.destroy(context)
    }
  },
}

/** The worker wraps the addresses of the main thread's sockets, and of a raw C socket that no thread owns. */
const wrapping: Program = {
  main: async () => {
    const { C, zctx, zsock, zsocket, zstr } = await library()
    const context = zctx.new()
    const sockets = [zsocket.new(context, PUSH), zsock.newPush(), zsock.newPush()] as const
    const receiver = zsocket.new(context, PULL)
    zsocket.bind(receiver, INPROC)
    const free = C.zmq_socket(zctx.underlying(context) as Pointer, PUSH) as Pointer<'void'>
    C.zmq_connect(free, INPROC)
    const addresses = [sockets[0].pointer, sockets[1].pointer, zsock.resolve(sockets[2]), free]
    const [codes] = await once(start('wrapping', addresses), 'message')
    const received = zstr.recv(receiver)
    C.zmq_close(free)
    for (const each of sockets) each.destroy()
    zctx.destroy(context)
    return [...codes, received]
  },
  worker: async (data) => {
    const { zsock, zsocket, zstr } = await library()
    const [first, second, third, free] = data as [Pointer, Pointer, Pointer, Pointer]
    return [
      () => zsocket.wrap(first),
      () => zsock.wrap(second),
      () => zsocket.wrap(third),
      () => zstr.send(zsocket.wrap(free), 'from a worker'),
    ].map(codeOf)
  },
}

function codeOf(use: () => unknown): unknown {
  try {
    return use()
  } catch (error) {
    return (error as { code?: string }).code
  }
}

/** The library must stay loaded when the only thread that has loaded it exits. */
const firstInWorker: Program = {
  main: async () => {
    const before = isLibraryLoaded()
    const [[received]] = await Promise.all([once(start('firstInWorker'), 'message')])
    await once(start('firstInWorker'), 'exit')
    const after = isLibraryLoaded()
    return [before, received, after, await roundTrip()]
  },
  worker: async () => roundTrip(),
}

async function roundTrip(): Promise<string | null> {
  const { zctx, zsocket, zstr } = await library()
  const context = zctx.new()
  const [receiver, sender] = [zsocket.new(context, PULL), zsocket.new(context, PUSH)]
  zsocket.bind(receiver, INPROC)
  zsocket.connect(sender, INPROC)
  zstr.send(sender, 'round trip')
  const text = zstr.recv(receiver)
  zctx.destroy(context)
  return text
}

/** A handle that is cloned to a worker is not a handle there. */
const cloning: Program = {
  main: async () => {
    const { zctx, zsocket } = await library()
    const context = zctx.new()
    const [codes] = await once(start('cloning', [context, zsocket.new(context, PUSH)]), 'message')
    zctx.destroy(context)
    return codes
  },
  worker: async (data) => {
    const { zctx, zsocket, zstr } = await library()
    const [context, socket] = data as [
      Parameters<typeof zctx.underlying>[0],
      Parameters<typeof zsocket.connect>[0],
    ]
    const uses = [
      () => zctx.destroy(context),
      () => zctx.underlying(context),
      () => zsocket.new(context, PUSH),
      () => zsocket.connect(socket, INPROC),
      () => zstr.send(socket, 'text'),
    ]
    return uses.map(codeOf)
  },
}

/** Concurrent workers with one context each. */
const many: Program = {
  main: async () => {
    const workers = Array.from({ length: 4 }, () => start('many'))
    return Promise.all(workers.map(async (each) => (await once(each, 'message'))[0] as unknown))
  },
  worker: async () => {
    const { liveHandles } = await library()
    for (let count = 0; count < 20; count++) await roundTrip()
    return liveHandles()
  },
}

/** Counts the threads and descriptors of this process. */
function countResources(): number[] {
  return [threadIds().length, descriptorCount()]
}

/** Returns whether further runs increase the number of threads or descriptors. */
async function leavesSomething(run: () => Promise<unknown>, times = 4): Promise<boolean> {
  await run()
  const before = countResources()
  for (let count = 0; count < times; count++) await run()
  // A context is terminated in a background thread
  const deadline = performance.now() + 60_000
  const isMore = () => countResources().some((each, index) => each > (before[index] ?? 0))
  while (isMore() && performance.now() < deadline) await new Promise((resolve) => setTimeout(resolve, 5))
  return isMore()
}

/** Workers that leave their own contexts open when they exit. */
const ended: Program = {
  main: async () =>
    leavesSomething(async () => {
      // The exit event may arrive together with the message
      await once(start('ended'), 'exit')
    }),
  worker: async () => {
    const { Context, Push, zctx, zsocket } = await library()
    const socket = zsocket.new(zctx.new(), PUSH)
    zsocket.connect(socket, absentPeer())
    kept.push(socket, zctx.shadow(zctx.new()), new Push({ context: new Context(), linger: 0 }))
    return true
  },
}
const kept: unknown[] = []

/** Workers that are terminated while they have contexts and sockets of all kinds; two at once. */
const terminated: Program = {
  main: async () => {
    const run = async () => {
      const worker = start('terminated')
      await once(worker, 'message')
      await worker.terminate()
    }
    return leavesSomething(() => Promise.all([run(), run()]))
  },
  worker: async () => {
    const { Context, Pair, Pull, Push, zauth, zbeacon, zctx, zmonitor, zsock, zsocket } = await library()
    const own = { context: new Context() }
    const [push, pull, shared] = [new Push(own), new Pull(own), new Pair()]
    for (const each of [push, pull, shared]) each.events.on('accept', () => undefined)
    push.connect(await pull.bind('tcp://127.0.0.1:*'))
    await push.send('text')
    const context = zctx.new()
    const socket = zsocket.new(context, PUSH)
    const monitor = zmonitor.new(socket)
    zmonitor.listen(monitor, 'ALL')
    zmonitor.start(monitor)
    zsocket.connect(socket, absentPeer())
    kept.push(push, pull, shared, monitor, zauth.new(context))
    if (!isWindows) kept.push(zbeacon.new(context, BEACON_PORT))
    kept.push(zsock.newPush('@tcp://127.0.0.1:*'), zsocket.new(zctx.global(), PUSH), zctx.shadow(context))
    setInterval(() => kept, 1000)
    return true
  },
}
/**
 * Workers whose nested worker creates their shared context. Some use it, too. Some are terminated, and others
 * exit.
 */
const nested: Program = {
  main: async () => {
    const run = async (uses: boolean, terminated: boolean) => {
      const worker = start('nested', { uses, terminated })
      const end = once(worker, 'exit')
      await once(worker, 'message')
      if (terminated) await worker.terminate()
      await end
    }
    return leavesSomething(() => Promise.all([run(true, true), run(false, true), run(false, false)]), 2)
  },
  worker: async (data) => {
    const { Push } = await library()
    const outer = data as { uses: boolean; terminated: boolean } | null
    if (outer) await once(start('nested', null), 'exit')
    if (outer?.terminated) setInterval(() => kept, 1000)
    if (outer && !outer.uses) return true
    const socket = new Push({ linger: 0 })
    socket.connect(absentPeer())
    kept.push(socket)
    return true
  },
}

/**
 * Workers that are terminated while koffi binds functions in a loop. Returns whether all of koffi's stacks
 * were freed.
 */
const binding: Program = {
  main: async () => {
    let first: number | undefined
    for (let count = 0; count < 4; count++) {
      const worker = start('binding')
      await once(worker, 'message')
      await worker.terminate()
      first ??= guardPageCount()
    }
    return guardPageCount() - (first ?? 0) < 3
  },
  worker: async () => {
    await library()
    const { default: koffi } = await import('koffi')
    const libc = koffi.load(isWindows ? 'msvcrt.dll' : null)
    parentPort?.postMessage('ready')
    for (;;) libc.func('int abs(int)')
  },
}

/**
 * Workers that are terminated while koffi initialises: koffi assigns its exports to an object, and a setter
 * blocks until the worker has ended. This thread does not import the package, so nothing is loaded before
 * them. Returns the result of a later worker.
 */
const loading: Program = {
  main: async () => {
    for (let count = 0; count < 2; count++) {
      const worker = start('loading')
      await once(worker, 'message')
      await worker.terminate()
    }
    const [received] = await once(start('firstInWorker'), 'message')
    return received
  },
  worker: async () => {
    const open = process.dlopen
    process.dlopen = (module: NodeJS.Module, path: string) => {
      if (path.endsWith('koffi.node')) Object.defineProperty(module.exports, 'load', { set: announceStart })
      open.call(process, module, path)
    }
    await library()
  },
}

function announceStart(): void {
  parentPort?.postMessage('begun')
  for (;;);
}

/** The port of ZRE. */
const BEACON_PORT = 5670

const programs: Record<string, Program> = {
  inproc,
  waiting,
  sending,
  firstInWorker,
  cloning,
  wrapping,
  many,
  ended,
  terminated,
  nested,
  binding,
  loading,
}

if (isMainThread) {
  const result = await programs[process.argv[2] ?? '']?.main()
  process.stdout.write(`${JSON.stringify(result)}\n`)
} else {
  const { program, data } = workerData as { program: string; data: unknown }
  parentPort?.postMessage(await programs[program]?.worker(data))
}
