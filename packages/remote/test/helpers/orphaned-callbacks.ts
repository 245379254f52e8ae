// Lets calls with callbacks fail during outages. Prints the warnings as JSON: first those of correct programs,
// and then those of one mistake. Usage: `orphaned-callbacks.ts MISTAKE`.
import assert from 'node:assert/strict'
import { EventEmitter, once } from 'node:events'
import { setImmediate } from 'node:timers/promises'
import { Forwarder } from '../../../../test/helpers/forwarder.ts'
import { Context, Daemon, expose, Nameserver, ping } from '../../src/index.ts'

type Listener = (event: string) => unknown

const LOCAL = { address: 'tcp://127.0.0.1:*', heartbeat: { timeout: 60_000 } }
const CLIENT = { timeout: 60_000, connectTimeout: 60_000, patience: 0, heartbeat: LOCAL.heartbeat }
const warnings: string[] = []
process.removeAllListeners('warning').on('warning', (warning: Error & { code?: string }) => {
  warnings.push(`${warning.code} ${String(warning)}`)
})

async function connect(name: string = 'com.foo.it') {
  const [steps, listeners] = [new EventEmitter(), [] as Listener[]]
  const wait = (): Promise<unknown> => {
    steps.emit('begun')
    return once(steps, 'go')
  }
  const service = {
    listen: (listener: Listener) => void listeners.push(listener),
    async follow(listener: Listener) {
      listeners.push(listener)
      await wait()
    },
    followObject: (object: { hear: Listener }) => service.follow((event) => object.hear(event)),
    async job(progress: Listener) {
      await wait()
      await progress('done')
    },
    async emitLater() {
      await wait()
      await listeners[0]?.('news')
    },
    async borrow(listener: Listener) {
      await wait()
      ;(listener as Listener & Disposable)[Symbol.dispose]()
    },
  }
  const daemon = await Daemon.start(LOCAL)
  daemon.provide(name, service)
  const line = new Forwarder(daemon.address)
  const proxy = new Context(CLIENT).connect<typeof service>(await line.start(), name)
  await ping(proxy)
  const heard: string[] = []
  return {
    proxy,
    heard,
    listeners,
    createListener: (): Listener => (event) => void heard.push(event),
    emit: (event: string, to: Iterable<Listener> = listeners) =>
      Promise.all([...to].map((each) => each(event))),
    /** Resolves when a call is running. */
    async begin(make: () => PromiseLike<unknown>) {
      await Promise.race([once(steps, 'begun'), make()])
    },
    /** Lets the running calls end. */
    async finish() {
      steps.emit('go')
      while (daemon.statistics.running > 0) await ping(proxy)
      await ping(proxy)
    },
    /** Lets a running call fail, and resumes the session. */
    async lose(make: () => PromiseLike<unknown>) {
      const failure = assert.rejects(async () => make(), { name: 'ConnectionLost' })
      await once(steps, 'begun')
      line.cut()
      await failure
      line.restore()
      await ping(proxy)
    },
  }
}

/** Lets an idempotent call move to another service, while its first run continues. */
async function moveIdempotentCall(): Promise<void> {
  const { address: nameserver } = await Nameserver.start(LOCAL)
  const runs: { line: Forwarder; progress: Listener }[] = []
  for (const name of ['a', 'b']) {
    const line = new Forwarder()
    const daemon = await Daemon.start({
      ...LOCAL,
      nameserver,
      service: `/${name}`,
      advertise: await line.start(),
    })
    line.backends = [daemon.address]
    const job = (progress: Listener): unknown =>
      runs.push({ line, progress }) === 1 ? new Promise(() => line.cut()) : 'result'
    daemon.provide('com.foo.job', { job }, { methods: { job: { idempotent: true } } })
    await daemon.registered
  }
  const proxy = await new Context({ ...CLIENT, nameserver }).locate<{ job(progress: Listener): string }>(
    'com.foo.job',
  )
  assert.equal(await proxy.job(() => 'heard'), 'result')
  runs[0]?.line.restore()
  assert.equal(await runs[0]?.progress('late'), 'heard')
}

type Program = (bed: Awaited<ReturnType<typeof connect>>) => Promise<void>

/** Each program hears one event for each that was sent. */
const CORRECT: Record<string, Program> = {
  async 'a failed call emits to the listener of a successful call'({ proxy, createListener, lose, finish }) {
    await proxy.listen(createListener())
    await lose(() => proxy.emitLater())
    await finish()
  },
  async 'a service keeps the same listener in a Set'({
    proxy,
    createListener,
    lose,
    begin,
    emit,
    listeners,
  }) {
    const listener = createListener()
    await lose(() => proxy.follow(listener))
    await begin(() => proxy.follow(listener))
    await emit('news', new Set(listeners))
  },
  async 'a failed call releases the listener of a successful call'({
    proxy,
    createListener,
    lose,
    finish,
    emit,
  }) {
    const listener = createListener()
    await proxy.listen(listener)
    await lose(() => proxy.borrow(listener))
    await finish()
    await emit('news')
  },
}

const MISTAKES: Record<string, Program> = {
  async listener({ proxy, createListener, lose, begin, emit }) {
    await lose(() => proxy.follow(createListener()))
    await begin(() => proxy.follow(createListener()))
    await emit('first')
    await emit('second')
  },
  async object({ proxy, createListener, lose, emit }) {
    await lose(() => proxy.followObject(expose({ hear: createListener() })))
    await emit('first')
    await emit('second')
  },
  async sameListener({ proxy, createListener, lose, begin, emit }) {
    const listener = createListener()
    await lose(() => proxy.follow(listener))
    await begin(() => proxy.follow(listener))
    await emit('first')
    await emit('second')
  },
  async sameProgress({ proxy, createListener, lose, begin, finish }) {
    const progress = createListener()
    await lose(() => proxy.job(progress))
    await begin(() => proxy.job(progress))
    await finish()
  },
}

async function print(heard: string[]): Promise<void> {
  await setImmediate()
  console.log(JSON.stringify({ heard, warnings }))
}

for (const [name, program] of Object.entries(CORRECT)) {
  const bed = await connect()
  await program(bed)
  await setImmediate()
  assert.deepEqual({ name, heard: bed.heard, warnings }, { name, heard: ['news'], warnings: [] })
}
await moveIdempotentCall()
const builtIn = await connect('org.czmq.device')
await builtIn.lose(() => builtIn.proxy.job(builtIn.createListener()))
await builtIn.finish()
await print(builtIn.heard)

const bed = await connect()
await MISTAKES[process.argv[2] ?? '']?.(bed)
await print(bed.heard)
