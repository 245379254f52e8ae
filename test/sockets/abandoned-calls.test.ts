import assert from 'node:assert/strict'
import { Pull, Push, Request, Router, types, zsock, zstr } from '../../src/index.ts'
import { closeAll, codeOf, join, open, upTo } from './ends.ts'

describe('a relaxed Request', () => {
  let client: Request
  let server: Router

  beforeEach(async () => {
    client = open(new Request({ relaxed: true, correlate: true }))
    server = open(new Router())
    await join(server, client, 'inproc')
  })
  afterEach(closeAll)

  /** Echoes the requests that have arrived. */
  function echo(): void {
    for (let request = server.tryReceive(); request; request = server.tryReceive()) server.trySend(request)
  }

  /**
   * Sends a request, and resolves to the reply or the error code. The reply arrives before `receive` is
   * called.
   */
  async function ask(text: string): Promise<string> {
    const sending = client.send(text)
    echo()
    await sending
    return client.receive().then(String, (error: { code: string }) => error.code)
  }

  it('fails the receive of a replaced request once the new request has its own', async () => {
    await client.send('a')
    const first = codeOf(client.receive())
    assert.equal(await ask('b'), 'b')
    assert.equal(await first, 'ECANCELED')
    assert.equal(await ask('c'), 'c')
  })

  for (const count of [2, 3, 600]) {
    it(`gives the reply to the last of ${count} callers that send at the same time`, async () => {
      const expected = upTo(count).map((index) => (index === count - 1 ? `r${index}` : 'ECANCELED'))
      assert.deepEqual(await Promise.all(upTo(count).map((index) => ask(`r${index}`))), expected)
      assert.equal(await ask('next'), 'next')
    })
  }

  it('fails a receive that was called after its request had been replaced and answered', async () => {
    await client.send('a')
    assert.equal(await ask('b'), 'b')
    const late = codeOf(client.receive())
    assert.equal(await ask('c'), 'c')
    assert.equal(await late, 'ECANCELED')
  })

  it('gives a single reader the reply to a request that was sent again', async () => {
    await client.send('first')
    const reply = client.receive()
    await client.send('again')
    echo()
    assert.equal(String(await reply), 'again')
  })
})

describe('relaxed without correlate', () => {
  const REFUSAL = { code: 'EFSM', message: /set both relaxed and correlate/ }
  afterEach(closeAll)

  for (const correlate of [true, false])
    it(`replaces no request until correlate is set to ${correlate}`, async () => {
      const client = open(new Request({ relaxed: true }))
      await join(open(new Router()), client, 'inproc')
      await client.send('first')
      await assert.rejects(client.send('second'), REFUSAL)
      client.correlate = correlate
      await client.send('second')
    })

  it('replaces no request in the namespaces', () => {
    using _server = zsock.newRouter('inproc://relaxed')
    using client = zsock.newReq('inproc://relaxed')
    zsock.setReqRelaxed(client, 1)
    zstr.send(client, 'first')
    assert.throws(() => zstr.send(client, 'second'), REFUSAL)
    zsock.setReqCorrelate(client, 1)
    zstr.send(client, 'second')
  })
})

describe('waiting receives', () => {
  afterEach(closeAll)

  const variants: Record<string, (pull: Pull) => Promise<unknown>> = {
    receive: (pull) => pull.receive(),
    'receive with a timeout': (pull) => pull.receive({ timeout: 60_000 }),
    receiveMany: (pull) => pull.receiveMany(2),
    receiveInto: (pull) => pull.receiveInto(Buffer.alloc(8)),
    receiveJson: (pull) => pull.receiveJson(),
    'Message.recv': (pull) => types.Message.recv(pull),
  }
  for (const [name, call] of Object.entries(variants))
    it(`refuse a second call of ${name}, and leave the message to the first`, async () => {
      const [pull, push] = [open(new Pull()), open(new Push())]
      await join(pull, push, 'inproc')
      const first = pull.receive()
      await assert.rejects(call(pull), { code: 'EBUSY', message: /timeout.*concurrentReceives/ })
      await push.send('1')
      assert.equal(String(await first), '1')

      void codeOf(call(pull))
      assert.equal(await codeOf(pull.receive()), 'EBUSY')
    })

  it('are served in order with concurrentReceives', async () => {
    const [pull, push] = [open(new Pull({ concurrentReceives: true })), open(new Push())]
    await join(pull, push, 'inproc')
    const calls = upTo(3).map(() => pull.receive())
    await push.sendMany(upTo(3))
    assert.deepEqual((await Promise.all(calls)).map(String), ['0', '1', '2'])
  })

  it('do not count after a timeout or an abort, or if they belong to an iteration', async () => {
    const [pull, push] = [open(new Pull()), open(new Push())]
    await join(pull, push, 'inproc')
    const iterations = [pull[Symbol.asyncIterator]().next(), pull.batches(1).next()]
    assert.equal(await codeOf(pull.receive({ timeout: 1 })), 'EAGAIN')
    const controller = new AbortController()
    const aborted = assert.rejects(pull.receive({ signal: controller.signal }))
    controller.abort()

    const last = pull.receive()
    await push.sendMany(upTo(3))
    assert.equal(String(await last), '2')
    await Promise.all([aborted, ...iterations])
  })

  it('let the event loop run while a loop catches EBUSY', async () => {
    const pull = open(new Pull())
    void codeOf(pull.receive())
    let hasRun = false
    setImmediate(() => {
      hasRun = true
    })
    for (let calls = 0; !hasRun; calls++) {
      assert.equal(await codeOf(pull.receive()), 'EBUSY')
      assert.ok(calls < 100_000)
    }
  })
})
