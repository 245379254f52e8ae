import assert from 'node:assert/strict'
import { channel, tracingChannel } from 'node:diagnostics_channel'
import { until } from '../../../test/helpers/until.ts'
import {
  AccessDenied,
  BadRequest,
  type CallEvent,
  type CallLogEntry,
  type Context,
  call,
  callback,
  callLog,
  current,
  type Daemon,
  Demo,
  Echo,
  introspect,
  invoke,
  METRICS,
  method,
  prometheusText,
  provides,
  RemoteError,
  type Schema,
  type ServeEvent,
  TokenAuthenticator,
} from '../src/index.ts'
import { deferred, useFixtures } from './helpers/fixtures.ts'

/** Creates a Standard Schema, as validation libraries do. */
function schema<Value>(text: string, check: (value: unknown) => value is Value): Schema<Value> {
  return {
    '~standard': {
      version: 1,
      vendor: 'the tests',
      validate: async (value) =>
        check(value) ? { value } : { issues: [{ message: text, path: ['here', { key: 0 }] }] },
    },
  }
}

const isPrice = schema('must be positive', (value): value is number => typeof value === 'number' && value > 0)
const trimmed: Schema<string> = {
  '~standard': { version: 1, vendor: 'the tests', validate: (value) => ({ value: String(value).trim() }) },
}

describe('arguments and results with schemas', () => {
  const { daemon: start, context } = useFixtures()

  const shop = async (): Promise<{ order(name: string, price?: number): unknown }> => {
    const daemon = await start()
    daemon.provide(
      'com.foo.shop',
      { order: (name: string, price: number = 1) => (price === 13 ? -1 : [name, price]) },
      {
        methods: {
          order: { schema: { args: [trimmed, null], result: schema('must be a list', Array.isArray) } },
        },
      },
    )
    daemon.provide(
      'com.foo.strict',
      { pay: (price: number) => price },
      { methods: { pay: { schema: { args: [isPrice] } } } },
    )
    const com = context()
    const strict = com.connect<{ pay(price: unknown): number }>(daemon.address, 'com.foo.strict')
    assert.equal(await strict.pay(1), 1)
    await assert.rejects(strict.pay(-1), (error: RemoteError) => {
      assert(error instanceof BadRequest)
      assert.deepEqual(error.data, { issues: [{ path: '0.here.0', message: 'must be positive' }] })
      assert.match(error.message, /'pay' does not take these arguments: 0\.here\.0: must be positive/)
      return true
    })
    return com.connect<{ order(name: string, price?: number): unknown }>(daemon.address, 'com.foo.shop')
  }

  it('are transformed by the schema, or rejected if they are invalid', async () => {
    const { order } = await shop()
    assert.deepEqual(await order('  book '), ['book', 1])
    await assert.rejects(async () => order('book', 13), { code: 1, message: /returned an invalid result/ })
  })

  it("use the schema's default for a missing argument, or the method's default if the schema has none", async () => {
    const daemon = await start()
    const euro: Schema<string> = {
      '~standard': {
        version: 1,
        vendor: 'the tests',
        validate: (value) => ({ value: String(value ?? 'EUR') }),
      },
    }
    const schema = { args: [null, isPrice, euro] }
    const pay = (what: string, price: number = 5, currency: string = 'USD'): string =>
      `${what} ${price} ${currency}`
    daemon.provide('com.foo.till', { pay }, { methods: { pay: { schema } } })
    const till = context().connect<{ pay: typeof pay }>(daemon.address, 'com.foo.till')
    assert.equal(await till.pay('book'), 'book 5 EUR')
    assert.equal(await till.pay('book', undefined, 'CHF'), 'book 5 CHF')
    assert.equal(await invoke(till, 'pay', { what: 'pen', currency: 'CHF' }), 'pen 5 CHF')
    await assert.rejects(invoke(till, 'pay', { what: 'pen', price: null }), { name: 'BadRequest' })
    const strict = { pay: (price: unknown) => price }
    daemon.provide('com.foo.strict', strict, { methods: { pay: { schema: { args: [isPrice] } } } })
    const needed = context().connect<{ pay(price?: number): unknown }>(daemon.address, 'com.foo.strict')
    await assert.rejects(async () => needed.pay(), { name: 'BadRequest', message: /must be positive/ })
  })
})

