import assert from 'node:assert/strict'
import { setImmediate } from 'node:timers/promises'
import { until } from '../../../../test/helpers/until.ts'
import {
  type Context,
  type ContextOptions,
  current,
  type DaemonOptions,
  oneway,
  ping,
} from '../../src/index.ts'
import { CountingLine, type Interception } from '../helpers/counting-line.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { collect } from '../helpers/serve.ts'

interface Fault {
  createInterception(line: CountingLine, com: Context): Interception
  daemon?: Partial<DaemonOptions>
  client?: ContextOptions
}

/** Faults that the program must not notice. */
const BREAKS: Record<string, Fault> = {
  'is lost with its connection': { createInterception: (line) => () => line.reset() },
  'is the last of its connection': { createInterception: () => (message, to) => void to.end(message) },
}

const DEPARTURES: Record<string, Fault> = {
  'is passed while the client closes': {
    createInterception: (_, com) => (message, to) => {
      to.write(message)
      void com.close()
    },
  },
  'is lost, and the client never returns': {
    createInterception: (line, com) => () => {
      line.cut()
      void com.close()
    },
    daemon: { linger: 0, heartbeat: { interval: 20, timeout: 60_000 } },
    // Otherwise, closing would wait for the confirmation of one-way calls
    client: { linger: 0 },
  },
}

const ITEMS = [1, 2, 3]

/** Yields each item in its own event loop iteration, and so in its own message. */
async function* count(): AsyncGenerator<number, string> {
  for (const each of ITEMS) {
    await setImmediate()
    yield await setImmediate(each)
  }
  return 'total'
}

async function readReturnValue(stream: AsyncIterator<unknown>): Promise<unknown[]> {
  const values: unknown[] = []
  for (;;) {
    const { done, value } = await stream.next()
    values.push(value)
    if (done) return values
  }
}

function createService() {
  const gate = Promise.withResolvers<void>()
  /** For each resource or instance, how often it was released. */
  const releases: number[] = []
  /** What each run of a method has read from its upload. */
  const uploads: Promise<unknown>[] = []
  const open = (): (() => void) => {
    const index = releases.push(0) - 1
    return () => void releases.splice(index, 1, (releases[index] ?? 0) + 1)
  }
  const lock = async (): Promise<void> => {
    await gate.promise
    current().track({ close: open() })
  }
  const read = (items: AsyncIterable<unknown>): Promise<unknown> => {
    const reading = collect(items).catch(String)
    uploads.push(reading)
    return reading
  }
  class Log {
    readonly #close = open()
    write(): void {}
    [Symbol.dispose](): void {
      this.#close()
    }
  }
  const methods = {
    lock,
    count,
    async *lockInGenerator() {
      yield 0
      yield await lock()
    },
    put: read,
    putLater: (items: AsyncIterable<number>) => void gate.promise.then(() => read(items)),
    putReturnValue: readReturnValue,
  }
  return { gate, releases, uploads, methods, Log }
}

