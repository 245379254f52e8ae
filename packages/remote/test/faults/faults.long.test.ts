import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { Certificate, Router } from 'czmq'
import { temporaryFolder } from '../../../../test/helpers/folder.ts'
import { Forwarder } from '../../../../test/helpers/forwarder.ts'
import { collectGarbage } from '../../../../test/helpers/gc.ts'
import { itOnLinux } from '../../../../test/helpers/linux.ts'
import { Random } from '../../../../test/helpers/random.ts'
import { itWithSharedClock, SharedClock } from '../../../../test/helpers/shared-clock.ts'
import { skipWithout } from '../../../../test/helpers/skip.ts'
import { until } from '../../../../test/helpers/until.ts'
import {
  Busy,
  ConnectionLost,
  Context,
  type ContextOptions,
  call,
  type Daemon,
  type DaemonOptions,
  expose,
  Nameserver,
  ping,
  type Remote,
  RemoteError,
  Timeout,
} from '../../src/index.ts'
import { freeAddress } from '../helpers/address.ts'
import { blockEventLoop } from '../helpers/block.ts'
import { LONG_TIMEOUTS, useFixtures } from '../helpers/fixtures.ts'
import { estimateGrowth, type Memory, measureMemory } from '../helpers/memory.ts'
import { Network } from '../helpers/network.ts'
import { Program, RUNNER, startTypeScript } from '../helpers/programs.ts'
import type { Faults } from './fault-worker.ts'

/** Whether to run the larger versions of the tests, as `npm test -- remote-faults` does. */
const IS_LONG_RUN = process.env.REMOTE_FAULTS === 'long'
const WORKER = join(import.meta.dirname, 'fault-worker.ts')
const HEARTBEAT = { interval: 200, timeout: 60_000 }
/** Only for tests with the shared clock, because a stalled process would exceed this timeout. */
const SHORT_HEARTBEAT = { interval: 200, timeout: 2000 }
/** The outcome of a one-way call, which may not have been executed yet. */
const ONEWAY_SENT = 'told'

const readPeakMemory = (pid: number | undefined): number =>
  1024 * Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1])

/** Prints memory growth for the documentation. */
function printMemoryGrowth(what: string, client: number, service: number): void {
  const [here, there] = [client, service].map((each) => Math.round(each / 2 ** 20))
  if (IS_LONG_RUN)
    console.log(`      ${what}: the client's memory grows by ${here} MiB, the service's by ${there} MiB`)
}