describe('interface versions', () => {
  const { daemon: start, context } = useFixtures()

  @provides('com.foo.old', { version: '1.4' })
  class Old {
    @method who(): string {
      return 'old'
    }
  }

  it("are compatible if the service has the same major version as 'wants' and is not older", async () => {
    const daemon = await start()
    daemon.provide(Old)
    daemon.provide('com.foo.none', { who: () => 'none' })
    const com = context()
    const old = com.connect<Old>(daemon.address, 'com.foo.old', { wants: '1.2' })
    assert.equal(await old.who(), 'old')
    assert.equal((await introspect(old)).version, '1.4')
    for (const wants of ['1.4.0', '1', '1.3.9']) assert.equal(await call(old, { wants }).who(), 'old')
    for (const wants of ['2', '1.5', '1.4.1', '0', 'x', ''])
      await assert.rejects(call(old, { wants }).who(), {
        code: 4,
        message: `The interface com.foo.old has version 1.4 here, but ${wants} is required`,
      })
    const none = com.connect<Old>(daemon.address, 'com.foo.none', { wants: '1' })
    await assert.rejects(none.who(), { message: /has no version here/ })
  })
})

describe('invoke()', () => {
  const { daemon: start, context } = useFixtures()

  it('takes arguments by position or by name, and reads and sets attributes', async () => {
    @provides('com.foo.counter')
    class Counter {
      @method accessor count = 1
      @method add(one: number, other: number = 10): number {
        return one + other
      }
    }
    const daemon = await start()
    daemon.provide(Counter)
    const counter = context().connect<Counter>(daemon.address, 'com.foo.counter')
    assert.equal(await invoke(counter, 'add', [1, 2]), 3)
    assert.equal(await invoke(counter, 'add', { other: 5, one: 1 }), 6)
    assert.equal(await invoke(counter, 'add', { one: 1 }), 11)
    assert.equal(await invoke(counter, '.count'), 1)
    await invoke(counter, '=count', [7])
    assert.equal(await counter.count, 7)
    await assert.rejects(invoke(counter, 'add', { once: 1 }), { message: /did you mean 'one'/ })
  })
})

describe('a method decorated with @callback', () => {
  const { daemon: start, context } = useFixtures()

  it('reports its errors to both the local handler and the caller', async () => {
    const seen: unknown[] = []
    class Listener {
      @callback((error) => seen.push(error)) heard(text: string): string {
        if (text === '') throw new RangeError('nothing was said')
        return `heard ${text}`
      }
    }
    const daemon = await start()
    daemon.provide('com.foo.speaker', {
      speak: (listener: { heard(text: string): Promise<string> }, text: string) => listener.heard(text),
    })
    const speaker = context().connect<{ speak(listener: object, text: string): Promise<string> }>(
      daemon.address,
      'com.foo.speaker',
    )
    assert.equal(await speaker.speak(new Listener(), 'it'), 'heard it')
    assert.deepEqual(seen, [])
    await assert.rejects(speaker.speak(new Listener(), ''), { type: 'RangeError' })
    assert.match(String(seen[0]), /nothing was said/)
    assert.equal(seen.length, 1)
  })
})

