import assert from 'node:assert/strict'
import { Pull, Push, Reply, Request } from '../../src/sockets/classes/index.ts'
import { Context } from '../../src/sockets/context/index.ts'
// biome-ignore lint/suspicious/noShadowRestrictedNames: this is its name in ZeroMQ
import { Proxy } from '../../src/sockets/proxy/index.ts'
import { runCode } from '../helpers/child.ts'

const WAIT_OPTIONS = { timeout: 30_000 }
const ANY_ENDPOINT = 'tcp://127.0.0.1:*'

/** A pipeline proxy with a source and a target socket. */
class Line {
  readonly source = new Push()
  readonly target = new Pull()
  readonly captured = new Pull()
  readonly capture = new Push()
  readonly proxy: Proxy<Pull, Push>

  constructor(captures?: 'captures') {
    this.proxy = new Proxy(new Pull(), new Push(), captures ? { capture: this.capture } : {})
    this.source.connect(this.proxy.frontEnd.bindSync(ANY_ENDPOINT))
    this.target.connect(this.proxy.backEnd.bindSync(ANY_ENDPOINT))
    this.captured.connect(this.capture.bindSync(ANY_ENDPOINT))
  }

  [Symbol.dispose](): void {
    const { frontEnd, backEnd } = this.proxy
    for (const each of [this.source, this.target, this.capture, this.captured, frontEnd, backEnd])
      each.close()
  }
}

describe('new Proxy', () => {
  it('exposes its sockets as frontEnd, backEnd and capture', () => {
    using line = new Line('captures')
    assert.ok(line.proxy.frontEnd instanceof Pull)
    assert.ok(line.proxy.backEnd instanceof Push)
    assert.equal(line.proxy.capture, line.capture)
    using other = new Line()
    assert.equal(other.proxy.capture, null)
  })

  it('refuses values that are not sockets', () => {
    using socket = new Pull()
    for (const value of [undefined, null, 1, 'socket', {}, new Context()]) {
      assert.throws(() => new Proxy(value as never, socket), { code: 'ERR_INVALID_ARG_TYPE' })
      assert.throws(() => new Proxy(socket, value as never), { code: 'ERR_INVALID_ARG_TYPE' })
      if (value === undefined) continue
      assert.throws(() => new Proxy(socket, socket, { capture: value as never }), {
        code: 'ERR_INVALID_ARG_TYPE',
      })
    }
    for (const options of [null, 1, 'options'])
      assert.throws(() => new Proxy(socket, socket, options as never), { code: 'ERR_INVALID_ARG_TYPE' })
  })

  it('refuses a capture socket that is the front or back end, or whose type cannot send freely', () => {
    using front = new Pull()
    using back = new Push()
    using other = new Pull()
    using request = new Request()
    for (const capture of [back, other, request])
      assert.throws(() => new Proxy(front, back, { capture }), { code: 'ERR_INVALID_ARG_VALUE' })
  })
})

describe('proxy.run', () => {
  it('forwards messages with all their frames, in order', async () => {
    using line = new Line()
    const done = line.proxy.run()
    await line.source.send(['one', '', 'three'])
    await line.source.send(Buffer.alloc(100_000, 7))
    assert.deepEqual((await line.target.receive(WAIT_OPTIONS)).map(String), ['one', '', 'three'])
    assert.deepEqual(await line.target.receive(WAIT_OPTIONS), [Buffer.alloc(100_000, 7)])
    line.proxy.terminate()
    await done
  })

  it('forwards requests and replies', async () => {
    using client = new Request()
    using server = new Reply()
    const proxy = new Proxy(new Reply(), new Request())
    client.connect(proxy.frontEnd.bindSync(ANY_ENDPOINT))
    server.connect(proxy.backEnd.bindSync(ANY_ENDPOINT))
    const done = proxy.run()
    for (const word of ['first', 'second']) {
      await client.send(word)
      const [question] = await server.receive(WAIT_OPTIONS)
      await server.send(`${question}!`)
      assert.equal(String(await client.receive(WAIT_OPTIONS)), `${word}!`)
    }
    assert.deepEqual(proxy.statistics, {
      frontEnd: { received: { messages: 2, bytes: 11 }, sent: { messages: 2, bytes: 13 } },
      backEnd: { received: { messages: 2, bytes: 13 }, sent: { messages: 2, bytes: 11 } },
    })
    proxy.terminate()
    await done
  })

  it('loses nothing when forwarding takes many event loop iterations', async () => {
    using line = new Line()
    const done = line.proxy.run()
    const COUNT = 20_000
    const sending = (async () => {
      for (let index = 0; index < COUNT; index++) await line.source.send(String(index))
    })()
    for (let index = 0; index < COUNT; index++) {
      const [frame] = await line.target.receive(WAIT_OPTIONS)
      assert.equal(String(frame), String(index))
    }
    await sending
    line.proxy.terminate()
    await done
  })

  it('does not starve timers and I/O', async () => {
    using line = new Line()
    const done = line.proxy.run()
    let going = true
    const sending = (async () => {
      while (going) await line.source.send('flood')
    })()
    const receiving = (async () => {
      for await (const _ of line.target) if (!going) break
    })()
    for (let turn = 0; turn < 20; turn++) await new Promise((resolve) => setTimeout(resolve, 0))
    going = false
    await Promise.all([sending, receiving])
    line.proxy.terminate()
    await done
  })

  it('forwards prefetched messages first', async () => {
    using line = new Line()
    for (const word of ['own', 'other', 'last']) await line.source.send(word)
    assert.equal(String(await line.proxy.frontEnd.receive(WAIT_OPTIONS)), 'own')
    const done = line.proxy.run()
    assert.equal(String(await line.target.receive(WAIT_OPTIONS)), 'other')
    assert.equal(String(await line.target.receive(WAIT_OPTIONS)), 'last')
    line.proxy.terminate()
    await done
  })

  it('copies every message to the capture socket', async () => {
    using line = new Line('captures')
    const done = line.proxy.run()
    await line.source.send(['a', 'b'])
    assert.deepEqual((await line.captured.receive(WAIT_OPTIONS)).map(String), ['a', 'b'])
    assert.deepEqual((await line.target.receive(WAIT_OPTIONS)).map(String), ['a', 'b'])
    line.proxy.terminate()
    await done
    assert.equal(line.capture.closed, false)
  })

  it('rejects with EINVAL when a socket has no endpoint or is closed', async () => {
    using front = new Pull()
    using back = new Push()
    using capture = new Push()
    const proxy = new Proxy(front, back, { capture })
    await assert.rejects(proxy.run(), { code: 'EINVAL', message: /front-end/ })
    await front.bind(ANY_ENDPOINT)
    await assert.rejects(proxy.run(), { code: 'EINVAL', message: /back-end/ })
    await back.bind(ANY_ENDPOINT)
    await assert.rejects(proxy.run(), { code: 'EINVAL', message: /capture/ })
    front.close()
    await assert.rejects(proxy.run(), { code: 'EINVAL', message: /front-end/ })
  })

  it('rejects with EBUSY if the proxy is already running', async () => {
    using line = new Line()
    const done = line.proxy.run()
    await assert.rejects(line.proxy.run(), { code: 'EBUSY' })
    line.proxy.terminate()
    await done
  })

  it('resolves when one of the sockets is closed, and closes both ends', async () => {
    for (const end of ['frontEnd', 'backEnd'] as const) {
      using line = new Line()
      const done = line.proxy.run()
      line.proxy[end].close()
      await done
      assert.equal(line.proxy.frontEnd.closed, true)
      assert.equal(line.proxy.backEnd.closed, true)
    }
    using line = new Line('captures')
    const done = line.proxy.run()
    line.capture.close()
    await done
    assert.equal(line.proxy.frontEnd.closed, true)
  })

  it('resolves when the context is closed', async () => {
    const context = new Context()
    const proxy = new Proxy(new Pull({ context }), new Push({ context }))
    proxy.frontEnd.bindSync('inproc://front')
    proxy.backEnd.bindSync('inproc://back')
    const done = proxy.run()
    context.close()
    await done
  })
})

