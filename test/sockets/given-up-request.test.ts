import assert from 'node:assert/strict'
import { Context, pollOnce, Request, Router, zsocket } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { describePatched } from '../helpers/patched.ts'
import { freePort } from '../helpers/port.ts'
import { closeAll, join, open } from './ends.ts'

type Wait = (client: Request) => Promise<unknown>

const timeOut: Wait = (client) => assert.rejects(client.receive({ timeout: 1 }), { code: 'EAGAIN' })

describe('a Request that is closed while its server is away', () => {
  let address: string
  beforeEach(async () => {
    address = `tcp://127.0.0.1:${await freePort('tcp')}`
  })
  afterEach(closeAll)

  async function ask(options: object, wait: Wait): Promise<void> {
    using client = new Request({ reconnectInterval: 5, ...options })
    client.connect(address)
    await client.send('request')
    await wait(client)
  }

  const WAYS_TO_GIVE_UP: Record<string, Wait> = {
    'a timeout': timeOut,
    'timeout: 0': (client) => assert.rejects(client.receive({ timeout: 0 }), { code: 'EAGAIN' }),
    'a signal': (client) => assert.rejects(client.receiveJson({ signal: AbortSignal.timeout(1) })),
    'an aborted signal': (client) => assert.rejects(client.receive({ signal: AbortSignal.abort() })),
    'a timeout of poll': (client) => assert.rejects(pollOnce([client], { timeout: 1 }), { code: 'EAGAIN' }),
    'receiveTimeout in a loop': (client) => {
      client.receiveTimeout = 1
      return assert.rejects(Array.fromAsync(client), { code: 'EAGAIN' })
    },
  }
  for (const [title, giveUp] of Object.entries(WAYS_TO_GIVE_UP))
    it(`discards its request after ${title}, and still shows its linger`, async () => {
      const context = new Context()
      await ask({ context }, async (client) => {
        await giveUp(client)
        assert.equal(client.linger, -1)
        assert.equal(zsocket.linger(client.handle), 0)
      })
      // This would wait for a request that lingers
      context.close()
    })

  const WAYS_TO_KEEP: Record<string, [options: object, wait: Wait]> = {
    'it has never waited for the reply': [{}, async () => {}],
    'it has only tried to receive': [{}, async (client) => client.tryReceive()],
    'it has linger: -1': [{ linger: -1 }, timeOut],
    'it has a finite linger': [{ linger: 60_000 }, timeOut],
    'its handle has got a linger': [
      {},
      (client) => {
        zsocket.setLinger(client.handle, -1)
        return timeOut(client)
      },
    ],
    'it gets a linger after the timeout': [{}, (client) => timeOut(client).then(() => (client.linger = -1))],
    'it has sent again': [
      { relaxed: true, correlate: true },
      (client) => timeOut(client).then(() => client.send('request')),
    ],
    'another call still waits': [
      {},
      (client) => {
        client.receive().catch(() => {})
        return timeOut(client)
      },
    ],
  }
  for (const [title, [options, wait]] of Object.entries(WAYS_TO_KEEP))
    it(`delivers its request if ${title}`, async () => {
      await ask(options, wait)
      const server = open(new Router())
      await server.bind(address)
      assert.equal(String((await server.receive()).at(-1)), 'request')
    })

  it('keeps a linger of 0 that was set after the timeout', async () => {
    await ask({ relaxed: true, correlate: true }, async (client) => {
      await timeOut(client)
      client.linger = 0
      await client.send('again')
      assert.equal(client.linger, 0)
    })
  })

  it('does not delay exit after a timeout, even if it is still open', async () => {
    const outcome = await runCode(`
      import { Request } from '$src/index.ts'
      const client = new Request()
      client.connect('${address}')
      await client.send('request')
      await client.receive({ timeout: 1 }).catch(({ code }) => console.log(code))`)
    assert.deepEqual(outcome, { code: 0, signal: null, stdout: 'EAGAIN\n', stderr: '' })
  })
})

describePatched("the timeout of a Request's receive", () => {
  afterEach(closeAll)

  it('points to the address and the key if no peer has accepted the connection', async () => {
    const client = open(new Request())
    client.connect('inproc://absent-server')
    await client.send('request')
    await assert.rejects(client.receive({ timeout: 1 }), {
      message:
        'EAGAIN: Request.receive timed out after 1 ms. No peer has accepted this connection. Check its address and key',
    })
  })

  it('does not if the server is only slow', async () => {
    const client = open(new Request())
    const server = open(new Router())
    await join(server, client)
    await client.send('request')
    await server.receive()
    await assert.rejects(client.receive({ timeout: 1 }), {
      message: 'EAGAIN: Request.receive timed out after 1 ms',
    })
  })
})
