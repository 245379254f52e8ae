import assert from 'node:assert/strict'
import { join } from 'node:path'
import { CzmqError } from '../../../src/common/errors.ts'
import { C } from '../../../src/raw/checked.ts'
import { MSG_T_SIZE, type Pointer } from '../../../src/raw/types.ts'
import { runCode } from '../../helpers/child.ts'
import { temporaryFolder } from '../../helpers/folder.ts'
import { skipWithout } from '../../helpers/skip.ts'

const PAIR = 0
const PUSH = 8
const PULL = 7
const POLLIN = 1
const POLLOUT = 2
const RCVTIMEO = 27
const SNDMORE = 2

/** Calls `use` with two connected sockets in a new context. A receive waits at most a second. */
function withPair(use: (one: Pointer<'void'>, other: Pointer<'void'>) => void): void {
  const context = C.zctx_new()
  const [one, other] = [C.zsocket_new(context, PAIR), C.zsocket_new(context, PAIR)]
  for (const each of [one, other]) C.zmq_setsockopt(each, RCVTIMEO, Uint8Array.of(0xe8, 3, 0, 0), 4)
  C.zsocket_bind(one, 'inproc://pair')
  C.zsocket_connect(other, 'inproc://pair')
  try {
    use(one, other)
  } finally {
    C.zctx_destroy([context])
  }
}

/** Returns a view of a detached buffer. */
function createDetachedView(): DataView {
  const view = new DataView(new ArrayBuffer(8))
  structuredClone(view.buffer, { transfer: [view.buffer] })
  return view
}

