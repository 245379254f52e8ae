import assert from 'node:assert/strict'
import { createHook } from 'node:async_hooks'
import { once } from 'node:events'
import { setImmediate } from 'node:timers/promises'
import { Dealer } from 'czmq'
import { collectUntil } from '../../../../test/helpers/gc.ts'
import { until } from '../../../../test/helpers/until.ts'
import {
  BadRequest,
  Busy,
  Cancelled,
  call,
  invoke,
  oneway,
  ping,
  type Remote,
  ServiceNotAvailable,
} from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { useServe } from '../helpers/serve.ts'
import { Stock } from '../helpers/stock.ts'

interface Untyped {
  [name: string]: (...args: unknown[]) => unknown
}

describe('limits', () => {
  const fixtures = useFixtures()
  const serve = useServe(fixtures)
  const { daemon: start, context } = fixtures

  it('a call beyond maxInFlight rejects with Busy', async () => {
    const daemon = await start({ maxInFlight: 2 })
    const gate = Promise.withResolvers<void>()
    daemon.provide('com.foo.gate', { wait: () => gate.promise })
    const proxy = context().connect<{ wait(): Promise<void> }>(daemon.address, 'com.foo.gate')
    const running = [proxy.wait(), proxy.wait()]
    await ping(proxy)
    await assert.rejects(async () => call(proxy, { retries: 0 }).wait(), Busy)
    gate.resolve()
    await Promise.all(running)
  })

  it('Busy carries a retry delay, and the client retries automatically after that delay', async () => {
    const daemon = await start({ maxInFlight: 1 })
    const gate = Promise.withResolvers<void>()
    let tried = 0
    daemon.provide('com.foo.gate', {
      wait: () => gate.promise,
      full: (retry: number) => {
        tried++
        throw new Busy('full', { retry })
      },
    })
    const proxy = context().connect<{ wait(): Promise<void>; full(retry: number): void }>(
      daemon.address,
      'com.foo.gate',
    )
    const running = proxy.wait()
    const next = proxy.wait()
    await assert.rejects(
      async () => call(proxy, { retries: 0 }).wait(),
      (error) => error instanceof Busy && error.retry === 100,
    )
    // By now the second call has been refused too
    gate.resolve()
    await Promise.all([running, next])
    await assert.rejects(async () => proxy.full(1), Busy)
    assert.equal(tried, 3)
    // A call does not wait for a retry beyond its timeout, or after it is cancelled
    await assert.rejects(async () => proxy.full(1e6), Busy)
    const leaving = new AbortController()
    const left = call(proxy, { timeout: 60_000, signal: leaving.signal }).full(30_000)
    await ping(proxy)
    leaving.abort()
    await assert.rejects(async () => left, Cancelled)
    assert.equal(tried, 5)
  })

  it('maxInFlight applies to one-way calls and to ZeroJSON 1.0 clients', async () => {
    const daemon = await start({ maxInFlight: 2 })
    const gate = Promise.withResolvers<void>()
    let begun = 0
    const wait = (): Promise<void> => {
      begun++
      return gate.promise
    }
    daemon.provide('com.foo.gate', { wait })
    const proxy = context().connect<{ wait(): Promise<void> }>(daemon.address, 'com.foo.gate')
    await ping(proxy)
    const warned = once(process, 'warning')
    for (let each = 0; each < 5; each++) oneway(proxy).wait()
    await ping(proxy)
    assert.match(
      String(await warned),
      /^DeliveryWarning: A one-way call was not executed: "Busy: More than 2 calls/,
    )
    assert.deepEqual([begun, daemon.statistics.running], [2, 2])
    await assert.rejects(async () => call(proxy, { retries: 0 }).wait(), Busy)
    const old = new Dealer({ linger: 0 })
    old.connect(daemon.address)
    for (let each = 0; each < 3; each++)
      await old.send(['', 'CALL', '{"interface":"com.foo.gate","method":"wait","args":[]}'])
    const [, command, json] = await old.receive()
    assert.deepEqual([String(command), JSON.parse(String(json)).code], ['FAIL', 9])
    // The refusal can arrive before the method of the previous call has started
    await until(() => begun === 4)
    assert.equal(daemon.statistics.running, 4)
    gate.resolve()
    for (let each = 0; each < 2; each++) assert.equal(String((await old.receive())[1]), 'OK')
    old.close()
    await until(() => daemon.statistics.running === 0)
    await proxy.wait()
  })

  it('maxInFlight applies per connection, even if a broker sends the calls of several clients over one connection', async () => {
    const daemon = await start({ maxInFlight: 3 })
    const gate = Promise.withResolvers<void>()
    daemon.provide('com.foo.gate', { wait: () => gate.promise })
    using proxy = new Dealer({ linger: 0 })
    proxy.connect(daemon.address)
    const ask = async (client: number, command: string, header: object): Promise<void> =>
      proxy.send([`client ${client}`, '', command, JSON.stringify(header)])
    const answer = async (): Promise<{ client: string; code: unknown; refused: unknown }> => {
      for (;;) {
        const [client, , command, json] = (await proxy.receive({ timeout: 20_000 })).map(String)
        const { code, refused } = JSON.parse(json ?? '') as Record<string, unknown>
        if (command !== 'PING') return { client: client ?? '', code, refused }
      }
    }
    for (let client = 1; client <= 4; client++) await ask(client, 'HELLO', { version: '2.0' })
    for (const client of [1, 2, 3])
      assert.deepEqual(await answer(), { client: `client ${client}`, code: 0, refused: undefined })
    assert.deepEqual(await answer(), { client: 'client 4', code: 9, refused: true })
    assert.equal(daemon.statistics.sessions, 3)
    const wait = { interface: 'com.foo.gate', method: 'wait', args: [] }
    for (const [client, id] of [
      [1, 1],
      [1, 2],
      [2, 1],
      [3, 1],
    ] as const)
      await ask(client, 'CALL', { id, ...wait })
    assert.deepEqual(await answer(), { client: 'client 3', code: 9, refused: undefined })
    // ZeroJSON 1.0 clients count towards the same limit
    await ask(5, 'CALL', wait)
    assert.deepEqual(await answer(), { client: 'client 5', code: 9, refused: undefined })
    // Another connection has its own limit
    const other = context().connect<{ wait(): Promise<void> }>(daemon.address, 'com.foo.gate')
    const waiting = other.wait()
    await ping(other)
    assert.equal(daemon.statistics.running, 4)
    gate.resolve()
    await waiting
    for (let each = 0; each < 3; each++) assert.equal((await answer()).code, 0)
    await ask(1, 'BYE', {})
    await ask(4, 'HELLO', { version: '2.0' })
    assert.deepEqual(await answer(), { client: 'client 4', code: 0, refused: undefined })
  })

  it('maxUnread defers the calls of a client that does not read its replies, until the client reads again', async () => {
    const daemon = await start({ maxUnread: 1e6 })
    let made = 0
    const page = (): string => {
      made++
      return 'x'.repeat(100_000)
    }
    async function* pages(): AsyncGenerator<string> {
      for (;;) yield page()
    }
    const notes: string[] = []
    const methods = { note: { oneway: true } }
    daemon.provide('com.foo.book', { page, pages, note: (text: string) => notes.push(text) }, { methods })
    interface Book {
      page(): string
      pages(): AsyncGenerator<string>
    }
    using silent = new Dealer({ linger: 0 })
    silent.connect(daemon.address)
    const say = (command: string, header: object): Promise<void> =>
      silent.send(['', command, JSON.stringify(header)])
    await say('HELLO', { version: '2.0' })
    for (let id = 1; id <= 100; id++)
      await say('CALL', { id, interface: 'com.foo.book', method: 'page', args: [] })
    await until(() => made + daemon.statistics.running === 100)
    assert(made <= 11, `${made} answers wait for who reads none`)
    // One-way methods are not deferred, whether they are sent as CALL or CAST
    const note = { interface: 'com.foo.book', method: 'note' }
    await say('CALL', { id: 101, ...note, args: ['called'] })
    await say('CAST', { ...note, args: ['cast'] })
    await until(() => notes.length === 2)
    assert.deepEqual([notes, made <= 11], [['called', 'cast'], true])
    // Other clients are still served, however much they request at once
    const honest = context().connect<Book>(daemon.address, 'com.foo.book')
    const answers = await Promise.all(Array.from({ length: 50 }, async () => honest.page()))
    assert.equal(answers.join('').length, 50 * 100_000)
    let read = 0
    for await (const each of honest.pages()) {
      assert.equal(each.length, 100_000)
      if (++read === 50) break
    }
    const answered = new Set<number>()
    while (answered.size < 101) {
      const [, command, json] = await silent.receive({ timeout: 20_000 })
      const { id, code } = JSON.parse(String(json)) as { id?: number; code?: number }
      if (String(command) === 'PING' && id !== undefined) await say('OK', { id, code: 0, result: null })
      if (String(command) === 'OK' && id !== undefined && code === 0) answered.add(id)
    }
    assert.equal(daemon.statistics.running, 0)
  })

  it('services queue callbacks to a client that does not read, and get Busy once the queue is full', async () => {
    const daemon = await start({ maxUnread: 1e6 })
    interface Listener {
      tell(text: string): string
    }
    const listening = Promise.withResolvers<{ listener: Remote<Listener> }>()
    const listen = (listener: Remote<Listener>): void => listening.resolve({ listener })
    daemon.provide('com.foo.news', { listen })
    using silent = new Dealer({ linger: 0 })
    silent.connect(daemon.address)
    const say = (command: string, header: object): Promise<void> =>
      silent.send(['', command, JSON.stringify(header)])
    const args = [{ $: 'ref', v: { object: 5 } }]
    await say('HELLO', { version: '2.0' })
    await say('CALL', { id: 1, interface: 'com.foo.news', method: 'listen', args })
    const patient = call((await listening.promise).listener, { timeout: 90_000 })
    const refused = new Set<number>()
    const told = Array.from({ length: 100 }, (_, index) =>
      patient.tell(`${index} `.padEnd(100_000)).catch((error: unknown) => {
        assert(error instanceof Busy)
        refused.add(index)
      }),
    )
    await setImmediate()
    assert.equal(refused.size, 80)
    const heard = async (): Promise<number> => {
      for (;;) {
        const [, command, json] = await silent.receive({ timeout: 20_000 })
        const { id, args } = JSON.parse(String(json)) as { id?: number; args?: string[] }
        if (String(command) === 'CALL' || String(command) === 'PING')
          await say('OK', { id, code: 0, result: 'heard' })
        if (String(command) === 'CALL') return Number.parseInt(args?.[0] ?? '', 10)
      }
    }
    for (let index = 0; index < 100 - refused.size; index++) assert.equal(await heard(), index)
    await Promise.all(told)
    // The queue has room again
    const last = patient.tell('100')
    assert.equal(await heard(), 100)
    assert.equal(await last, 'heard')
  })

  it("calls reject with ServiceNotAvailable after connectTimeout, each with its caller's stack trace", async () => {
    const com = context({ connectTimeout: 100 })
    const stacks: string[] = []
    const nobody = com.connect<{ run(): void }>('tcp://127.0.0.1:1', 'com.foo.nobody')
    const one = async (): Promise<void> => {
      await nobody.run()
    }
    const other = async (): Promise<void> => {
      await nobody.run()
    }
    for (const { status, reason } of (await Promise.allSettled([
      one(),
      other(),
    ])) as PromiseRejectedResult[]) {
      assert(status === 'rejected' && reason instanceof ServiceNotAvailable && reason.delivered === false)
      stacks.push(reason.stack ?? '')
    }
    assert.match(stacks[0] ?? '', /at async one /)
    assert.match(stacks[1] ?? '', /at async other /)
  })

  it('calls that exceed connectTimeout leak no timers', async () => {
    const com = context({ connectTimeout: 1 })
    const nobody = com.connect<{ run(): void }>('tcp://127.0.0.1:1', 'com.foo.nobody')
    const timers: WeakRef<object>[] = []
    const hook = createHook({
      init: (_id, type, _trigger, timer: object) => {
        if (type === 'Timeout') timers.push(new WeakRef(timer))
      },
    }).enable()
    for (let count = 0; count < 20; count++) await assert.rejects(async () => nobody.run())
    hook.disable()
    assert(timers.length > 20)
    await collectUntil(() => timers.filter((each) => each.deref() !== undefined).length < 10)
  })

  it('a call rejects with TypeError if an argument cannot be serialised', async () => {
    const daemon = await start()
    daemon.provide(Stock)
    const loose = context().connect<Untyped>(daemon.address, 'com.foo.stock')
    const circle: { self?: object } = {}
    circle.self = circle
    for (const value of [
      Symbol('x'),
      circle,
      new (class Foo {})(),
      new WeakMap(),
      { __proto__x: Symbol('y') },
    ])
      await assert.rejects(async () => loose.echo?.(value), TypeError)
    await assert.rejects(async () => loose.echo?.(JSON.parse('{"__proto__": 1}')), TypeError)
    assert.equal(BadRequest.name, 'BadRequest')
  })

  it('the stack limits the number of arguments', async () => {
    const { proxy } = await serve({ count: (...args: number[]) => args.length })
    await assert.rejects(invoke(proxy, 'count', new Array(300_000).fill(0)), /call stack/)
  })
})