describe('proxy.pause', () => {
  it('holds messages until resume', async () => {
    using line = new Line()
    const done = line.proxy.run()
    line.proxy.pause()
    await line.source.send('patience')
    await assert.rejects(line.target.receive({ timeout: 50 }), { code: 'EAGAIN' })
    assert.equal(line.proxy.statistics.frontEnd.received.messages, 0)
    line.proxy.resume()
    assert.equal(String(await line.target.receive(WAIT_OPTIONS)), 'patience')
    line.proxy.terminate()
    await done
  })
})

describe('proxy.pause, resume and terminate', () => {
  it('throw EBADF unless the proxy is running', async () => {
    using line = new Line()
    const { proxy } = line
    const refuse = () => {
      for (const method of ['pause', 'resume', 'terminate'] as const)
        assert.throws(() => proxy[method](), { code: 'EBADF' })
    }
    refuse()
    const done = proxy.run()
    proxy.terminate()
    refuse()
    await done
  })
})

describe('a process with a proxy', () => {
  const PROXY = `import { Pull, Push } from '$src/sockets/classes/index.ts'
    import { Proxy } from '$src/sockets/proxy/index.ts'
    const proxy = new Proxy(new Pull(), new Push())
    proxy.frontEnd.bindSync('${ANY_ENDPOINT}')
    proxy.backEnd.bindSync('${ANY_ENDPOINT}')
    proxy.run().then(() => console.log('done'))
    `

  it('stays alive until the proxy is terminated', async () => {
    const { code, stdout, stderr } = await runCode(`${PROXY}setTimeout(() => proxy.terminate(), 50).unref()`)
    assert.deepEqual({ code, stdout, stderr }, { code: 0, stdout: 'done\n', stderr: '' })
  })

  it('exits after the proxy has ended, although its capture socket is open', async () => {
    const { code, stdout, stderr } = await runCode(`
      import { Publisher, Pull, Push } from '$src/sockets/classes/index.ts'
      import { Proxy } from '$src/sockets/proxy/index.ts'
      const capture = new Publisher()
      const proxy = new Proxy(new Pull(), new Push(), { capture })
      for (const each of [capture, proxy.frontEnd, proxy.backEnd]) each.bindSync('${ANY_ENDPOINT}')
      setTimeout(() => proxy.terminate(), 50)
      await proxy.run()
      process.once('beforeExit', () => console.log(capture.closed))`)
    assert.deepEqual({ code, stdout, stderr }, { code: 0, stdout: 'false\n', stderr: '' })
  })

  it('exits on process.exit(), or by itself if the proxy is paused', async () => {
    const exit = await runCode(`${PROXY}setImmediate(() => process.exit(3))`)
    assert.deepEqual({ code: exit.code, stderr: exit.stderr }, { code: 3, stderr: '' })
    const pause = await runCode(`${PROXY}proxy.pause()`)
    assert.deepEqual({ code: pause.code, stderr: pause.stderr }, { code: 0, stderr: '' })
  })
})