describe('token authentication', () => {
  const { daemon: start, context } = useFixtures()
  let people: TokenAuthenticator
  let validated: number
  let daemon: Daemon
  let com: Context

  interface Hall {
    who(): string
    ask(address: string): string
  }

  const hall = (own: () => Context): Hall => ({
    who: () => current().user?.name ?? 'nobody',
    ask: (address) => own().connect<Hall>(address, 'com.foo.hall').who() as unknown as string,
  })

  beforeEach(async () => {
    validated = 0
    people = new TokenAuthenticator({
      verify: (name, password) => (password === `${name}'s` ? { name, roles: ['trader'] } : null),
    })
    const validate = (token: string): ReturnType<TokenAuthenticator['validate']> => {
      validated++
      return people.validate(token)
    }
    daemon = await start({ authentication: { policy: 'required', validate } })
    daemon.provide(people)
    daemon.provide(
      'com.foo.hall',
      hall(() => com),
    )
    daemon.provide(
      'com.foo.lobby',
      { who: () => current().user?.name ?? 'nobody' },
      { authentication: 'never' },
    )
    com = context()
  })

  it('accepts only tokens that the authenticator has issued', async () => {
    const proxy = com.connect<Hall>(daemon.address, 'com.foo.hall')
    await assert.rejects(proxy.who(), { name: 'AccessDenied', message: /needs a token/ })
    await assert.rejects(com.authenticate('ada', 'guess', daemon.address), AccessDenied)
    assert.equal(com.token, null)
    await com.authenticate('ada', "ada's", daemon.address)
    assert.deepEqual(await Promise.all([proxy.who(), proxy.who()]), ['ada', 'ada'])
    assert.equal(validated, 1)
    assert.deepEqual(await com.user(daemon.address), { name: 'ada', roles: ['trader'] })
    com.token = 'forged'
    await assert.rejects(proxy.who(), { name: 'AccessDenied' })
    com.token = null
    await assert.rejects(proxy.who(), { name: 'AccessDenied' })
  })

  it('can be waived or required for each interface', async () => {
    assert.equal(await com.connect<Hall>(daemon.address, 'com.foo.lobby').who(), 'nobody')
    const open = await start({ authentication: { validate: (token) => people.validate(token) } })
    open.provide('com.foo.hall', { who: () => current().user?.name ?? 'nobody' })
    open.provide('com.foo.vault', { who: () => current().user?.name }, { authentication: 'required' })
    assert.equal(await com.connect<Hall>(open.address, 'com.foo.hall').who(), 'nobody')
    await assert.rejects(com.connect<Hall>(open.address, 'com.foo.vault').who(), AccessDenied)
    const { token } = await people.authenticate('ada', "ada's")
    assert.equal(await call(com.connect<Hall>(open.address, 'com.foo.vault'), { token }).who(), 'ada')
    const plain = await start()
    assert.throws(() => plain.provide('x', { a: () => 1 }, { authentication: 'required' }), {
      name: 'ConfigurationError',
    })
  })

  it('rejects revoked and expired tokens', async () => {
    const short = new TokenAuthenticator({ verify: (name) => ({ name, roles: [] }), lifetime: 0 })
    const { token: old } = await short.authenticate('ada', '')
    assert.throws(() => short.validate(old), AccessDenied)
    const { token } = await people.authenticate('ada', "ada's")
    assert.equal(people.validate(token).name, 'ada')
    assert.equal(people.revoke(token), true)
    assert.throws(() => people.validate(token), AccessDenied)
    await assert.rejects(people.authenticate(1 as never, 1), AccessDenied)
  })

  it("lets a service forward its caller's token in nested calls with 'delegate'", async () => {
    const delegating = context({ delegate: true })
    const front = await start({ authentication: { validate: (token) => people.validate(token) } })
    front.provide(
      'com.foo.hall',
      hall(() => delegating),
    )
    const strict = await start({ authentication: { validate: (token) => people.validate(token) } })
    strict.provide(
      'com.foo.hall',
      hall(() => context()),
    )
    await com.authenticate('ada', "ada's", daemon.address)
    const proxy = com.connect<Hall>(front.address, 'com.foo.hall')
    assert.equal(await proxy.ask(daemon.address), 'ada')
    delegating.token = (await people.authenticate('the service', "the service's")).token
    assert.equal(await proxy.ask(daemon.address), 'ada', "the caller's token comes first")
    const nobody = context().connect<Hall>(front.address, 'com.foo.hall')
    await assert.rejects(async () => nobody.ask(daemon.address), { name: 'AccessDenied' })
    const other = com.connect<Hall>(strict.address, 'com.foo.hall')
    await assert.rejects(async () => other.ask(daemon.address), { name: 'AccessDenied' })
  })

  it('works with ZeroJSON 1.0 clients', async () => {
    const options = { version: '1.0' } as const
    await com.authenticate('ada', "ada's", daemon.address)
    assert.equal(await com.connect<Hall>(daemon.address, 'com.foo.hall', options).who(), 'ada')
    com.token = 'forged'
    await assert.rejects(com.connect<Hall>(daemon.address, 'com.foo.hall', options).who(), { code: 5 })
  })
})

