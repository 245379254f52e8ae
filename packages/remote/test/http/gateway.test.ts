import assert from 'node:assert/strict'
import { once } from 'node:events'
import { connect } from 'node:net'
import { until } from '../../../../test/helpers/until.ts'
import { HttpGateway, type HttpGatewayOptions } from '../../src/http.ts'
import { Busy, current, Demo, Echo, idempotent, method, provides, RemoteError } from '../../src/index.ts'
import { TestBed } from '../../src/testing.ts'
import { LONG_TIMEOUTS } from '../helpers/fixtures.ts'

const shopEvents: string[] = []

@provides('com.foo.shop')
class Shop {
  @method accessor open = 7
  @method @idempotent price(symbol: string, count: number = 1): string {
    return `${count} ${symbol}`
  }
  @method @idempotent all(): unknown {
    return {
      big: 12n,
      map: new Map([['a', 1]]),
      set: new Set([1]),
      bytes: Buffer.from('hi'),
      date: new Date(0),
    }
  }
  @method @idempotent bytes(): Uint8Array {
    return Uint8Array.of(1, 2, 255)
  }
  @method sell(count: number = 1): string {
    shopEvents.push('sold')
    return `${count} sold`
  }
  @method size(body: Uint8Array): number {
    return body.length
  }
  @method @idempotent object(): Shop {
    return this
  }
  @method @idempotent busy(): void {
    throw new Busy('too much')
  }
  @method @idempotent user(): void {
    throw new RemoteError('<b>no</b>', { code: 1404, data: { why: 1 } })
  }
  @method @idempotent context(): unknown {
    const { correlationId, trace, caller } = current()
    return { correlationId, trace, token: caller.token }
  }
  @method @idempotent async *endless(): AsyncGenerator<number> {
    try {
      for (let each = 0; ; each++) yield each
    } finally {
      shopEvents.push('endless ended')
    }
  }
  @method @idempotent async *seldom(): AsyncGenerator<string> {
    const { signal } = current()
    yield 'welcome'
    await once(signal, 'abort')
    shopEvents.push('seldom ended')
  }
  @method @idempotent async *broken(): AsyncGenerator<number> {
    yield 1
    throw new RemoteError('broken', { code: 1001 })
  }
  @method @idempotent wait(): Promise<void> {
    const { signal } = current()
    shopEvents.push('waiting')
    return new Promise((resolve) =>
      signal.addEventListener('abort', () => resolve(void shopEvents.push('stopped'))),
    )
  }
}

