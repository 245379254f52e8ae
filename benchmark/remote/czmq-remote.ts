import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { setImmediate as turn } from 'node:timers/promises'
import type * as Remote from '@czmq/remote'
import { type Client, type Contestant, load, PROXY_COUNT, WORK_TIME_MS } from './contestant.ts'

interface Bench {
  add(a: number, b: number): number
  notify(listener: () => unknown, count: number): Promise<void>
  fire(): void
  fired(count: number): Promise<number>
  count(to: number): Generator<number>
  size(bytes: Uint8Array): number
  work(): number
}

/**
 * `--base` sets CZMQ_REMOTE to another build. That build has its own czmq, so certificates are passed as
 * paths. Do not import czmq here: the other build would then run with two copies of czmq, and the larger heap
 * would change its speed.
 */
const { batch, call, Context, Daemon, oneway } = await load<typeof Remote>(
  process.env.CZMQ_REMOTE ?? '@czmq/remote',
)

/** A schema without a library, whose size and speed would change the results. */
const NUMBER: Remote.Schema<number> = {
  '~standard': {
    version: 1,
    vendor: 'benchmark',
    validate: (value) => (typeof value === 'number' ? { value } : { issues: [{ message: 'not a number' }] }),
  },
}

/** The class of which the server creates an instance for each call. */
class Adder {
  add(a: number, b: number): number {
    return a + b
  }

  [Symbol.asyncDispose](): Promise<void> {
    return Promise.resolve()
  }
}

function makeBench(): Bench {
  let fires = 0
  let expected = Number.POSITIVE_INFINITY
  const all = new EventTarget()
  return {
    add: (a, b) => a + b,
    async notify(listener, count) {
      for (let each = 0; each < count; each++) await listener()
    },
    fire() {
      if (++fires === expected) all.dispatchEvent(new Event('all'))
    },
    async fired(count) {
      expected = count
      if (fires < count) await once(all, 'all')
      const received = fires
      fires = 0
      expected = Number.POSITIVE_INFINITY
      return received
    },
    *count(to) {
      for (let each = 0; each < to; each++) yield each
    },
    size: (bytes) => bytes.length,
    work() {
      const end = performance.now() + WORK_TIME_MS
      const memory = process.memoryUsage.rss()
      while (performance.now() < end);
      return memory
    },
  }
}

type Options = Pick<Remote.ContextOptions, 'context' | 'spin'>

const keys = process.env.BENCH_KEYS

const certificateOf = (end: string): { certificate?: string } =>
  keys ? { certificate: `${keys}/${end}` } : {}

class RemoteClient implements Client {
  readonly #com: Remote.Context
  readonly #address: string
  readonly #bench: Remote.Remote<Bench>
  #checked: Remote.Remote<Pick<Bench, 'add'>> | undefined
  #perCall: Remote.Remote<Pick<Bench, 'add'>> | undefined

  constructor(address: string, options: Options) {
    this.#com = new Context({ timeout: 60_000, ...options, ...certificateOf('client') })
    this.#address = address
    this.#bench = this.#com.connect<Bench>(address, 'bench')
  }

  add(a: number, b: number): Promise<number> {
    return this.#bench.add(a, b)
  }

  addChecked(a: number, b: number): Promise<number> {
    this.#checked ??= this.#com.connect<Pick<Bench, 'add'>>(this.#address, 'checked')
    return this.#checked.add(a, b)
  }

  addOnNewInstance(a: number, b: number): Promise<number> {
    this.#perCall ??= this.#com.connect<Pick<Bench, 'add'>>(this.#address, 'percall')
    return this.#perCall.add(a, b)
  }

  async callbacks(count: number): Promise<number> {
    let received = 0
    await this.#bench.notify(() => void received++, count)
    return received
  }

  batch(count: number): Promise<number[]> {
    return batch(this.#bench, (each) => Array.from({ length: count }, (_, index) => each.add(index, 1)))
  }

  async oneway(count: number): Promise<number> {
    const cast = oneway(this.#bench)
    for (let each = 1; each <= count; each++) {
      cast.fire()
      if (each % 1000 === 0) await turn()
    }
    return this.#bench.fired(count)
  }

  async stream(count: number): Promise<number> {
    let seen = 0
    for await (const _ of this.#bench.count(count)) seen++
    return seen
  }

  size(bytes: Uint8Array): Promise<number> {
    return this.#bench.size(bytes)
  }

  work(timeout: number): Promise<number> {
    return call(this.#bench, { timeout }).work()
  }

  adders(count: number): ((a: number, b: number) => Promise<number>)[] {
    return Array.from({ length: count }, (_, index) => {
      const proxy = this.#com.connect<{ add(a: number, b: number): number }>(this.#address, `many.m${index}`)
      return (a: number, b: number) => proxy.add(a, b)
    })
  }

  close(): unknown {
    return this.#com.close()
  }
}

/** Returns a contestant whose server and client both use `options`. */
export const createContestant = (options: Options): Contestant => ({
  async serve(address) {
    const daemon = await Daemon.start({ address, ...options, ...certificateOf('server') })
    daemon.provide('bench', makeBench())
    const schema = { args: [NUMBER, NUMBER] }
    daemon.provide('checked', { add: (a: number, b: number) => a + b }, { methods: { add: { schema } } })
    daemon.provide('percall', Adder, { instance: 'percall', methods: { add: {} } })
    for (let each = 0; each < PROXY_COUNT; each++)
      daemon.provide(`many.m${each}`, { add: (a: number, b: number) => a + b })
    return keys ? `${daemon.address}#${readFileSync(`${keys}/server.z85`, 'utf8')}` : daemon.address
  },
  connect: async (address) => new RemoteClient(address, options),
})

export const contestant: Contestant = createContestant(
  process.env.SPIN ? { spin: Number(process.env.SPIN) } : {},
)
