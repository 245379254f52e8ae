import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from 'node:zlib'
import type { HttpGateway } from '../../src/http.ts'
import { connectTo, readResponse, sendRawRequest, useGateway } from './gateway.ts'

const HOST = 'Host: localhost'

describe("the gateway's HTTP handling", () => {
  const { start } = useGateway({
    echo: (value: unknown) => value,
    size: (bytes: Uint8Array) => bytes.length,
    count: async function* () {
      yield 1
    },
  })
  let gateway: HttpGateway
  beforeEach(async () => {
    gateway = await start()
  })

  const post = async (
    body: string | Uint8Array,
    headers: Record<string, string>,
    method: string = 'echo',
  ): Promise<{ status: number; value: unknown; headers: Headers }> => {
    const response = await fetch(`${gateway.url}call/com.foo.x/${method}`, { method: 'POST', body, headers })
    return { status: response.status, value: await response.json(), headers: response.headers }
  }

  it('keeps an idle connection for longer than the 60 s for which proxies reuse it', async () => {
    const { headers } = await post('[1]', { 'content-type': 'application/json' })
    assert.equal(headers.get('keep-alive'), 'timeout=65')
  })

  it('closes the connection after /health, so that a script that reads only the status ends', async () => {
    const script = 'http.get(process.argv[1], ({ statusCode }) => console.log(statusCode))'
    const args = ['--eval', script, `${gateway.url}health`]
    // The limit is below the 65 s for which the gateway keeps other connections
    const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 55_000 })
    assert.equal(stdout, '200\n')
  })

  it('responds to HEAD like GET, without a body', async () => {
    for (const path of ['', 'services', 'call/com.foo.x/echo?value=hello', 'call/com.foo.x/count']) {
      const [head, get] = await Promise.all(
        ['HEAD', 'GET'].map((method) => fetch(`${gateway.url}${path}`, { method })),
      )
      assert.equal(head?.status, 200, path)
      for (const name of ['content-type', 'content-length'])
        assert.equal(head.headers.get(name), get?.headers.get(name), path)
      assert.equal(await head.text(), '')
      await get?.text()
    }
    const metrics = await fetch(`${gateway.url}metrics`, { method: 'HEAD' })
    assert.equal(metrics.status, 200)
  })

  it('accepts paths and absolute URLs as request targets', async () => {
    const statuses = {
      '/services': 200,
      '/serv%69ces': 200,
      '/call/com%2Efoo.x/echo?value=1': 200,
      '/call/com.foo.x/%24meta': 200,
      '//services': 404,
      '/services/': 404,
      '/call/com.foo.x/echo/more': 404,
      '/%FF': 400,
      'http://127.0.0.1/services': 200,
      'http://elsewhere.example/services': 421,
      'ftp://127.0.0.1/services': 400,
    }
    for (const [target, status] of Object.entries(statuses))
      assert.equal((await sendRawRequest(gateway, `GET ${target} HTTP/1.1`, HOST)).status, status, target)
    // The host of the target takes precedence
    const { status } = await sendRawRequest(
      gateway,
      'GET http://localhost/services HTTP/1.1',
      'Host: elsewhere.example',
    )
    assert.equal(status, 200)
  })

  it('accepts any spelling of the loopback address in the Host header, and responds with 421 to other hosts', async () => {
    const own = ['LOCALHOST:80', 'localhost.', '127.0.0.1.:8080', '[::1]', '[0:0:0:0:0:0:0:1]:1', '127.1']
    const others = ['127.0.0.1.example', 'localhost.example:80', '[::2]', '10.0.0.1', '0.0.0.0']
    for (const host of own)
      assert.equal(
        (await sendRawRequest(gateway, 'GET /services HTTP/1.1', `Host: ${host}`)).status,
        200,
        host,
      )
    for (const host of others)
      assert.equal(
        (await sendRawRequest(gateway, 'GET /services HTTP/1.1', `Host: ${host}`)).status,
        421,
        host,
      )
    for (const host of ['localhost:port', 'a@localhost', ''])
      assert.equal(
        (await sendRawRequest(gateway, 'GET /services HTTP/1.1', `Host: ${host}`)).status,
        400,
        host,
      )
    assert.equal((await sendRawRequest(gateway, 'GET /services HTTP/1.1', HOST, HOST)).status, 400)
    assert.equal((await sendRawRequest(gateway, 'GET /services HTTP/1.0')).status, 200, 'HTTP/1.0 needs none')
    const page = [`Host: LocalHost:80`, 'Origin: http://localhost']
    assert.equal((await sendRawRequest(gateway, 'GET /services HTTP/1.1', ...page)).status, 200)
  })

  it("normalises the origins in the 'cors' option, and refuses to start with an invalid origin", async () => {
    gateway = await start({ cors: ['HTTPS://Good.example:443/', 'chrome-extension://abc'] })
    for (const origin of ['https://good.example', 'chrome-extension://abc'])
      assert.equal(
        (await sendRawRequest(gateway, 'GET /services HTTP/1.1', HOST, `Origin: ${origin}`)).status,
        200,
      )
    for (const origin of ['good.example', 'https://good.example/page', 'https://', ''])
      await assert.rejects(start({ cors: [origin] }), {
        name: 'ConfigurationError',
        message: /not an origin/,
      })
  })

  it('lists the supported methods in the Allow header', async () => {
    const allowed = async (method: string, path: string): Promise<[number, string | null]> => {
      const response = await fetch(`${gateway.url}${path}`, { method })
      return [response.status, response.headers.get('allow')]
    }
    assert.deepEqual(await allowed('OPTIONS', 'services'), [204, 'GET, HEAD, POST, OPTIONS'])
    assert.deepEqual(await allowed('DELETE', 'services'), [405, 'GET, HEAD, POST, OPTIONS'])
    assert.deepEqual(await allowed('POST', ''), [405, 'GET, HEAD, OPTIONS'])
    assert.equal((await sendRawRequest(gateway, 'OPTIONS * HTTP/1.1', HOST)).status, 204)
    const unknown = await sendRawRequest(gateway, 'BREW / HTTP/1.1', HOST)
    assert.deepEqual([unknown.status, JSON.parse(unknown.body).error], [501, 'The method is unknown'])
  })

  it('responds with 400 and an explanation if the URL is not percent-encoded', async () => {
    const { status, body } = await sendRawRequest(gateway, 'GET /call/com.foo.x/echo?value=é HTTP/1.1', HOST)
    assert.equal(status, 400)
    assert.match(JSON.parse(body).error, /must be percent-encoded/)
  })

  it('decompresses request bodies, and lists the encodings that it supports', async () => {
    const text = JSON.stringify({ value: 'hello' })
    const encoded: [string, Uint8Array][] = [
      ['gzip', gzipSync(text)],
      ['X-GZIP', gzipSync(text)],
      ['deflate', deflateSync(text)],
      ['deflate', deflateRawSync(text)],
      ['br', brotliCompressSync(text)],
      ['identity', Buffer.from(text)],
      ['br, gzip', gzipSync(brotliCompressSync(text))],
    ]
    for (const [coding, body] of encoded) {
      const { status, value } = await post(body, { 'content-encoding': coding })
      assert.deepEqual([status, value], [200, 'hello'], coding)
    }
    const unknown = await post(text, { 'content-encoding': 'compress' })
    assert.deepEqual([unknown.status, unknown.headers.get('accept-encoding')], [415, 'gzip, deflate, br'])
    assert.equal((await post(text, { 'content-encoding': 'gzip, gzip, gzip, gzip' })).status, 415)
    assert.equal((await post(text, { 'content-encoding': 'gzip' })).status, 400)
    assert.equal((await post(gzipSync(text).subarray(0, 20), { 'content-encoding': 'gzip' })).status, 400)
  })

  it('decodes bodies by media type and charset, and strips a byte order mark', async () => {
    const text = '{"value":"größe"}'
    const utf16 = Buffer.from(`\ufeff${text}`, 'utf16le')
    const bodies: [string, string | Uint8Array][] = [
      ['application/json', text],
      ['Application/JSON ; Charset="UTF-8"', text],
      ['application/vnd.foo+json', text],
      ['application/json', `\ufeff${text}`],
      ['application/json', utf16],
      ['application/json', Buffer.from(utf16).swap16()],
      ['application/json; charset=utf-16', utf16.subarray(2)],
      ['application/json; charset=iso-8859-1', Buffer.from(text, 'latin1')],
      ['application/x-www-form-urlencoded', 'value=gr%C3%B6%c3%9fe'],
      ['application/x-www-form-urlencoded', 'value=größe'],
      ['application/x-www-form-urlencoded; charset=ISO-8859-1', 'value=gr%F6%DFe'],
    ]
    for (const [type, body] of bodies) {
      const { status, value } = await post(body, { 'content-type': type })
      assert.deepEqual([status, value], [200, 'größe'], type)
    }
    const type = 'application/json'
    assert.equal((await post(Buffer.from(text, 'latin1'), { 'content-type': type })).status, 400)
    assert.equal((await post(text, { 'content-type': `${type}; charset=klingon` })).status, 415)
    const xml = await post('<a/>', { 'content-type': 'text/xml' })
    assert.equal(xml.status, 415)
    assert.match(String(xml.headers.get('accept')), /^application\/json, /)
  })

  it('rejects a query that is not UTF-8, and takes the arguments from the query if a POST has no body', async () => {
    const echo = `${gateway.url}call/com.foo.x/echo`
    assert.equal((await fetch(`${echo}?value=%E9`)).status, 400)
    assert.equal(await (await fetch(`${echo}?value=100%+%25+a%3Db=c`)).json(), '100% % a=b=c')
    const type = 'application/x-www-form-urlencoded'
    for (const headers of [{}, { 'content-type': type }]) {
      const response = await fetch(`${echo}?value=here`, { method: 'POST', headers })
      assert.equal(await response.json(), 'here')
    }
  })

  it('chooses the stream format from the Accept header', async () => {
    const typeFor = async (accept: string): Promise<string | undefined> => {
      const response = await fetch(`${gateway.url}call/com.foo.x/count`, { headers: { accept } })
      await response.text()
      return response.headers.get('content-type')?.replace(/;.*/, '')
    }
    for (const accept of [
      'text/event-stream',
      'Text/Event-Stream;q=0.5, */*;q=0.1',
      '*/*, text/event-stream',
    ])
      assert.equal(await typeFor(accept), 'text/event-stream', accept)
    for (const accept of [
      '*/*',
      'application/json',
      'text/event-stream;q=0, */*',
      'text/event-stream;q=0.5, */*',
    ])
      assert.equal(await typeFor(accept), 'application/x-ndjson', accept)
  })

  it('sends 100 Continue only if the request body will be read', async () => {
    const send = async (path: string, length: number): Promise<string> => {
      const socket = connectTo(gateway)
      const head = [`POST ${path} HTTP/1.1`, HOST, 'Expect: 100-continue', `Content-Length: ${length}`]
      socket.write(`${head.join('\r\n')}\r\n\r\n`)
      socket.once('data', (data) => {
        if (String(data).startsWith('HTTP/1.1 100')) socket.write('{"value":"hi"}')
      })
      const { head: first, body } = await readResponse(socket)
      return `${first.split('\r\n')[0]} ${body}`
    }
    assert.match(await send('/call/com.foo.x/echo', 14), /^HTTP\/1.1 100 Continue HTTP\/1.1 200 OK.*"hi"$/s)
    assert.match(await send('/call/com.foo.x/echo', 2_000_000), /^HTTP\/1.1 413 /)
    assert.match(await send('/nowhere', 14), /^HTTP\/1.1 404 /)
  })

  it('responds to clients that half-close after the request', async () => {
    const socket = connectTo(gateway)
    socket.end(`GET /call/com.foo.x/echo?value=hi HTTP/1.1\r\n${HOST}\r\n\r\n`)
    assert.equal((await readResponse(socket)).body, '"hi"')
  })
})