describe('@czmq/remote under faults', function () {
  this.timeout(IS_LONG_RUN ? 600_000 : 180_000)
  const { daemon: start, context, also } = useFixtures()
  let folder = ''
  let journal = ''

  beforeEach(() => {
    folder = temporaryFolder()
    journal = join(folder, 'journal')
    writeFileSync(journal, '')
  })

  const worker = (address = 'tcp://127.0.0.1:*', options: Partial<DaemonOptions> = {}): Program =>
    also(startTypeScript(WORKER, [address, journal, JSON.stringify(options)]))
  const client = (options: ContextOptions = {}): Context => context({ heartbeat: HEARTBEAT, ...options })
  const done = (): string[] => readFileSync(journal, 'utf8').split('\n').slice(0, -1)

  itOnLinux('settles all 10,000 calls in flight when their service is killed', async () => {
    const peer = worker()
    const address = await peer.readLine()
    const faults = client({ patience: 100 }).connect<Faults>(address, 'com.foo.faults')
    await ping(faults)
    const [mine, theirs] = [readPeakMemory(process.pid), await faults.peak()]
    const flying = Array.from({ length: 10_000 }, () => call(faults, { timeout: 100_000 }).never())
    const settled = Promise.allSettled(flying)
    await ping(faults)
    printMemoryGrowth(
      '10 000 calls in flight',
      readPeakMemory(process.pid) - mine,
      (await faults.peak()) - theirs,
    )
    peer.process.kill('SIGKILL')
    const reasons = (await settled).map((each) => each.status === 'rejected' && each.reason)
    assert(reasons.every((each) => each instanceof ConnectionLost && each.delivered === 'unknown'))
  })

  it('executes every call at most once, and every call that gets a reply exactly once', async () => {
    const peers = [worker(await freeAddress())]
    const address = await (peers[0] as Program).readLine()
    const forwarder = also(new Forwarder(address))
    const com = client({ patience: 60_000, timeout: 60_000, connectTimeout: 60_000 })
    const faults = com.connect<Faults>(await forwarder.start(), 'com.foo.faults')
    await ping(faults)
    const random = new Random(20_260_720)
    const answers = new Map<string, Promise<unknown>>()
    for (let round = 0; round < (IS_LONG_RUN ? 60 : 12); round++) {
      for (let each = 0; each < 20; each++) {
        const token = `${round}.${each}`
        const answer = [
          () => faults.mark(token),
          () => faults.slowly(token, random.below(20)),
          () => faults.tell(token).then(() => ONEWAY_SENT),
        ][random.below(3)]?.() as Promise<unknown>
        answers.set(
          token,
          answer.catch((error: unknown) => error),
        )
      }
      await new Promise((resolve) => setTimeout(resolve, random.below(30)))
      forwarder.cut()
      if (round % 6 === 3) {
        await peers.at(-1)?.close()
        peers.push(worker(address))
        await peers.at(-1)?.readLine()
      }
      forwarder.restore()
      if (random.below(2)) await ping(faults, { timeout: 60_000 })
    }
    const outcomes = await Promise.all(
      [...answers].map(async ([token, answer]) => ({ token, outcome: await answer })),
    )
    const made = done()
    assert.equal(new Set(made).size, made.length, 'a call was made twice')
    assert(outcomes.some(({ outcome }) => outcome === ONEWAY_SENT))
    const wrong = outcomes.filter(({ outcome }) => typeof outcome !== 'number' && outcome !== ONEWAY_SENT)
    assert(wrong.every(({ outcome }) => outcome instanceof ConnectionLost))
    assert(outcomes.every(({ token, outcome }) => typeof outcome !== 'number' || made.includes(token)))
    assert(wrong.length < outcomes.length / 2, `${wrong.length} calls were lost`)
  })

  it('detects a network partition on both sides, and resumes waiting calls afterwards', async function () {
    const network = Network.make()
    if (!network) return skipWithout(this, 'network namespaces')
    also(network)
    const run = (host: 'a' | 'b', file: string, args: string[]): Program => {
      const [ip, ...on] = network.on(host)
      const path = join(import.meta.dirname, file)
      return also(new Program(ip, [...on, process.execPath, RUNNER, path, ...args]))
    }
    also(new SharedClock())
    const options = JSON.stringify({ heartbeat: SHORT_HEARTBEAT })
    const serving = run('a', 'fault-worker.ts', [`tcp://${network.address}:*`, journal, options])
    const asking = run('b', 'fault-client.ts', [await serving.readLine(), String(SHORT_HEARTBEAT.timeout)])
    assert.equal(await asking.readLine(), 'ready')
    for (const each of ['patient slowly one 1', 'impatient slowly two 1']) asking.writeLine(each)
    assert.deepEqual(
      new Set([await asking.readLine(), await asking.readLine()]),
      new Set(['one ok', 'two ok']),
    )
    asking.writeLine('patient read stream 300')
    asking.writeLine('patient held three')
    asking.writeLine('impatient held four')
    await until(() => done().length === 4)
    network.disconnect()
    serving.process.kill('SIGUSR2')
    assert.equal(await asking.readLine(), 'four ConnectionLost')
    network.reconnect()
    assert.deepEqual(
      new Set([await asking.readLine(), await asking.readLine()]),
      new Set(['stream ok', 'three ok']),
    )
    assert.deepEqual(done().sort(), ['four', 'one', 'three', 'two'])
  })

  itOnLinux('copies a large attachment once at its sender, and holds it once at its receiver', async () => {
    const size = IS_LONG_RUN ? 2 ** 30 : 3 * 2 ** 26
    const peer = worker(`ipc://${folder}/endpoint`)
    const com = client({ timeout: 300_000 })
    const faults = com.connect<Faults>(await peer.readLine(), 'com.foo.faults')
    await faults.size(new Uint8Array(1000))
    const bytes = new Uint8Array(size).fill(1)
    const [mine, theirs] = [readPeakMemory(process.pid), await faults.peak()]
    assert.equal(await faults.size(bytes), size)
    const [sending, taking] = [readPeakMemory(process.pid) - mine, (await faults.peak()) - theirs]
    printMemoryGrowth(`an attachment of ${size / 2 ** 20} MiB`, sending, taking)
    // Copied parts stay in memory until they are garbage-collected
    assert(taking < 1.5 * size, 'it is in memory twice where it comes')
    assert(sending < 1.5 * size, 'the sender copies it more than once')
  })

  it('retries calls on another service if the first one is busy', async () => {
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const gate = Promise.withResolvers<void>()
    const counts = [0, 0]
    for (const index of [0, 1]) {
      const daemon = await start({ nameserver: names.address, maxInFlight: 3 })
      const count = async (): Promise<void> => {
        counts[index] = (counts[index] ?? 0) + 1
        await gate.promise
      }
      daemon.provide('com.foo.gate', { count })
      await daemon.registered
    }
    const com = client({ nameserver: names.address })
    const proxy = await com.locate<{ count(): Promise<void> }>('com.foo.gate', { balance: 'random' })
    const flying = Array.from({ length: 6 }, () => proxy.count())
    await until(() => counts[0] === 3 && counts[1] === 3)
    await assert.rejects(async () => proxy.count(), Busy)
    gate.resolve()
    await Promise.all(flying)
    assert.deepEqual(counts, [3, 3])
  })

  it('does not retry a call on another service if the Busy error came from a nested call', async () => {
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const full = await start()
    full.provide('com.foo.store', {
      take: () => {
        throw new Busy('the store is full')
      },
    })
    let paid = 0
    for (const _ of [0, 1]) {
      const daemon = await start({ nameserver: names.address })
      const store = client().connect<{ take(): void }>(full.address, 'com.foo.store')
      const pay = async (isByUs: boolean): Promise<void> => {
        paid++
        // Simulate another library, in which code 13 has a different meaning
        if (!isByUs) throw Object.assign(new Error('internal'), { code: 13 })
        await store.take()
      }
      daemon.provide('com.foo.till', { pay })
      await daemon.registered
    }
    const till = await client({ nameserver: names.address }).locate<{ pay(isByUs: boolean): void }>(
      'com.foo.till',
    )
    await assert.rejects(async () => till.pay(true), Busy)
    assert.equal(paid, 1)
    await assert.rejects(async () => till.pay(false), { name: 'RemoteError', code: 1 })
    assert.equal(paid, 2)
  })

  it('sends a pipelined call to the service that ran the first call, and rejects it if the first call fails', async () => {
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const daemons: Daemon[] = []
    for (const which of [0, 1]) {
      const daemon = await start({ nameserver: names.address })
      const order = (isThere: boolean): object => {
        if (!isThere) throw new RangeError('sold out')
        return expose({ which: () => which })
      }
      daemon.provide('com.foo.desk', { order, later: async () => Promise.resolve(false).then(order) })
      await daemon.registered
      daemons.push(daemon)
    }
    const desk = await client({ nameserver: names.address }).locate<{
      order(isThere: boolean): { which(): number }
      later(): Promise<{ which(): number }>
    }>('com.foo.desk', { balance: 'roundRobin' })
    const both = async (): Promise<number[]> => [
      await desk.order(true).which(),
      await desk.order(true).which(),
    ]
    assert.deepEqual((await both()).sort(), [0, 1])
    const soldOut = { type: 'RangeError', message: 'sold out' }
    await assert.rejects(async () => desk.order(false).which(), soldOut)
    await assert.rejects(async () => desk.later().which(), soldOut)
    await setImmediate()
    daemons[0]?.unprovide('com.foo.desk')
    assert.deepEqual(await both(), [1, 1])
  })

  it('finds a killed service after it restarts on another port', async () => {
    const [root, service] = [Certificate.generate(), Certificate.generate()]
    await service.save(join(folder, 'service'))
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', certificate: root }))
    const nameserver = `${names.address}#${root.publicKey}`
    const peer = (address?: string): Program =>
      worker(address, { nameserver, certificate: join(folder, 'service') })
    const first = peer(await freeAddress())
    const before = await first.readLine()
    const com = client({ nameserver, patience: 100, cache: 0 })
    const faults = await com.locate<Faults>('com.foo.faults')
    assert.equal(await faults.mark('before'), first.process.pid)
    const flying = faults.slowly('lost', 60_000)
    await until(() => done().length === 2)
    await first.close()
    await assert.rejects(async () => flying, ConnectionLost)
    const second = peer()
    assert.notEqual(await second.readLine(), before)
    const answer = call(faults, { timeout: 100_000 }).mark('after')
    assert.equal(await answer, second.process.pid)
    assert.deepEqual(done(), ['before', 'lost', 'after'])
  })

  itWithSharedClock('does not mistake a client with a blocked event loop for dead', async () => {
    const peer = worker(undefined, { heartbeat: SHORT_HEARTBEAT })
    const faults = client({ heartbeat: SHORT_HEARTBEAT, patience: 0 }).connect<Faults>(
      await peer.readLine(),
      'com.foo.faults',
    )
    const flying = faults.slowly('once', 2000)
    await ping(faults)
    blockEventLoop(2500)
    assert.equal(await flying, peer.process.pid)
    assert.deepEqual(done(), ['once'])
  })

  it('leaks nothing when clients connect and disconnect, cleanly or not', async () => {
    const names = also(
      startTypeScript(join(import.meta.dirname, '../helpers/nameserver.ts'), ['tcp://127.0.0.1:*']),
    )
    const nameserver = await names.readLine()
    const address = await worker(undefined, { nameserver, linger: 100 }).readLine()
    const forwarder = also(new Forwarder(address))
    const through = await forwarder.start()
    const observer = client().connect<Faults>(address, 'com.foo.faults')
    const visit = async (isLost: boolean): Promise<void> => {
      const com = new Context({ ...LONG_TIMEOUTS, heartbeat: HEARTBEAT, nameserver, patience: 0 })
      const faults = isLost
        ? com.connect<Faults>(through, 'com.foo.faults')
        : await com.locate<Faults>('com.foo.faults')
      assert.equal(await faults.size(new Uint8Array(3 * 2 ** 20)), 3 * 2 ** 20)
      const stream = await faults.ticks(100)
      await stream.next()
      const lent = await faults.lend()
      const left = assert.rejects(async () => faults.never(), RemoteError)
      assert.equal(await lent.use(), 1)
      if (isLost) forwarder.cut()
      await com.close()
      await left
      forwarder.restore()
    }
    // V8 discards the bytecode of functions that stay unused for several collections. Discard that of earlier
    // tests now
    for (let each = 0; each < 12; each++) collectGarbage()
    const held: Record<string, Memory[]> = { client: [], daemon: [], nameserver: [] }
    for (let round = 0; round < (IS_LONG_RUN ? 200 : 16); round++) {
      for (const isLost of [false, true, false]) await visit(isLost)
      await until(async () => (await observer.statistics()).sessions === 1)
      names.writeLine('memory')
      held.nameserver?.push(JSON.parse(await names.readLine()) as Memory)
      held.daemon?.push(await observer.memory())
      held.client?.push(await measureMemory())
    }
    for (const [who, samples] of Object.entries(held)) {
      // Ignore the warm-up, in which code is compiled and caches fill
      const later = samples.slice(samples.length / 4)
      const grown = (what: keyof Memory): number => estimateGrowth(later.map((each) => each[what]))
      const all = [grown('heap'), grown('external'), grown('descriptors')] as const
      // A leaked connection would take 18 kB on each side, and 5 descriptors
      const most = IS_LONG_RUN ? 2000 : 20_000
      assert(all[0] < most && all[1] < most && all[2] < 0.5, `${who} grows by ${all} each time`)
    }
  })

  for (const secure of [false, true])
    it(`does not execute a call that timed out before it started${secure ? ', with CURVE' : ''}`, async () => {
      const certificate = Certificate.generate()
      if (secure) await certificate.save(join(folder, 'own'))
      const peer = worker(undefined, secure ? { certificate: join(folder, 'own') } : {})
      const address = `${await peer.readLine()}${secure ? `#${certificate.publicKey}` : ''}`
      const faults = client().connect<Faults>(address, 'com.foo.faults')
      const busy = faults.busy(join(folder, 'free'))
      await until(() => done().length === 1)
      await assert.rejects(async () => call(faults, { timeout: 100 }).mark('late'), Timeout)
      writeFileSync(join(folder, 'free'), '')
      await busy
      assert.equal(await faults.mark('in time'), peer.process.pid)
      assert.deepEqual(done(), ['busy', 'in time'])
    })

  it('rejects expired calls with Timeout, without delaying other calls', async () => {
    const peer = worker()
    const faults = client().connect<Faults>(await peer.readLine(), 'com.foo.faults')
    await ping(faults)
    const slow = Promise.allSettled(Array.from({ length: 100 }, () => call(faults, { timeout: 300 }).never()))
    assert.equal(await faults.mark('quick'), peer.process.pid)
    const outcomes = await slow
    assert(outcomes.every((each) => each.status === 'rejected' && each.reason instanceof Timeout))
  })
})