describe('traces', () => {
  const { daemon: start, context } = useFixtures()
  const trace = { traceparent: '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01', tracestate: 'a=1' }

  const chain = async (): Promise<{ address: string; com: Context }> => {
    const [inner, outer, com] = [await start(), await start(), context()]
    inner.provide('com.foo.inner', { trace: () => [current().trace, current().correlationId] })
    outer.provide('com.foo.outer', {
      trace: async () => {
        const nested = com.connect<{ trace(): unknown }>(inner.address, 'com.foo.inner')
        return [await nested.trace(), [current().trace, current().correlationId]]
      },
    })
    return { address: outer.address, com }
  }

  it('are propagated with calls and nested calls', async () => {
    const { address, com } = await chain()
    const outer = com.connect<{ trace(): Promise<unknown[][]> }>(address, 'com.foo.outer')
    const [inner, first] = await call(outer, { trace }).trace()
    assert.deepEqual(inner, first)
    assert.deepEqual({ ...(first?.[0] as object) }, trace)
    assert.equal((await outer.trace())[0]?.[0], undefined)
    const nonsense = { traceparent: '00-xyz' }
    assert.equal((await call(outer, { trace: nonsense }).trace())[0]?.[0], undefined)
  })

  it('are published on diagnostics channels, where a subscriber can set the trace of a call', async () => {
    const { address, com } = await chain()
    const seen: string[] = []
    const calls = tracingChannel<unknown, CallEvent>('czmq:remote:call')
    const serves = tracingChannel<unknown, ServeEvent>('czmq:remote:serve')
    const onCall = {
      start: (event: CallEvent) => {
        seen.push(`call ${event.interface}.${event.method}`)
        event.trace ??= trace
      },
      asyncEnd: (event: CallEvent) => seen.push(`called ${event.interface}.${event.method}`),
    }
    const onServe = {
      start: (event: ServeEvent) =>
        seen.push(`serve ${event.interface} ${event.trace?.traceparent.slice(3, 7)}`),
      error: (event: ServeEvent) => seen.push(`failed ${String(event.error)}`),
    }
    calls.subscribe(onCall as never)
    serves.subscribe(onServe as never)
    try {
      const outer = com.connect<{ trace(): Promise<unknown[][]>; typo(): void }>(address, 'com.foo.outer')
      const [inner] = await outer.trace()
      assert.deepEqual({ ...(inner?.[0] as object) }, trace)
      await assert.rejects(outer.typo())
    } finally {
      calls.unsubscribe(onCall as never)
      serves.unsubscribe(onServe as never)
    }
    assert.equal(channel('tracing:czmq:remote:call:start').hasSubscribers, false)
    assert.deepEqual(seen.slice(0, 6), [
      'call com.foo.outer.trace',
      'serve com.foo.outer 0af7',
      'call com.foo.inner.trace',
      'serve com.foo.inner 0af7',
      'called com.foo.inner.trace',
      'called com.foo.outer.trace',
    ])
    assert.match(seen.join('\n'), /failed MethodNotFound/)
  })
})

