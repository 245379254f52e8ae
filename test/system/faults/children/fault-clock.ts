/**
 * A program whose wall clock jumps a day ahead and a day back while it works: `fault-clock <clock file>
 * <folder>`. It prints what each part has observed, and exits while a message lingers.
 */
import { writeFileSync, writeSync } from 'node:fs'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import {
  type Authenticator,
  Certificate,
  CertificateStore,
  curveClient,
  curveServer,
  Dealer,
  Publisher,
  Pull,
  Push,
  Router,
  types,
  zctx,
  zmq,
  zpoller,
  zsocket,
  zstr,
} from '../../../../src/index.ts'

const [, , clock = '', folder = ''] = process.argv
/** Nobody listens on the port of the discard protocol. */
const ABSENT_ENDPOINT = 'tcp://127.0.0.1:9'

/** Sets the clock offset. The file is memory-mapped, so it must be overwritten in place. */
function shiftClock(seconds: number): void {
  writeFileSync(clock, new Uint8Array(BigInt64Array.of(BigInt(seconds)).buffer), { flag: 'r+' })
}

function report(what: string, ...seen: unknown[]): void {
  writeSync(1, `${what}: ${seen.join(' ')}\n`)
}

function pause(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds))
}

/** Returns the duration of `step` in milliseconds. */
async function measureDuration(step: () => unknown): Promise<number> {
  const start = performance.now()
  await step()
  return Math.round(performance.now() - start)
}

/** Returns a context with a message that cannot be delivered. */
function createLingeringContext(milliseconds: number): ReturnType<typeof zctx.new> {
  const context = zctx.new()
  zctx.setLinger(context, milliseconds)
  const socket = zsocket.new(context, zmq.PUSH)
  zsocket.connect(socket, ABSENT_ENDPOINT)
  zstr.send(socket, 'to nobody')
  return context
}

async function heartbeats(seconds: number): Promise<void> {
  const options = {
    heartbeatInterval: 50,
    heartbeatTimeout: 20_000,
    heartbeatTimeToLive: 20_000,
    receiveHighWaterMark: 0,
  }
  const [router, dealer] = [new Router(options), new Dealer({ ...options, linger: 0 })]
  let breaks = 0
  for (const each of [router, dealer]) each.events.on('disconnect', () => breaks++)
  dealer.connect(await router.bind('tcp://127.0.0.1:*'))
  for (let round = 0; round < 20; round++) {
    if (round === 5) shiftClock(seconds)
    await dealer.send(String(round))
    await router.send(await router.receive())
    await dealer.receive()
    await pause(10)
  }
  report('connections broken', breaks)
  for (const each of [dealer, router]) each.close()
}

async function timeouts(seconds: number): Promise<void> {
  const pull = new Pull()
  setTimeout(() => shiftClock(seconds), 20)
  report(
    'a time-out of 100 ms',
    await measureDuration(() => pull.receive({ timeout: 100 }).catch(() => undefined)),
  )
  pull.close()
  const loop = new types.Loop()
  let calls = 0
  loop.timer(30, 3, () => {
    shiftClock(calls++ % 2 ? 0 : seconds)
  })
  report('three times 30 ms', await measureDuration(() => loop.run()))
  const context = zctx.new()
  const poller = zpoller.new(zsocket.new(context, zmq.PULL))
  const worker = new Worker(new URL(import.meta.url), { argv: [clock], workerData: { jump: seconds } })
  await new Promise((resolve) => worker.once('message', resolve))
  worker.postMessage('go')
  report('a poll of 150 ms', await measureDuration(() => zpoller.wait(poller, 150)))
  await new Promise((resolve) => worker.once('exit', resolve))
  context.destroy()
}

async function authentication(seconds: number): Promise<void> {
  const store = new CertificateStore(folder)
  const certificate = Certificate.generate()
  const pull = new Pull()
  const authenticator: Authenticator = curveServer(pull, { certificate, allow: store })
  authenticator.limit({ rate: 50 })
  const address = await pull.bind('tcp://127.0.0.1:*')
  const client = (mine: Certificate) => {
    const push = new Push({ linger: 0 })
    curveClient(push, { serverKey: certificate.publicKey, certificate: mine })
    return push
  }
  for (const at of [0, seconds]) {
    shiftClock(at)
    const mine = Certificate.generate()
    await store.add(mine)
    const push = client(mine)
    push.connect(address)
    await push.send('let in')
    await pull.receive()
    push.close()
    await store.remove(mine.publicKey)
    const refused = client(mine)
    const refusal = new Promise((resolve) => refused.events.once('handshake:error:auth', resolve))
    refused.connect(address)
    await refusal
    refused.close()
  }
  report('a client whose certificate comes and goes', 'let in, then refused')
  pull.close()
  authenticator.close()
}

/** Runs two workers: one waits for a lingering message, and the other blocks until it is terminated. */
async function workers(seconds: number): Promise<void> {
  const data = (linger: number) => ({ argv: [clock], workerData: { jump: seconds, linger } })
  const waiting = new Worker(new URL(import.meta.url), data(150))
  const elapsed = await new Promise((resolve) => waiting.once('message', resolve))
  report('a worker whose message lingers 150 ms', elapsed)
  const stuck = new Worker(new URL(import.meta.url), data(-1))
  await new Promise((resolve) => stuck.once('message', resolve))
  // There is no event for entering the call
  await pause(200)
  report('a worker is terminated', await measureDuration(() => stuck.terminate()))
}

/** Sets the clock while the main thread blocks, or while a message of this worker lingers. */
async function inWorker({ jump: seconds, linger }: { jump: number; linger?: number }): Promise<void> {
  if (linger === undefined) {
    parentPort?.once('message', () => setTimeout(() => shiftClock(seconds), 50))
    parentPort?.postMessage('ready')
    return
  }
  // Binds the C functions in advance
  createLingeringContext(0).destroy()
  shiftClock(seconds)
  if (linger < 0) parentPort?.postMessage('waits')
  const elapsed = await measureDuration(() => createLingeringContext(linger).destroy())
  parentPort?.postMessage(elapsed)
}

async function inMainThread(): Promise<void> {
  for (const day of [86_400, -86_400]) {
    shiftClock(0)
    const before = Date.now()
    shiftClock(day)
    report('the clock', Math.round((Date.now() - before) / 1000))
    for (const part of [heartbeats, timeouts, authentication, workers]) {
      shiftClock(0)
      await part(day)
    }
  }
  new Publisher().close()
  createLingeringContext(150)
  shiftClock(86_400)
  report('ends', 'now')
}

await (isMainThread ? inMainThread() : inWorker(workerData as { jump: number }))