describe('the HTTP gateway', () => {
  let bed: TestBed
  let gateway: HttpGateway

  const start = async (options: Partial<HttpGatewayOptions> = {}): Promise<string> => {
    await gateway?.close()
    gateway = await HttpGateway.start({ context: bed.context, ...options })
    return gateway.url
  }

  const ask = async (
    path: string,
    options: RequestInit = {},
  ): Promise<{ status: number; value: unknown }> => {
    const answer = await fetch(`${gateway.url}${path}`, options)
    return { status: answer.status, value: await answer.json() }
  }

  const post = (path: string, body: unknown, headers: Record<string, string> = {}): ReturnType<typeof ask> =>
    ask(path, {
      method: 'POST',
      body: JSON.stringify(body),
      headers: { 'content-type': 'application/json', ...headers },
    })

  before(async () => {
    bed = await TestBed.start({ context: LONG_TIMEOUTS, daemon: { metrics: true } })
    bed.daemon.provide(Shop)
    bed.daemon.provide(new Echo())
    await bed.daemon.registered
  })

  beforeEach(async () => {
    shopEvents.length = 0
    await start()
  })

  after(async () => {
    await gateway.close()
    await bed.close()
  })

  it('takes arguments from the query or the body, by name or by position', async () => {
    assert.deepEqual(await ask('call/com.foo.shop/price?symbol=ZMQ&count=2'), { status: 200, value: '2 ZMQ' })
    assert.deepEqual(await post('call/com.foo.shop/price', { symbol: 'ZMQ' }), {
      status: 200,
      value: '1 ZMQ',
    })
    assert.deepEqual(await post('call/com.foo.shop/price', ['A', 3]), { status: 200, value: '3 A' })
    const form = new URLSearchParams({ symbol: 'Ü & =', count: '4' })
    const answer = await fetch(`${gateway.url}call/com.foo.shop/price`, { method: 'POST', body: form })
    assert.equal(await answer.json(), '4 Ü & =')
    assert.deepEqual(await ask('call/com.foo.shop/open'), { status: 200, value: 7 })
  })

  it('keeps all digits of an integer in the query that exceeds Number.MAX_SAFE_INTEGER', async () => {
    for (const id of ['1234567890123456789', '-1234567890123456789', '9007199254740993'])
      assert.deepEqual(await ask(`call/com.foo.shop/price?symbol=${id}`), { status: 200, value: `1 ${id}` })
  })

  it('allows GET for attributes and idempotent methods, and requires POST for other methods', async () => {
    const answer = await fetch(`${gateway.url}call/com.foo.shop/sell?count=2`)
    assert.deepEqual([answer.status, answer.headers.get('allow')], [405, 'POST, OPTIONS'])
    assert.match(String(((await answer.json()) as { error: string }).error), /use POST, .*'sell' idempotent/)
    const oneway = { headers: { 'x-czmq-options': 'oneway' } }
    assert.equal((await fetch(`${gateway.url}call/com.foo.shop/sell`, oneway)).status, 405)
    assert.deepEqual(shopEvents, [])
    assert.deepEqual(await post('call/com.foo.shop/sell', { count: 2 }), { status: 200, value: '2 sold' })
    assert.equal((await ask('call/com.foo.shop/introspect')).status, 200)
  })

  it("gives the same result for repeated requests if the 'names' RegExp has the g and y flags", async () => {
    await start({ names: /^com\.foo/gy })
    for (let each = 0; each < 3; each++)
      assert.equal((await ask('call/com.foo.shop/price?symbol=1')).status, 200)
  })

  it('converts BigInt, Map, Set and Date to JSON, and returns bytes unchanged', async () => {
    assert.deepEqual((await ask('call/com.foo.shop/all')).value, {
      big: '12',
      map: [['a', 1]],
      set: [1],
      bytes: 'aGk=',
      date: '1970-01-01T00:00:00.000Z',
    })
    const bytes = await fetch(`${gateway.url}call/com.foo.shop/bytes`)
    assert.equal(bytes.headers.get('content-type'), 'application/octet-stream')
    assert.deepEqual([...new Uint8Array(await bytes.arrayBuffer())], [1, 2, 255])
    const size = await ask('call/com.foo.shop/size', {
      method: 'POST',
      body: new Uint8Array(1000),
      headers: { 'content-type': 'application/octet-stream' },
    })
    assert.deepEqual(size, { status: 200, value: 1000 })
    assert.equal((await ask('call/com.foo.shop/object')).status, 501)
  })

  it('reports failures with an HTTP status and an error code, and suggests a name for a misspelt method', async () => {
    const failure = async (path: string, status: number, expected: object): Promise<void> => {
      const answer = await ask(path)
      assert.equal(answer.status, status, path)
      assert.deepEqual({ ...(answer.value as object), ...expected }, answer.value, path)
    }
    await failure('call/com.foo.shop/prise', 404, {
      code: 2,
      error: "Method 'prise' not found in interface com.foo.shop; did you mean 'price'?",
    })
    await failure('call/com.foo.shopp/price', 404, { code: 3 })
    await failure('call/com.foo.shop/price', 400, {
      code: 4,
      error: "Method 'price' requires argument 'symbol'",
    })
    await failure('call/com.foo.shop/busy', 503, { code: 9 })
    await failure('call/com.foo.shop/user', 500, { code: 1404, error: '<b>no</b>', data: { why: 1 } })
    await failure('call/org.pycom.nameserver/list', 404, {})
    await failure('call/com.foo.shop/.open', 404, {})
    await failure('call/com.foo.shop/=open', 404, {})
    await failure('call/com.foo.shop/%E0%A4%A', 400, {})
    await failure('call/com.foo.shop/price?constructor=1', 400, {})
    await failure('elsewhere', 404, {})
    assert.equal((await post('call/com.foo.shop/price', 1)).status, 400)
    assert.equal(
      (await post('call/com.foo.shop/price', { symbol: { constructor: { prototype: 1 } } })).status,
      400,
    )
    const text = { method: 'POST', body: '{', headers: { 'content-type': 'application/json' } }
    assert.equal((await ask('call/com.foo.shop/price', text)).status, 400)
    const xml = { method: 'POST', body: '<a/>', headers: { 'content-type': 'text/xml' } }
    assert.equal((await ask('call/com.foo.shop/price', xml)).status, 415)
    const put = await fetch(`${gateway.url}services`, { method: 'PUT' })
    assert.deepEqual([put.status, put.headers.get('allow')], [405, 'GET, HEAD, POST, OPTIONS'])
    await start({ timeout: 1000 })
    await failure('call/com.foo.shop/wait', 504, { code: 7 })
  })

  it('streams NDJSON, or server-sent events on request, and reports how the stream ended', async () => {
    const lines = await fetch(`${gateway.url}call/org.czmq.echo/generator?count=3`)
    assert.match(lines.headers.get('content-type') ?? '', /x-ndjson/)
    assert.equal(await lines.text(), '0\n1\n2\n')
    const accept = { headers: { accept: 'text/event-stream' } }
    const events = await fetch(`${gateway.url}call/org.czmq.echo/generator?count=2`, accept)
    assert.equal(await events.text(), 'data: 0\n\ndata: 1\n\nid: end\nevent: end\ndata: null\n\n')
    const broken = await fetch(`${gateway.url}call/com.foo.shop/broken`)
    const failure = '{"code":1001,"type":"RemoteError","error":"broken"}'
    assert.equal(await broken.text(), `1\n{"$failure":${failure}}\n`)
    const brokenEvents = await fetch(`${gateway.url}call/com.foo.shop/broken`, accept)
    assert.equal(await brokenEvents.text(), `data: 1\n\nid: end\nevent: failure\ndata: ${failure}\n\n`)
  })

  it('cancels streams and calls when the client disconnects, and applies backpressure', async () => {
    const abort = new AbortController()
    const answer = await fetch(`${gateway.url}call/com.foo.shop/endless`, { signal: abort.signal })
    const reader = answer.body?.getReader()
    await reader?.read()
    const before = process.memoryUsage().rss
    abort.abort()
    await until(() => shopEvents.includes('endless ended'))
    assert(process.memoryUsage().rss - before < 200 * 1024 * 1024)
    const leave = new AbortController()
    const waiting = fetch(`${gateway.url}call/com.foo.shop/wait`, { signal: leave.signal }).catch(
      () => undefined,
    )
    await until(() => shopEvents.includes('waiting'))
    leave.abort()
    await waiting
    await until(() => shopEvents.includes('stopped'))
  })

  it('cancels an idle stream when the client disconnects', async () => {
    const reader = new AbortController()
    const body = (
      await fetch(`${gateway.url}call/com.foo.shop/seldom`, { signal: reader.signal })
    ).body?.getReader()
    await body?.read()
    reader.abort()
    await until(() => shopEvents.includes('seldom ended'))
  })

  it('lists services, their methods and their metrics', async () => {
    const { value } = await ask('services')
    const names = (value as { interface: string }[]).map((each) => each.interface)
    assert.deepEqual(names, ['com.foo.shop', 'org.czmq.echo', 'org.czmq.metrics'])
    const meta = (await ask('call/com.foo.shop/$meta')).value as { attributes: string[]; methods: object }
    assert.deepEqual(meta.attributes, ['open'])
    assert('price' in meta.methods)
    await ask('call/com.foo.shop/price?symbol=1')
    const text = await (await fetch(`${gateway.url}metrics`)).text()
    assert.match(
      text,
      /^czmq_remote_calls_total\{service=".*",interface="com\.foo\.shop",method="price"\} [1-9]/m,
    )
    assert.match(text, /^czmq_gateway_answers_total\{status="200"\} [1-9]/m)
    await start({ names: /^com\./ })
    assert.deepEqual(((await ask('services')).value as unknown[]).length, 1)
    assert.equal((await ask('call/org.czmq.echo/echo?value=1')).status, 404)
  })

  it('forwards correlation ids, traces and tokens, and makes one-way calls', async () => {
    const traceparent = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01'
    const headers = { 'x-correlation-id': 'mine', traceparent, 'x-czmq-token': 'secret' }
    const answer = await fetch(`${gateway.url}call/com.foo.shop/context`, { headers })
    assert.equal(answer.headers.get('x-correlation-id'), 'mine')
    assert.deepEqual(await answer.json(), { correlationId: 'mine', trace: { traceparent }, token: 'secret' })
    const oneway = { method: 'POST', headers: { 'x-czmq-options': 'oneway' } }
    assert.equal((await fetch(`${gateway.url}call/com.foo.shop/wait`, oneway)).status, 202)
    await until(() => shopEvents.includes('waiting'))
  })

  it('reports an unavailable nameserver, and keeps serving known services', async () => {
    await using own = await TestBed.start({ context: { connectTimeout: 1000, timeout: 3000 } })
    own.daemon.provide(Demo)
    await own.daemon.registered
    await start({ context: own.context })
    assert.equal((await ask('call/org.pycom.demo/echo?x=1')).status, 200)
    await own.nameserver.close()
    // An in-process client is not notified when its connection ends
    assert([503, 504].includes((await ask('services')).status))
    assert.equal((await ask('call/org.pycom.demo/echo?x=1')).status, 200)
  })

  it('limits body size and concurrent requests', async () => {
    const url = await start({ maxBody: 100, maxConcurrent: 2 })
    const body = JSON.stringify(['x'.repeat(200)])
    const large = await fetch(`${url}call/com.foo.shop/price`, { method: 'POST', body })
    assert.equal(large.status, 413)
    const leave = new AbortController()
    const waiting = [1, 2].map(() =>
      fetch(`${url}call/com.foo.shop/wait`, { signal: leave.signal }).catch(() => undefined),
    )
    await until(() => shopEvents.length === 2)
    const refused = await fetch(`${url}services`)
    assert.deepEqual([refused.status, refused.headers.get('retry-after')], [503, '1'])
    leave.abort()
    await Promise.all(waiting)
    await until(() => shopEvents.filter((each) => each === 'stopped').length === 2)
    assert.equal((await ask('services')).status, 200)
  })

  it('survives a malformed request, and ends open streams when it closes', async () => {
    const socket = connect(Number(new URL(gateway.url).port), '127.0.0.1')
    socket.on('error', () => undefined)
    socket.end('GET http://[ HTTP/1.1\r\nhost: localhost\r\n\r\n')
    const { promise, resolve } = Promise.withResolvers<string>()
    socket.once('data', (bytes) => resolve(String(bytes)))
    assert.match(await promise, /^HTTP\/1.1 400/)
    const answer = await fetch(`${gateway.url}call/com.foo.shop/endless`)
    // Read only afterwards, or the stream would use a whole core during the grace period
    await gateway.close()
    await gateway.close()
    await assert.rejects(answer.text())
    await until(() => shopEvents.includes('endless ended'))
  })
})
