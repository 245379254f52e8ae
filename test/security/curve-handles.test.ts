import assert from 'node:assert/strict'
import {
  type Authenticator,
  curveClient,
  curveServer,
  Pull,
  Push,
  zauth,
  zcert,
  zctx,
  zframe,
  zmq,
  zsock,
  zsocket,
  zstr,
} from '../../src/index.ts'
import { collectRepeatedly } from '../helpers/gc.ts'
import { until } from '../helpers/until.ts'
import { collectWarnings } from '../helpers/warnings.ts'

const ANY_PORT = 'tcp://127.0.0.1:0'

describe('curveServer and curveClient with handles', () => {
  let stack: DisposableStack
  let service: zcert.Zcert
  let ada: zcert.Zcert
  beforeEach(() => {
    stack = new DisposableStack()
    service = stack.use(zcert.new())
    ada = stack.use(zcert.new())
  })
  afterEach(() => stack.dispose())

  function secure(socket: zsocket.Zsocket | zsock.Zsock): Authenticator {
    return stack.use(curveServer(socket, { certificate: service, allow: [zcert.publicTxt(ada)] }))
  }

  function connect(port: number, certificate: zcert.Zcert): zsock.Zsock {
    const client = stack.use(zsock.new(zmq.PUSH))
    zsock.setLinger(client, 0)
    curveClient(client, { serverKey: zcert.publicTxt(service), certificate })
    zsock.connect(client, `tcp://127.0.0.1:${port}`)
    return client
  }

  const makers = {
    zsocket: () => zsocket.new(stack.use(zctx.new()), zmq.PULL),
    'zsocket of a shadow': () => zsocket.new(zctx.shadow(stack.use(zctx.new())), zmq.PULL),
    'zsocket of zctx.global()': () => zsocket.new(zctx.global(), zmq.PULL),
    zsock: () => zsock.new(zmq.PULL),
    'handle of a socket': () => stack.use(new Pull()).handle,
  }
  const bind = (socket: zsocket.Zsocket | zsock.Zsock): number =>
    zsock.is(socket) ? zsock.bind(socket, ANY_PORT) : zsocket.bind(socket, ANY_PORT)

  for (const [name, make] of Object.entries(makers)) {
    it(`accept only the allowed client at a ${name}, which blocks`, async () => {
      const server = stack.use(make())
      const authenticator = secure(server)
      const port = bind(server)
      zstr.send(connect(port, ada), 'hello')
      using frame = zframe.recv(server) ?? assert.fail()
      assert.deepEqual([`${frame}`, zframe.meta(frame, 'User-Id')], ['hello', zcert.publicTxt(ada)])

      await collectWarnings(async () => {
        using stranger = new Push({ linger: 0 })
        curveClient(stranger, { serverKey: zcert.publicTxt(service) })
        const rejection = new Promise((resolve) => stranger.events.on('handshake:error:auth', resolve))
        stranger.connect(`tcp://127.0.0.1:${port}`)
        await rejection
        stranger.events.close()
      })
      await until(() => authenticator.counters.refused > 0)
    })
  }

  it('allow a client by its zcert, with its metadata', () => {
    zcert.setMeta(ada, 'Name', 'Ada')
    const server = makers.zsocket()
    stack.use(curveServer(server, { certificate: service, allow: [ada] }))
    zstr.send(connect(bind(server), ada), 'hello')
    using frame = zframe.recv(server) ?? assert.fail()
    assert.equal(zframe.meta(frame, 'Name'), 'Ada')
  })

  it('keep the authenticator although the program has dropped it', async () => {
    const server = zsocket.new(stack.use(zctx.new()), zmq.PULL)
    const reference = new WeakRef(curveServer(server, { certificate: service, allow: '*' }))
    await collectRepeatedly(3)
    assert.equal(reference.deref()?.closed, false)
  })

  it('share one authenticator among the handles of a ZeroMQ context', () => {
    const context = stack.use(zctx.new())
    assert.equal(secure(zsocket.new(zctx.shadow(context), zmq.PULL)), secure(zsocket.new(context, zmq.PULL)))
    assert.equal(secure(stack.use(makers.zsock())), secure(stack.use(makers['zsocket of zctx.global()']())))
  })

  it("refuse to replace the handler that several zsocks' authenticator has", async () => {
    secure(stack.use(makers.zsock()))
    const authenticator = secure(stack.use(makers.zsock())).use(() => ({ status: 200 }))
    await Promise.resolve()
    assert.throws(() => authenticator.use(() => ({ status: 400 })), { message: /all servers/ })
  })

  it('refuse a socket that is bound, destroyed, or of an unknown context', () => {
    const bound = makers.zsocket()
    bind(bound)
    assert.throws(() => secure(bound), { code: 'EBUSY' })
    assert.throws(() => curveClient(bound, { serverKey: zcert.publicTxt(service) }), { code: 'EBUSY' })
    bound.destroy()
    assert.throws(() => secure(bound), { code: 'ERR_CZMQ_DESTROYED' })
    assert.throws(() => secure(zsocket.wrap(makers.zsocket().pointer)), { message: /unknown context/ })
    assert.throws(() => secure(ada as never), { message: /a zsocket or a zsock\. Received a zcert/ })
  })

  it('refuse a context that has a zauth, and leave the socket unchanged', () => {
    const context = stack.use(zctx.new())
    zauth.new(context)
    const server = zsocket.new(context, zmq.PULL)
    assert.throws(() => secure(server), { code: 'EADDRINUSE', message: /needs no zauth\.new/ })
    assert.equal(zsocket.mechanism(server), zmq.NULL)
  })

  it("refuse the server's zcert with its secret key as serverKey", () => {
    assert.throws(() => curveClient(makers.zsocket(), { serverKey: service }), {
      message: /has the server's secret key/,
    })
  })
})
