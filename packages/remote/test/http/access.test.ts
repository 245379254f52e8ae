import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { request as httpRequest, type IncomingMessage } from 'node:http'
import { Script } from 'node:vm'
import { until } from '../../../../test/helpers/until.ts'
import { HttpGateway, type HttpGatewayOptions } from '../../src/http.ts'
import {
  AUTHENTICATOR,
  ConfigurationError,
  Context,
  current,
  invoke,
  TABLES,
  TokenAuthenticator,
} from '../../src/index.ts'
import { TestBed } from '../../src/testing.ts'
import { LONG_TIMEOUTS } from '../helpers/fixtures.ts'

const KEY = 'a key that is long enough'

describe('the HTTP gateway', () => {
  let bed: TestBed
  let gateway: HttpGateway

  const start = async (options: Partial<HttpGatewayOptions> = {}): Promise<void> => {
    await gateway?.close()
    gateway = await HttpGateway.start({ context: bed.context, grace: 0, ...options })
  }
  const ask = async (path: string, options: RequestInit = {}): Promise<{ status: number; text: string }> => {
    const answer = await fetch(gateway.url + path, options)
    return { status: answer.status, text: await answer.text() }
  }

  before(async () => {
    bed = await TestBed.start({ context: LONG_TIMEOUTS })
    const hidden = { tables: () => [{ title: 'Hidden', rows: [] }] }
    const both = await bed.start({
      service: '/both',
      metrics: true,
      data: { [TABLES]: 'com.hidden' },
      authentication: { policy: 'optional', validate: (name) => ({ name, roles: [] }) },
      rules: [{ allow: 'call', users: ['ada'] }, { deny: 'call', names: ['*.who'] }, { allow: 'call' }],
    })
    both.provide('com.foo.shop', { who: () => current().user?.name })
    both.provide('com.hidden', hidden)
    both.provide(new TokenAuthenticator({ verify: () => null }))
    const other = await bed.start({ service: '/hidden', metrics: true })
    other.provide('com.hidden', hidden)
    await Promise.all([both.registered, other.registered])
    await invoke(bed.context.connect(both.address, 'com.hidden'), 'tables')
  })
  beforeEach(() => start())
  after(async () => {
    await gateway.close()
    await bed.close()
  })

  it('checks the gateway key of requests, and refuses to start on a public address without a key', async () => {
    const slip = HttpGateway.start({ context: bed.context, keys: KEY } as never)
    await assert.rejects(slip, {
      name: 'ConfigurationError',
      message: /no option 'keys'; did you mean 'key'/,
    })
    await assert.rejects(HttpGateway.start({ context: bed.context, host: '0.0.0.0' }), ConfigurationError)
    await assert.rejects(HttpGateway.start({ context: bed.context, key: 'short' }), ConfigurationError)
    await assert.rejects(HttpGateway.start({ context: bed.context, port: 70_000 }), ConfigurationError)
    await assert.rejects(HttpGateway.start({ context: new Context() }), /nameserver/)
    await assert.rejects(HttpGateway.start({ context: bed.context, cors: ['*'] }), ConfigurationError)
    await start({ key: KEY })
    for (const headers of [{}, { 'x-czmq-key': 'wrong' }, { authorization: `Basic ${KEY}` }])
      assert.equal((await ask('services', { headers: headers as Record<string, string> })).status, 401)
    for (const headers of [{ 'x-czmq-key': KEY }, { authorization: `Bearer ${KEY}` }])
      assert.equal((await ask('services', { headers: headers as Record<string, string> })).status, 200)
    assert.equal((await fetch(`${gateway.url}metrics`)).status, 401)
    const page = await fetch(gateway.url)
    assert.equal(page.status, 200, 'the page has nothing in it')
  })

  /** Sends a request with arbitrary headers, including those that a web page cannot set. */
  const raw = async (headers: Record<string, string>, verb: string = 'GET'): Promise<IncomingMessage> => {
    const made = httpRequest(`${gateway.url}services`, { headers, method: verb }).end()
    const [answer] = (await once(made, 'response')) as [IncomingMessage]
    answer.resume()
    return answer
  }

  it("rejects cross-origin requests unless the 'cors' option allows their origin", async () => {
    assert.equal((await raw({ origin: 'https://evil.example' })).statusCode, 403)
    assert.equal((await raw({ 'sec-fetch-site': 'cross-site' })).statusCode, 403)
    assert.equal((await raw({ host: 'evil.example' })).statusCode, 421)
    assert.equal((await raw({ origin: gateway.url.replace(/\/$/, '') })).statusCode, 200)
    await start({ cors: ['https://good.example'] })
    const good = await raw({ origin: 'https://good.example' })
    assert.equal(good.headers['access-control-allow-origin'], 'https://good.example')
    assert.match(String(good.headers['access-control-expose-headers']), /retry-after.*x-correlation-id/)
    const asked = await raw(
      { origin: 'https://good.example', 'access-control-request-method': 'POST' },
      'OPTIONS',
    )
    assert.equal(asked.statusCode, 204)
    assert.match(String(asked.headers['access-control-allow-headers']), /x-czmq-key/)
    const evil = await raw({ origin: 'https://evil.example' })
    assert.deepEqual([evil.statusCode, evil.headers['access-control-allow-origin']], [403, undefined])
  })

  it('serves a page with a strict CSP and no service data in its HTML', async () => {
    const page = await fetch(gateway.url)
    const policy = page.headers.get('content-security-policy') ?? ''
    assert.match(policy, /default-src 'none'; script-src 'sha256-[^']+'; style-src 'sha256-/)
    const html = await page.text()
    assert.doesNotMatch(html, /innerHTML|outerHTML|insertAdjacent|document\.write|eval\(| on\w+=/)
    assert.doesNotMatch(html, /com\.foo/)
    assert(Buffer.byteLength(html) <= 150_000)
    const [, script = ''] = /<script>(.*?)<\/script>/s.exec(html) ?? []
    assert.doesNotThrow(() => new Script(script), 'it is a program')
    const digest = createHash('sha256').update(script).digest('base64')
    assert(policy.includes(`script-src 'sha256-${digest}'`), 'which the policy lets run')
  })

  it('needs its key for calls, descriptions and the dashboard, but not for /health', async () => {
    await start({ key: KEY })
    for (const path of ['call/com.foo.shop/who', 'openapi.json', 'dashboard/callees'])
      assert.equal((await ask(path)).status, 401, path)
    assert.equal((await ask('health')).status, 200)
  })

  it('lets neither a link nor a page on another port call a method', async () => {
    const path = 'call/com.hidden/tables'
    assert.equal((await ask(path)).status, 405)
    assert.equal((await ask(path, { method: 'POST' })).status, 200)
    assert.equal((await raw({ 'sec-fetch-site': 'same-site' })).statusCode, 403)
    assert.equal((await raw({ origin: 'http://127.0.0.1' })).statusCode, 403)
  })

  it('uses a token only for the request that has it', async () => {
    const who = (headers: Record<string, string>) => ask('call/com.foo.shop/who', { method: 'POST', headers })
    assert.match((await who({ 'x-czmq-token': 'ada' })).text, /^"ada"/)
    assert.equal((await who({ 'x-czmq-token': 'eve' })).status, 403)
    assert.equal((await who({})).status, 403)
  })

  it('never exposes an authenticator', async () => {
    assert.equal((await ask(`call/${AUTHENTICATOR}/validate?token=a`)).status, 404)
  })

  it("neither calls nor shows what the 'names' option hides", async () => {
    await start({ names: /^com\.foo\./ })
    assert.equal((await ask('call/com.hidden/tables', { method: 'POST' })).status, 404)
    await until(async () => (await ask('dashboard/callees')).text.includes('"checking":0'))
    for (const path of [
      'services',
      'metrics',
      'openapi.json',
      'dashboard/instances',
      'dashboard/instance?name=/both',
    ]) {
      const { text } = await ask(path)
      assert.match(text, /\/both|com\.foo\.shop/, path)
      assert.doesNotMatch(text, /hidden/i, path)
    }
  })
})