describe('a conversation of which one message', () => {
  const { also, context, daemon: start } = useFixtures()

  async function connect(fault: Fault) {
    const { methods, Log, ...service } = createService()
    const daemon = await start(fault.daemon)
    const idempotent = { idempotent: true }
    daemon.provide('com.foo.it', methods, { methods: { put: idempotent, putLater: idempotent } })
    const perSession = { instance: 'session', methods: { write: {} } } as const
    daemon.provide('com.foo.slow', Log, { ...perSession, create: () => methods.lock().then(() => new Log()) })
    daemon.provide('com.foo.late', Log, {
      ...perSession,
      create: () => service.gate.promise.then(() => new Log()),
    })
    daemon.provide('com.foo.held', Log, perSession)
    daemon.use((each, next) => (each.interface === 'com.foo.held' ? service.gate.promise.then(next) : next()))
    const line = also(new CountingLine(daemon.address))
    const [address, com] = [await line.start(), context({ patience: 60_000, ...fault.client })]
    const proxy = com.connect<typeof methods>(address, 'com.foo.it')
    const log = (name: string) => com.connect<InstanceType<typeof Log>>(address, name)
    await ping(proxy)
    return { ...service, com, daemon, line, log, proxy }
  }
  type Bed = Awaited<ReturnType<typeof connect>>

  /** Runs a conversation once for each of its messages, with the fault at that message. */
  async function runAtEachMessage(
    fault: Fault,
    talk: (bed: Bed) => Promise<void>,
    check?: (bed: Bed) => Promise<void>,
  ): Promise<void> {
    for (let number = 1, isReached = true; isReached; number++) {
      const bed = await connect(fault)
      bed.line.interceptAt(number, fault.createInterception(bed.line, bed.com))
      try {
        await talk(bed)
        isReached = bed.line.stopCounting()
        await check?.(bed)
      } catch (cause) {
        throw new Error(`At message ${number}: ${String(cause)}`, { cause })
      }
      assert.ok(isReached || number > 2, 'the messages are counted')
      await bed.com.close()
      await bed.daemon.close()
    }
  }

  const acquisitions: Record<string, (bed: Bed) => unknown> = {
    'a method tracks': ({ proxy }) => proxy.lock(),
    'a one-way call tracks': ({ proxy }) => oneway(proxy).lock(),
    'a generator tracks': ({ proxy }) => collect(proxy.lockInGenerator()),
    'a factory tracks and creates': ({ log }) => log('com.foo.slow').write(),
    'a factory creates for a one-way call': ({ log }) => oneway(log('com.foo.late')).write(),
    'a call creates after waiting in a hook': ({ log }) => oneway(log('com.foo.held')).write(),
  }

  /** Lets the call wait for two round trips, or else until its session has ended. */
  async function acquire(bed: Bed, begin: (bed: Bed) => unknown): Promise<void> {
    const { daemon, gate, proxy } = bed
    const outcome = Promise.allSettled([begin(bed)])
    await ping(proxy)
      .then(() => ping(proxy))
      .catch(() => until(() => daemon.statistics.sessions === 0))
    gate.resolve()
    await outcome
  }

  async function checkReleased({ com, daemon, proxy, releases }: Bed): Promise<void> {
    // Without a connection, the daemon would not learn that the client has closed
    await Promise.allSettled([ping(proxy)])
    await com.close()
    await until(() => daemon.statistics.sessions + daemon.statistics.running === 0)
    await until(() => !releases.includes(0), { description: 'all resources and instances to be released' })
    assert.deepEqual(releases, Array(releases.length).fill(1))
  }

  for (const [what, fault] of Object.entries({ ...BREAKS, ...DEPARTURES }))
    describe(what, () => {
      for (const [name, begin] of Object.entries(acquisitions))
        it(`releases what ${name}`, () =>
          runAtEachMessage(fault, (bed) => acquire(bed, begin), checkReleased))

      if (!(what in BREAKS)) return

      it('runs an idempotent upload once, with all its items', () =>
        runAtEachMessage(fault, async ({ proxy, uploads }) => {
          assert.deepEqual(await proxy.put(count()), ITEMS)
          assert.deepEqual(await Promise.all(uploads), [ITEMS])
        }))

      it('runs an idempotent upload once if its items are read after the reply', () =>
        runAtEachMessage(fault, async ({ gate, proxy, uploads }) => {
          await proxy.putLater(count())
          gate.resolve()
          await until(() => uploads.length > 0)
          assert.equal(uploads.length, 1)
          assert.deepEqual(await uploads[0], ITEMS)
        }))

      it("delivers the return value of a service's generator", () =>
        runAtEachMessage(fault, async ({ proxy }) => {
          assert.deepEqual(await readReturnValue(await proxy.count()), [...ITEMS, 'total'])
        }))

      it("delivers the return value of a client's generator", () =>
        runAtEachMessage(fault, async ({ proxy }) => {
          assert.deepEqual(await proxy.putReturnValue(count()), [...ITEMS, 'total'])
        }))
    })
})