describe('misbehaving peers in separate processes', function () {
  this.timeout(180_000)
  const programs: Program[] = []
  let com: Context
  let address: string
  let faults: Remote<Faults>
  let other: Program

  const begin = (file: string, ...args: string[]): Program => {
    const made = startTypeScript(join(import.meta.dirname, file), args)
    programs.push(made)
    return made
  }
  before(async () => {
    const options = JSON.stringify({ maxUnread: 4e6 })
    address = await begin('fault-worker.ts', 'tcp://127.0.0.1:*', '/dev/null', options).readLine()
    com = new Context({ ...LONG_TIMEOUTS, heartbeat: HEARTBEAT, patience: 60_000 })
    faults = com.connect<Faults>(address, 'com.foo.faults')
    other = begin('fault-client.ts', address)
    assert.equal(await other.readLine(), 'ready')
  })
  after(async () => {
    await com.close()
    for (const each of programs) await each.close()
  })

  itOnLinux(
    'clients that send garbage and never read cause no crash, memory growth or delay for others',
    async () => {
      const before = await faults.peak()
      const client = begin('../helpers/garbage.ts', address)
      const [said] = await Promise.all([
        client.readLine(),
        (async () => {
          for (let each = 0; each < 500; each++) assert.equal(await faults.size(new Uint8Array(each)), each)
        })(),
      ])
      assert.equal(said, 'done')
      // Most of the 4500 calls without a session are deferred or dropped. Their replies would take 330 MB
      await until(async () => {
        const { malformed, running } = await faults.statistics()
        return malformed + running >= 3000
      })
      const grown = (await faults.peak()) - before
      assert(grown < 220e6, `its memory has grown by ${grown} bytes`)
      await client.close()
    },
  )

  it('a client that stops reading a stream pauses its producer, and blocks no other client', async () => {
    other.writeLine('patient leave left 0')
    assert.equal(await other.readLine(), 'left ok')
    for (let each = 0; each < 50; each++) await ping(faults)
    const made = await faults.made()
    assert(made < 30, `${made} were made for who has read one`)
    await assert.rejects(async () => call(faults, { timeout: 0 }).made(), Timeout)
  })

  it('a call completes and releases its resources even if its proxy is garbage-collected', async () => {
    other.writeLine('patient forget forgotten 200')
    assert.equal(await other.readLine(), 'forgotten ok')
  })

  it('a daemon that sends garbage does not crash the client, and all calls settle', async () => {
    using router = new Router({ linger: 0 })
    const garbage = await router.bind('tcp://127.0.0.1:*')
    const serving = answerGarbage(router)
    other.writeLine(`patient any ${garbage} ${IS_LONG_RUN ? 100 : 10}`)
    assert.equal(await other.readLine(), `${garbage} ok`)
    router.close()
    await serving
  })
})

async function answerGarbage(router: Router): Promise<void> {
  const random = new Random(20_260_721)
  const commands = 'OK FAIL ITEM END NEXT CANCEL CALL DROP PING BATCH X '.split(' ')
  const fields = 'id code result error seq values refs method object meta calls'.split(' ')
  const values = '1 2 0 -1 null "x" [] {} {"$":"ref","v":{"stream":1}} {"$":1} [[1'.split(' ')
  const one = (list: string[]): string => list[random.below(list.length)] as string
  const garbage = (): string =>
    `{${Array.from({ length: random.below(5) }, () => `"${one(fields)}":${one(values)}`)}}`
  for await (const [id] of router) {
    if (!id) continue
    router.trySend([id, '', 'OK', '{"code":0,"session_id":"x","boot":"y"}'])
    for (let each = 0; each < 200; each++)
      router.trySend([
        id,
        random.below(20) ? '' : 'x',
        one(commands),
        garbage(),
        ...(random.below(8) ? [] : ['frame']),
      ])
  }
}
