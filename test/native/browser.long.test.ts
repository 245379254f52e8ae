import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Browser, Page } from 'puppeteer-core'
import { C, Publisher, Router, type Socket } from '../../src/index.ts'
import { hasBrowser, launchBrowser, openPage } from '../helpers/browser.ts'
import { describeWith } from '../helpers/describe-with.ts'
import { describePatched } from '../helpers/patched.ts'
import { skipWithout } from '../helpers/skip.ts'

/** ZWS 2.0: each WebSocket message is a frame after one byte of flags, and the first frame is the routing id. */
const CLIENT = `
async function connect(address, id) {
  const socket = new WebSocket(address, 'ZWS2.0')
  socket.binaryType = 'arraybuffer'
  const frames = new ReadableStream({ start: (queue) => (socket.onmessage = ({ data }) => queue.enqueue(data)) }).getReader()
  const closed = new Promise((resolve) => (socket.onclose = ({ code, wasClean }) => resolve({ code, wasClean })))
  const send = (bytes, flags = 0) => socket.send(new Blob([Uint8Array.of(flags), bytes]))
  const receive = async () => new Uint8Array((await frames.read()).value, 1)
  await new Promise((resolve, reject) => Object.assign(socket, { onopen: resolve, onerror: reject }))
  send(id)
  await receive()
  return { socket, closed, send, receive, text: async () => new TextDecoder().decode(await receive()) }
}`

describeWith('Chromium', hasBrowser, 'ws:// with a web page', function () {
  this.timeout(180_000)
  const site = createServer((_, response) => {
    response.writeHead(200, { 'content-type': 'text/html' }).end(`<script>${CLIENT}</script>`)
  })
  let browser: Browser | undefined
  let page: Page

  before(async function () {
    if (C.zmq_has('WS') !== 1) skipWithout(this, 'WebSockets in libzmq')
    await once(site.listen(0, '127.0.0.1'), 'listening')
    browser = await launchBrowser()
    ;({ page } = await openPage(browser))
    await page.goto(`http://127.0.0.1:${(site.address() as AddressInfo).port}/`)
  })

  after(async () => {
    await browser?.close()
    site.close()
  })

  async function connectPage(socket: Socket, path = ''): Promise<void> {
    const address = await socket.bind(`ws://127.0.0.1:*${path}`)
    await page.evaluate(`connect('${address}', 'page').then((made) => void (window.peer = made))`)
  }

  it('passes requests and replies of several frames', async () => {
    using server = new Router({ linger: 0 })
    await connectPage(server)
    await page.evaluate(`peer.send('add', 1); peer.send('ü')`)
    assert.deepEqual((await server.receive()).map(String), ['page', 'add', 'ü'])
    await server.send(['page', 'sum', '3'])
    assert.deepEqual(await page.evaluate('Promise.all([peer.text(), peer.text()])'), ['sum', '3'])
  })

  it('delivers only the topics that the page has subscribed to', async () => {
    using feed = new Publisher({ linger: 0 })
    await connectPage(feed)
    await page.evaluate(`peer.send('\\x01sky')`)
    const timer = setInterval(() => feed.trySend('sea calm') && feed.trySend('sky clear'), 10)
    assert.equal(await page.evaluate('peer.text()').finally(() => clearInterval(timer)), 'sky clear')
  })

  describePatched('using the patched library', () => {
    it('passes frames that the browser splits into fragments', async () => {
      using server = new Router({ linger: 0 })
      await connectPage(server)
      // A Router drops messages for a peer whose routing id has not arrived yet
      await page.evaluate(`peer.send('ready')`)
      await server.receive()
      const large = randomBytes(3_000_000)
      await server.send(['page', large])
      await page.evaluate(`peer.receive().then((bytes) => { peer.send(bytes, 1); peer.send('end') })`)
      const [, echo, end] = await server.receive()
      assert.ok(echo?.equals(large))
      assert.equal(String(end), 'end')
    })

    it('applies maxMessageSize to the sum of the fragments', async () => {
      using server = new Router({ linger: 0, maxMessageSize: 500_000 })
      await connectPage(server)
      const code = page.evaluate('peer.send(new Uint8Array(600_000)); peer.closed.then(({ code }) => code)')
      assert.equal(await code, 1006)
      assert.equal(server.tryReceive(), null)
    })

    it('accepts long cookies, and paths with several slashes', async () => {
      using server = new Router({ linger: 0 })
      await page.evaluate(`document.cookie = 'session=' + 'x'.repeat(3000)`)
      await connectPage(server, '/api/v1:feed')
      assert.match(String(server.lastEndpoint), /^ws:\/\/127\.0\.0\.1:\d+\/api\/v1:feed$/)
    })

    it('stays connected to a page that answers heartbeats', async () => {
      using server = new Router({ linger: 0, heartbeatInterval: 10, heartbeatTimeout: 1000 })
      await connectPage(server)
      await assert.rejects(server.receive({ timeout: 1500 }), { code: 'EAGAIN' })
      await server.send(['page', 'still here'])
      assert.equal(await page.evaluate('peer.text()'), 'still here')
    })

    it('completes a closing handshake that the page starts', async () => {
      using server = new Router({ linger: 0 })
      await connectPage(server)
      const closed = await page.evaluate(`peer.send('bye'); peer.socket.close(1000); peer.closed`)
      assert.deepEqual(closed, { code: 1000, wasClean: true })
      assert.deepEqual((await server.receive()).map(String), ['page', 'bye'])
    })

    it('disconnects a page that sends text', async () => {
      using server = new Router({ linger: 0 })
      await connectPage(server)
      assert.equal(await page.evaluate(`peer.socket.send('hi'); peer.closed.then(({ code }) => code)`), 1006)
    })
  })
})
