import assert from 'node:assert/strict'
import { socketOf } from '../../../src/handles/handle.ts'
import { C, Push, zctx, zmonitor, zmq, zsock, zsocket } from '../../../src/index.ts'
import { SocketField } from '../../../src/raw/records/socket-record.ts'
import type { Pointer } from '../../../src/raw/types.ts'

const BATCH_SIZE = 50
const MAX_BATCHES = 20

/** Runs `body` with a new context. Afterwards, libzmq has freed the context's sockets. */
function inContext<Result>(body: (context: zctx.Zctx) => Result): Result {
  using context = zctx.new()
  zctx.setLinger(context, 0)
  return body(context)
}

/** Opens and closes sockets with `leaveBehind`, until a new socket gets one of their pointers, and checks that socket. */
function checkSuccessor(
  test: Mocha.Context,
  type: number,
  steps: { leaveBehind: (context: zctx.Zctx) => Pointer; check: (socket: zsocket.Zsocket) => void },
): void {
  const closed = new Set<Pointer>()
  for (let batch = 0; batch < MAX_BATCHES; batch++) {
    inContext((context) => {
      for (let index = 0; index < BATCH_SIZE; index++) closed.add(steps.leaveBehind(context))
    })

    const hasChecked = inContext((context) => {
      const sockets = Array.from({ length: BATCH_SIZE }, () => zsocket.new(context, type))
      const successor = sockets.find(({ pointer }) => closed.has(pointer))
      if (successor) steps.check(successor)
      return successor !== undefined
    })
    if (hasChecked) return
  }
  // A memory checker keeps freed memory out of use
  test.skip()
}

/** Connects a ROUTER to itself. With `immediate`, that is refused if it has a routing id for its next connection. */
function connectImmediate(router: zsocket.Zsocket): void {
  zsocket.setImmediate(router, 1)
  zsocket.connect(router, `tcp://127.0.0.1:${zsocket.bind(router, 'tcp://127.0.0.1:*')}`)
}

function leaveRoutingId(router: zsocket.Zsocket): Pointer {
  zsocket.setConnectRid(router, 'ada')
  assert.throws(() => connectImmediate(router), { code: 'ERR_INVALID_ARG_VALUE' })
  return router.pointer
}

describe('a socket that gets the pointer of a closed one', () => {
  it('does not inherit its endpoints', function () {
    checkSuccessor(this, zmq.PULL, {
      leaveBehind: (context) => {
        const socket = zsocket.new(context, zmq.PULL)
        zsocket.bind(socket, 'tcp://127.0.0.1:*')
        assert.throws(() => zsocket.setPlainServer(socket, 1), { code: 'EBUSY' })
        return socket.pointer
      },
      check: (socket) => {
        zsocket.setPlainServer(socket, 1)
        assert.equal(zsocket.plainServer(socket), 1)
      },
    })
  })

  it('does not inherit the routing id for its next connection', function () {
    checkSuccessor(this, zmq.ROUTER, {
      leaveBehind: (context) => leaveRoutingId(zsocket.new(context, zmq.ROUTER)),
      check: (router) => assert.doesNotThrow(() => connectImmediate(router)),
    })
  })

  it('inherits nothing from a socket that C code has closed', function () {
    checkSuccessor(this, zmq.ROUTER, {
      leaveBehind: (context) => {
        // The first socket starts the context
        zsocket.new(context, zmq.PAIR).destroy()
        const underlying = C.zctx_underlying(context.pointer as Pointer<'zctx_t'>)
        const pointer = underlying && C.zmq_socket(underlying, zmq.ROUTER)
        assert.ok(pointer)
        try {
          using wrapped = zsocket.wrap(pointer)
          return leaveRoutingId(wrapped)
        } finally {
          C.zmq_close(pointer)
        }
      },
      check: (router) => assert.doesNotThrow(() => connectImmediate(router)),
    })
  })
})

describe('the record of a socket', () => {
  it('keeps the fields of each socket apart, and drops all of them on close', () => {
    const names = new SocketField<string>()
    const counts = new SocketField<number>()
    using context = zctx.new()
    const closed = zsocket.new(context, zmq.PAIR)
    const closedPointer = closed.pointer
    const { pointer } = zsocket.new(context, zmq.PAIR)
    names.set(closedPointer, 'closed')
    counts.set(closedPointer, 0)
    names.set(pointer, 'open')
    assert.deepEqual([...counts.entries()], [[closedPointer, 0]])

    closed.destroy()
    assert.deepEqual([...names.entries()], [[pointer, 'open']])
    assert.equal(counts.has(closedPointer), false)
  })

  const uses: Record<string, (mark: (socket: Pointer) => void) => void> = {
    'a class': (mark) => {
      using push = new Push()
      mark(push.handle.pointer)
    },
    'a zsock and its monitor': (mark) => {
      using socket = zsock.newPull('@tcp://127.0.0.1:*')
      using monitor = zmonitor.new(socket)
      mark(socketOf(socket, 'socket'))
      mark(monitor.pointer)
    },
    'a socket of C that its context closes': (mark) =>
      inContext((context) => {
        const socket = C.zsocket_new(context.pointer as Pointer<'zctx_t'>, zmq.PULL)
        assert.ok(socket)
        mark(socket)
      }),
    'sockets that a proxy of C has taken': (mark) =>
      inContext((context) => {
        const self = context.pointer as Pointer<'zctx_t'>
        const frontend = C.zsocket_new(self, zmq.PULL)
        const backend = C.zsocket_new(self, zmq.PUSH)
        assert.ok(frontend && backend)
        mark(frontend)
        const proxy = C.zproxy_new(self, frontend, backend)
        assert.ok(proxy)
        mark(proxy)
      }),
  }

  for (const [name, use] of Object.entries(uses)) {
    it(`goes when the socket closes: ${name}`, () => {
      const marks = new SocketField<true>()
      use((socket) => marks.set(socket, true))
      assert.deepEqual([...marks.entries()], [])
    })
  }
})