describe('the raw C API', () => {
  it('binds a function once', () => {
    assert.equal(C.zframe_new, C.zframe_new)
    assert.ok(Object.hasOwn(C, 'zframe_new'))
  })

  it('throws a coded error for an invalid argument before calling the native function', () => {
    const raw = C as unknown as Record<string, (...args: unknown[]) => unknown>
    const frame = C.zframe_new(Buffer.from('abc'), 3)
    const wrong: [name: string, code: string, ...args: unknown[]][] = [
      ['zframe_size', 'ERR_INVALID_ARG_TYPE'],
      ['zframe_size', 'ERR_INVALID_ARG_TYPE', null],
      ['zframe_size', 'ERR_INVALID_ARG_TYPE', 'text'],
      ['zframe_size', 'ERR_INVALID_ARG_TYPE', Number(frame)],
      ['zframe_size', 'ERR_INVALID_ARG_TYPE', -1n],
      ['zframe_size', 'ERR_INVALID_ARG_VALUE', frame, frame],
      ['zframe_destroy', 'ERR_INVALID_ARG_TYPE', frame],
      ['zframe_destroy', 'ERR_INVALID_ARG_TYPE', [5]],
      ['zframe_new', 'ERR_OUT_OF_RANGE', Buffer.alloc(3), 4],
      ['zframe_new', 'ERR_OUT_OF_RANGE', null, -1],
      ['zframe_streq', 'ERR_INVALID_ARG_TYPE', frame, Buffer.from('abc')],
      ['zsocket_type_str', 'ERR_INVALID_ARG_TYPE', {}],
      ['zctx_set_linger', 'ERR_INVALID_ARG_TYPE', frame, Number.NaN],
      [
        'zframe_new',
        'ERR_OUT_OF_RANGE',
        Object.defineProperty(new Uint8Array(3), 'byteLength', { value: 9 }),
        4,
      ],
      ['zframe_new', 'ERR_OUT_OF_RANGE', createDetachedView(), 1],
      ['zframe_new', 'ERR_INVALID_ARG_TYPE', Buffer.alloc(3), Symbol('size')],
      ['zmq_poll', 'ERR_OUT_OF_RANGE', [], 1, 0],
      ['zmq_poll', 'ERR_OUT_OF_RANGE', { socket: null, fd: 0, events: 1, revents: 0 }, 2, 0],
      ['zmq_getsockopt', 'ERR_OUT_OF_RANGE', frame, 16, Buffer.alloc(3), [4]],
      ['zmq_msg_init', 'ERR_OUT_OF_RANGE', Buffer.alloc(63)],
      ['zmq_msg_copy', 'ERR_OUT_OF_RANGE', Buffer.alloc(64), Buffer.alloc(63)],
      ['zmq_curve_keypair', 'ERR_OUT_OF_RANGE', Buffer.alloc(41), Buffer.alloc(40)],
      ['zsys_info', 'ERR_INVALID_ARG_TYPE', '%s', 5],
      ['zsock_vsend', 'ERR_INVALID_ARG_TYPE', frame, 's', 'no list'],
    ]
    for (const [name, code, ...args] of wrong)
      assert.throws(() => raw[name]?.(...args), { code }, `${name} ${args.map(String).join()}`)
    assert.equal(C.zframe_size(frame), 3)
    C.zframe_destroy([frame])
  })

  it('reports available functions through the in operator', () => {
    assert.ok('zframe_new' in C)
    assert.ok('zctx_new' in C)
    assert.ok('fopen' in C)
    // Homebrew's libzmq has drafts, but its libczmq does not
    assert.equal('zmq_join' in C, C.zmq_has('draft') === 1)
    assert.equal('zframe_routing_id' in C, 'zsock_new_server' in C)
    assert.ok(!('zframe_nonsense' in C))
    assert.ok(!('toString' in C))
  })

  it('throws ERR_CZMQ_SYMBOL for a function that a header declares and the library lacks', function () {
    if (C.zmq_has('draft') === 1) skipWithout(this, 'a libzmq that lacks draft sockets')
    const isSymbolError = (error: unknown) =>
      error instanceof CzmqError &&
      error.code === 'ERR_CZMQ_SYMBOL' &&
      error.message.includes('zframe_routing_id')
    assert.throws(() => C.zframe_routing_id, isSymbolError)
  })

  it('has no property for a name that no header declares', () => {
    const names: string[] = ['zframe_nonsense', 'then', 'toString', 'constructor', '__proto__x', 'printf']
    for (const name of names) assert.equal(C[name as keyof typeof C], undefined, name)
    assert.equal(C[Symbol.iterator as unknown as keyof typeof C], undefined)
  })

  it('reads and writes the variables of the library', () => {
    for (const name of ['zsys_interrupted', 'zctx_interrupted'] as const) {
      assert.equal(C[name], 0)
      C[name] = 1
      assert.equal(C[name], 1)
      C[name] = 0
    }
  })

  it('makes a write to a variable visible to the library', () => {
    const poller = C.zpoller_new(null)
    C.zsys_interrupted = 1
    assert.equal(C.zpoller_wait(poller, -1), null)
    C.zsys_interrupted = 0
    assert.equal(C.zpoller_terminated(poller), true)
    C.zpoller_destroy([poller])
  })

  it('fills output parameters', () => {
    const [major, minor, patch] = [[0], [0], [0]]
    C.zsys_version(major, minor, patch)
    assert.deepEqual([major[0], minor[0]], [4, 2])
    C.zmq_version(major, minor, patch)
    assert.equal(major[0], 4)
    assert.equal(typeof patch[0], 'number')
  })

  it('sets the reference to null after a destructor', () => {
    const frame: [Pointer<'zframe_t'> | null] = [C.zframe_new(Buffer.from('abc'), 3)]
    C.zframe_destroy(frame)
    assert.deepEqual(frame, [null])
    C.zframe_destroy(frame)
    assert.deepEqual(frame, [null])
  })

  it('sets the reference to null only if the function took ownership', () => {
    withPair((one) => {
      const message = [C.zmsg_new()]
      C.zmsg_addstr(message[0] as Pointer<'zmsg_t'>, 'text')
      assert.equal(C.zmsg_send(message, one), 0)
      assert.equal(message[0], null)
    })
    const lonely = C.zsock_new(PUSH)
    C.zsock_set_sndtimeo(lonely, 0)
    const message = [C.zmsg_new()]
    C.zmsg_addstr(message[0] as Pointer<'zmsg_t'>, 'text')
    assert.equal(C.zmsg_send(message, lonely), -1)
    assert.equal(typeof message[0], 'bigint')
    C.zmsg_destroy(message)
    C.zsock_destroy([lonely])
  })

  it('copies and frees returned strings that the caller owns', async () => {
    const { stdout } = await runCode(`import { C } from '$src/raw/index.ts'
      const message = C.zmsg_new()
      const text = 'x'.repeat(1000)
      const round = (count) => { for (let i = 0; i < count; i++) { C.zmsg_addstr(message, text); C.zmsg_popstr(message) } }
      round(20_000)
      const before = process.memoryUsage.rss()
      round(100_000)
      console.log(process.memoryUsage.rss() - before < 30e6)`)
    assert.equal(stdout, 'true\n')
  })

  it('leaves borrowed strings to their owner', () => {
    const certificate = C.zcert_new()
    C.zcert_set_meta(certificate, 'name', '%s', 'value')
    for (let count = 0; count < 3; count++) assert.equal(C.zcert_meta(certificate, 'name'), 'value')
    assert.equal(C.zcert_meta(certificate, 'absent'), null)
    C.zcert_destroy([certificate])
  })

  it('takes and fills buffers', () => {
    const text = Buffer.alloc(11)
    assert.ok(C.zmq_z85_encode(text, Buffer.from('864fd26fb559f75b', 'hex'), 8))
    assert.equal(text.toString('latin1', 0, 10), 'HelloWorld')
    const bytes = new Uint8Array(8)
    assert.ok(C.zmq_z85_decode(bytes, 'HelloWorld'))
    assert.equal(Buffer.from(bytes).toString('hex'), '864fd26fb559f75b')
  })

  it('refuses buffers that are too small for Z85', () => {
    const data = Buffer.from('864fd26fb559f75b', 'hex')
    const tooSmall = { name: 'RangeError', code: 'ERR_OUT_OF_RANGE', message: /dest/ }
    for (const size of [0, 1, 10]) {
      assert.throws(() => C.zmq_z85_encode(Buffer.alloc(size), data, 8), tooSmall)
      assert.throws(() => C.zmq_z85_encode(Buffer.alloc(size), data, 8n), tooSmall)
    }
    for (const size of [0, 7])
      assert.throws(() => C.zmq_z85_decode(new Uint8Array(size), 'HelloWorld'), tooSmall)
    assert.throws(() => C.zmq_z85_encode(Buffer.alloc(100), data, 12), {
      code: 'ERR_OUT_OF_RANGE',
      message: /size/,
    })
  })

  it('sends and receives through buffers', () => {
    withPair((one, other) => {
      assert.equal(C.zmq_send(one, Uint8Array.of(1, 0, 2), 3, 0), 3)
      const room = Buffer.alloc(8)
      assert.equal(C.zmq_recv(other, room, 8, 0), 3)
      assert.deepEqual([...room], [1, 0, 2, 0, 0, 0, 0, 0])
    })
  })

  it('reads options whose size is an output parameter', () => {
    withPair((one) => {
      const [value, size] = [Buffer.alloc(255), [255]]
      assert.equal(C.zmq_getsockopt(one, 32, value, size), 0)
      assert.equal(value.toString('latin1', 0, (size[0] ?? 1) - 1), 'inproc://pair')
    })
  })

  it('polls an array of items, and sets revents', () => {
    withPair((one, other) => {
      const items = [
        { socket: one, fd: 0, events: POLLIN | POLLOUT, revents: 0 },
        { socket: other, fd: 0, events: POLLIN, revents: 7 },
      ]
      assert.equal(C.zmq_poll(items, 2, 0), 1)
      assert.deepEqual(
        items.map((each) => each.revents),
        [POLLOUT, 0],
      )
      C.zstr_send(one, 'text')
      assert.equal(C.zmq_poll(items, 2, 1000), 2)
      assert.deepEqual(
        items.map((each) => each.revents),
        [POLLOUT, POLLIN],
      )
    })
  })

  it('transfers 1 MiB messages in a zmq_msg_t', () => {
    const size = 2 ** 20
    withPair((one, other) => {
      const [sent, received] = [Buffer.alloc(MSG_T_SIZE), Buffer.alloc(MSG_T_SIZE)]
      assert.equal(C.zmq_msg_init(received), 0)
      for (let count = 0; count < 10; count++) {
        assert.equal(C.zmq_msg_init_size(sent, size), 0)
        assert.equal(C.zmq_msg_size(sent), size)
        assert.equal(C.zmq_msg_send(sent, one, SNDMORE), size)
        assert.equal(C.zmq_send(one, null, 0, 0), 0)
        assert.equal(C.zmq_msg_recv(received, other, 0), size)
        assert.equal(C.zmq_msg_more(received), 1)
        assert.equal(typeof C.zmq_msg_data(received), 'bigint')
        assert.equal(C.zmq_recv(other, null, 0, 0), 0)
      }
      assert.equal(C.zmq_msg_close(received), 0)
    })
  })

  it('passes a FILE to C', () => {
    const folder = temporaryFolder()
    const path = join(folder, 'message')
    const message = C.zmsg_new()
    C.zmsg_addstr(message, 'saved')
    const writing = C.fopen(path, 'w')
    assert.ok(writing)
    assert.equal(C.zmsg_save(message, writing), 0)
    assert.equal(C.fflush(writing), 0)
    assert.equal(C.fclose(writing), 0)
    const reading = C.fopen(path, 'r')
    assert.ok(reading)
    const loaded = C.zmsg_load(reading)
    C.fclose(reading)
    assert.ok(loaded && C.zmsg_eq(message, loaded))
    assert.equal(C.fopen(join(folder, 'absent'), 'r'), null)
    for (const each of [message, loaded]) C.zmsg_destroy([each])
  })

  it('creates a poller with any number of readers', () => {
    withPair((one, other) => {
      const poller = C.zpoller_new(one, other)
      C.zstr_send(one, 'text')
      assert.equal(C.zpoller_wait(poller, 1000), other)
      C.zpoller_destroy([poller])
    })
  })

  it('passes errno to zmq_strerror', () => {
    const context = C.zctx_new()
    const socket = C.zsocket_new(context, PULL)
    assert.equal(C.zmq_connect(socket, 'nonsense'), -1)
    assert.equal(C.zmq_strerror(C.zmq_errno()), 'Invalid argument')
    C.zctx_destroy([context])
  })
})
