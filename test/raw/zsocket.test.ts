import assert from 'node:assert/strict'
import { constants } from 'node:os'
import { C, type Pointer } from '../../src/index.ts'
import { CHANNEL, DEALER, EFSM, PAIR, PULL, PUSH, REP, ROUTER } from '../../src/raw/generated/constants.ts'
import { SOCKET_TYPE_NAMES } from '../helpers/socket-types.ts'

const { errno } = constants
const MORE = 1
const DONTWAIT = 4

describe('C.zsocket', () => {
  let context: Pointer<'zctx_t'>
  let sender: Pointer
  let receiver: Pointer
  beforeEach(() => {
    context = C.zctx_new()
    sender = C.zsocket_new(context, PUSH)
    receiver = C.zsocket_new(context, PULL)
    for (const each of [sender, receiver]) {
      C.zsocket_set_rcvtimeo(each, 30_000)
      C.zsocket_set_sndtimeo(each, 30_000)
    }
  })
  afterEach(() => C.zctx_destroy([context]))

  /** Binds the receiver, and returns the endpoint with its actual port. */
  function bound(endpoint = 'tcp://127.0.0.1:*'): string {
    assert.notEqual(C.zsocket_bind(receiver, endpoint), -1)
    return C.zsocket_last_endpoint(receiver)
  }

  it('returns NULL for an unknown type', () => {
    assert.equal(C.zsocket_new(context, 99), null)
    assert.equal(C.zmq_errno(), errno.EINVAL)
    assert.equal(C.zsocket_new(context, -1), null)
  })

  it('ignores NULL in destroy', () => {
    C.zsocket_destroy(context, null)
  })

  it('binds the first dynamic port that is free', () => {
    const ports = Array.from({ length: 3 }, () => C.zsocket_bind(receiver, 'tcp://127.0.0.1:*'))
    // Other processes use some ports and may free them between two calls, but never this many
    assert.ok(
      ports.every((port) => port >= 49152 && port < 50_000),
      String(ports),
    )
    assert.equal(new Set(ports).size, ports.length)
    assert.equal(C.zsocket_last_endpoint(receiver), `tcp://127.0.0.1:${ports.at(-1)}`)
  })

  it('zsocket_bind returns -1 if the port is in use', () => {
    const other = C.zsocket_new(context, PULL)
    const port = C.zsocket_bind(other, 'tcp://127.0.0.1:*')
    assert.equal(C.zsocket_bind(receiver, 'tcp://127.0.0.1:%d', port), -1)
    assert.equal(C.zmq_errno(), errno.EADDRINUSE)
  })

  it('zsocket_bind returns 0 for transports without ports', () => {
    assert.equal(C.zsocket_bind(receiver, 'inproc://a'), 0)
    assert.equal(C.zsocket_bind(receiver, 'inproc://%s-%d', 'b', 5), 0)
    assert.equal(C.zsocket_last_endpoint(receiver), 'inproc://b-5')
  })

  it('returns -1 for invalid endpoints', () => {
    assert.equal(C.zsocket_bind(receiver, 'bogus'), -1)
    assert.equal(C.zsocket_bind(receiver, 'bogus://127.0.0.1:*'), -1)
    assert.equal(C.zsocket_connect(sender, 'bogus'), -1)
    assert.equal(C.zsocket_unbind(receiver, 'tcp://127.0.0.1:1'), -1)
    assert.equal(C.zsocket_disconnect(sender, 'tcp://127.0.0.1:1'), -1)
  })

  it('connects to a formatted endpoint and sends a message', () => {
    const port = C.zsocket_bind(receiver, 'tcp://%s:*', '127.0.0.1')
    assert.equal(C.zsocket_connect(sender, 'tcp://127.0.0.1:%d', port), 0)
    assert.equal(C.zstr_send(sender, 'hello'), 0)
    assert.equal(C.zstr_recv(receiver), 'hello')
  })

  it('disconnects and unbinds its endpoints', () => {
    const endpoint = bound()
    assert.equal(C.zsocket_connect(sender, endpoint), 0)
    assert.equal(C.zsocket_disconnect(sender, endpoint), 0)
    assert.equal(C.zsocket_unbind(receiver, endpoint), 0)
    assert.equal(C.zsocket_unbind(receiver, endpoint), -1)
  })

  it('polls for a waiting message', () => {
    C.zsocket_connect(sender, bound())
    assert.equal(C.zsocket_poll(receiver, 0), false)
    C.zstr_send(sender, 'hello')
    assert.equal(C.zsocket_poll(receiver, 5000), true)
  })

  it('names the type of a socket', () => {
    SOCKET_TYPE_NAMES.forEach((name, type) => {
      assert.equal(C.zsocket_type_str(C.zsocket_new(context, type)), name)
    })
    assert.equal(C.zsocket_type_str(C.zsocket_new(context, CHANNEL)), 'CHANNEL')
  })

  it('returns UNKNOWN as the type of a closed socket', () => {
    C.zsocket_destroy(context, sender)
    assert.equal(C.zsocket_type_str(sender), 'UNKNOWN')
  })

  it('zsocket_sendmem sends buffers as frames', () => {
    C.zsocket_connect(sender, bound())
    assert.equal(C.zsocket_sendmem(sender, Buffer.from('a\0b'), 3, MORE), 0)
    assert.equal(C.zsocket_sendmem(sender, Buffer.from('cd'), 1, 0), 0)
    const message = C.zmsg_recv(receiver) as Pointer<'zmsg_t'>
    assert.equal(C.zmsg_size(message), 2)
    assert.equal(C.zmsg_content_size(message), 4)
    C.zmsg_destroy([message])
  })

  it('zsocket_sendmem fails with EAGAIN instead of blocking with DONTWAIT', () => {
    assert.equal(C.zsocket_sendmem(sender, Buffer.from('a'), 1, DONTWAIT), -1)
    assert.equal(C.zmq_errno(), errno.EAGAIN)
  })

  it('zsocket_signal sends an empty frame that zsocket_wait receives', () => {
    const [one, two] = [C.zsocket_new(context, PAIR), C.zsocket_new(context, PAIR)]
    C.zsocket_set_rcvtimeo(two, 30_000)
    C.zsocket_bind(one, 'inproc://signal')
    C.zsocket_connect(two, 'inproc://signal')
    assert.equal(C.zsocket_signal(one), 0)
    assert.equal(C.zsocket_wait(two), 0)
    C.zsocket_set_rcvtimeo(two, 0)
    assert.equal(C.zsocket_wait(two), -1)
  })

  it('a ROUTER receives the identity set with zsocket_set_identity', () => {
    const [router, dealer] = [C.zsocket_new(context, ROUTER), C.zsocket_new(context, DEALER)]
    C.zsocket_set_rcvtimeo(router, 30_000)
    C.zsocket_set_identity(dealer, 'dealer')
    const port = C.zsocket_bind(router, 'tcp://127.0.0.1:*')
    C.zsocket_connect(dealer, 'tcp://127.0.0.1:%d', port)
    C.zstr_send(dealer, 'hello')
    assert.equal(C.zstr_recv(router), 'dealer')
    assert.equal(C.zsocket_rcvmore(router), 1)
    assert.equal(C.zstr_recv(router), 'hello')
    assert.equal(C.zsocket_rcvmore(router), 0)
  })

  it('fails with EFSM on a socket in the wrong state', () => {
    const replier = C.zsocket_new(context, REP)
    assert.equal(C.zsocket_signal(replier), -1)
    assert.equal(C.zmq_errno(), EFSM)
  })
})