describe('daemon metrics and logs', () => {
  const { daemon: start, context } = useFixtures()

  it('record the number, outcome and duration of calls for each method', async () => {
    const { promise, resolve } = deferred<string>()
    const daemon = await start({ metrics: true })
    daemon.provide('com.foo.stock', {
      price: (symbol: string) => (symbol === '?' ? null : fail()),
      wait: () => promise,
    })
    function fail(): never {
      throw new RemoteError('none', { code: 1404 })
    }
    const com = context()
    const stock = com.connect<{ price(symbol: string): unknown; wait(): string }>(
      daemon.address,
      'com.foo.stock',
    )
    await stock.price('?')
    await stock.price('?')
    await assert.rejects(async () => stock.price('"'))
    for (const made of ['up', 'by', 'callers']) await assert.rejects(invoke(stock, made), { code: 2 })
    const waiting = stock.wait()
    await until(() => daemon.metrics().some((each) => each.inFlight === 1))
    const of = (name: string): unknown => {
      const found = daemon.metrics().find((each) => each.method === name)
      return (
        found && [found.calls, found.errors, found.inFlight, found.buckets.reduce((sum, each) => sum + each)]
      )
    }
    assert.deepEqual(of('price'), [3, { 1: 1 }, 0, 3])
    assert.deepEqual(of('wait'), [0, {}, 1, 0])
    assert.deepEqual(of(''), [3, { 2: 3 }, 0, 3])
    resolve('done')
    await waiting
    const read = await com.connect<{ read(): object[] }>(daemon.address, METRICS).read()
    assert.equal(read.length, daemon.metrics().length)
    const text = prometheusText([{ service: '/a"b\\', methods: daemon.metrics() }])
    assert.match(
      text,
      /^czmq_remote_calls_total\{service="\/a\\"b\\\\",interface="com\.foo\.stock",method="price"\} 3$/m,
    )
    assert.match(text, /^czmq_remote_errors_total\{.*method="price",code="1"\} 1$/m)
    assert.match(text, /^czmq_remote_call_seconds_bucket\{.*method="price",le="\+Inf"\} 3$/m)
    assert.deepEqual((await start()).metrics(), [])
  })

  it('include each call and its correlation id if callLog is installed', async () => {
    const entries: CallLogEntry[] = []
    const daemon = await start()
    daemon.use(callLog((entry) => entries.push(entry)))
    const echo = context().connect<Echo>(daemon.address, 'org.czmq.echo')
    daemon.provide(new Echo())
    const { correlationId } = await echo.who()
    await assert.rejects(echo.fault() as unknown as Promise<void>)
    assert.deepEqual(
      entries.map((each) => [each.interface, each.method, each.error]),
      [
        ['org.czmq.echo', 'who', undefined],
        ['org.czmq.echo', 'fault', 'TypeError: this is a fault'],
      ],
    )
    assert.equal(entries[0]?.correlationId, correlationId)
  })
})

describe('the demo services', () => {
  const { daemon: start, context } = useFixtures()

  it('provide methods that echo, throw, stream, wait and invoke a callback', async () => {
    const { promise: noted, resolve: note } = deferred<string>()
    const { promise: ended, resolve: shutdown } = deferred()
    const daemon = await start()
    daemon.provide(new Echo({ note, shutdown: () => shutdown() }))
    daemon.provide(Demo)
    const com = context()
    const echo = com.connect<Echo>(daemon.address, 'org.czmq.echo')
    assert.deepEqual(await echo.echo(new Map([['a', 1n]])), new Map([['a', 1n]]))
    await assert.rejects(echo.error('oh') as unknown as Promise<void>, { code: 1000, data: { text: 'oh' } })
    await assert.rejects(echo.fault() as unknown as Promise<void>, { type: 'TypeError' })
    await echo.onewaySlow('later')
    assert.equal(await noted, 'later')
    const items: number[] = []
    for await (const each of echo.generator(3, 1)) items.push(each)
    assert.deepEqual(items, [0, 1, 2])
    assert.deepEqual([await echo.nan(), await echo.inf()], [Number.NaN, Number.POSITIVE_INFINITY])
    assert.equal(await echo.callBack((value) => `got ${String(value)}`, 1), 'got 1')
    await assert.rejects(call(echo, { signal: AbortSignal.timeout(20) }).slow(60_000), { name: 'Cancelled' })
    assert.equal(await echo.slow(1), 'finally')
    await echo.shutdown()
    await ended
    const demo = com.connect<Demo>(daemon.address, 'org.pycom.demo', { version: '1.0' })
    assert.deepEqual(await invoke(demo, 'echo', { x: 1, y: [2] }), { x: 1, y: [2] })
    await assert.rejects(invoke(demo, 'throw', { x: 1 }), { code: 1, message: '{"x":1}' })
  })
})
