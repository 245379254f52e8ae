import assert from 'node:assert/strict'
import {
  Authenticator,
  Certificate,
  Context,
  Dealer,
  Pull,
  Push,
  Reply,
  Request,
  type Socket,
  zmq,
} from '../../src/index.ts'
import { apis } from '../helpers/sockets-of-all-apis.ts'

const { publicKey, secretKey } = Certificate.generate()
const mechanisms = {
  NULL: { server: {}, client: {} },
  PLAIN: { server: { plainServer: true }, client: { plainUsername: 'ada', plainPassword: 'secret' } },
  CURVE: {
    server: { curveServer: true, curveSecretKey: secretKey },
    client: { curveServerKey: publicKey, curvePublicKey: publicKey, curveSecretKey: secretKey },
  },
}

/** Waits for the first disconnect. */
async function waitForDisconnect(socket: Socket): Promise<void> {
  for await (const { type } of socket.events) if (type === 'disconnect') return
}

for (const [mechanism, { server, client }] of Object.entries(mechanisms)) {
  describe(`maxMessageSize with ${mechanism}`, () => {
    it('limits the payload in bytes, and reads back unchanged', async () => {
      using context = new Context()
      using receiver = new Dealer({ context, ...server, maxMessageSize: 1000 })
      using sender = new Dealer({ context, ...client, linger: 0, reconnectInterval: -1 })
      if (mechanism === 'PLAIN') new Authenticator({ context, plain: new Map([['ada', 'secret']]) })
      sender.connect(await receiver.bind('tcp://127.0.0.1:*'))
      assert.equal(receiver.maxMessageSize, 1000)
      await sender.send('x'.repeat(1000))
      const [message] = await receiver.receive({ timeout: 30_000 })
      assert.equal(message?.length, 1000)
      const end = waitForDisconnect(sender)
      await sender.send('x'.repeat(1001))
      await end
      assert.equal(receiver.readable, false)
    })

    it('can be as small as the handshake allows', async () => {
      for (const Class of [Reply, Pull]) {
        const least = findMinimumLimit(Class, server)
        using context = new Context()
        using receiver = new Class({ context, ...server, maxMessageSize: least })
        using sender = new (Class === Pull ? Push : Request)({ context, ...client, linger: 0 })
        if (mechanism === 'PLAIN') new Authenticator({ context, plain: new Map([['ada', 'secret']]) })
        sender.connect(await receiver.bind('tcp://127.0.0.1:*'))
        await sender.send('hello')
        assert.equal(String(await receiver.receive({ timeout: 30_000 })), 'hello')
      }
    })
  })
}

it('maxMessageSize can be lower for a Request, because the handshake of a Reply is shorter', async () => {
  const least = findMinimumLimit(Request, {})
  assert.ok(least < findMinimumLimit(Reply, {}))
  using replier = new Reply()
  using requester = new Request({ maxMessageSize: least, linger: 0 })
  requester.connect(await replier.bind('tcp://127.0.0.1:*'))
  await requester.send('question')
  await replier.receive({ timeout: 30_000 })
  await replier.send('answer')
  assert.equal(String(await requester.receive({ timeout: 30_000 })), 'answer')
})

/** Returns the smallest valid maxMessageSize, as stated in the error for a smaller one. */
function findMinimumLimit(Class: typeof Pull | typeof Reply | typeof Request, options: object): number {
  using socket = new Class({ ...options, maxMessageSize: 1 })
  try {
    socket.bindSync('tcp://127.0.0.1:*')
  } catch (error) {
    return Number(/at least (\d+)/.exec(String(error))?.[1])
  }
  return 0
}

for (const { name, withSocket } of apis) {
  it(`a maxMessageSize too small for the handshake is refused by ${name}`, () => {
    withSocket(zmq.DEALER, (socket) => {
      socket.set('maxmsgsize', 20)
      const refusal = { code: 'ERR_OUT_OF_RANGE', message: /maxMessageSize.*handshake/ }
      assert.throws(() => socket.bind('tcp://127.0.0.1:*'), refusal)
      assert.throws(() => socket.connect('tcp://127.0.0.1:9'), refusal)
      socket.bind('inproc://no-handshake-inside')
    })
  })
}
