import assert from 'node:assert/strict'
import { copyBytes } from '../../src/raw/binding/memory.ts'
import { PAIR, PULL, PUSH } from '../../src/raw/generated/constants.ts'
import { C } from '../../src/raw/index.ts'
import { cast } from '../../src/raw/types.ts'
import * as zctx from '../../src/zctx/index.ts'
import * as zframe from '../../src/zframe/index.ts'
import { closePair, openPair, openUnconnected, type Pair, setTimeouts } from '../zmsg/pair.ts'

function receiveFrame(pair: Pair): zframe.Zframe {
  const frame = zframe.recv(pair.input)
  assert.ok(frame)
  return frame
}

describe('zframe', () => {
  describe('over a pair of sockets', () => {
    let pair: Pair

    beforeEach(() => {
      pair = openPair()
    })
    afterEach(() => closePair(pair))

    it('sends frames with MORE, with and without REUSE, and receives them all', () => {
      for (let count = 0; count < 5; count++) zframe.send(zframe.from('Hi'), pair.output, zframe.MORE)
      const kept = zframe.from('Hi')
      for (let count = 0; count < 5; count++) zframe.send(kept, pair.output, zframe.MORE + zframe.REUSE)
      assert.equal(kept.destroyed, false)
      zframe.destroy(kept)
      zframe.send(zframe.from('LAST'), pair.output)
      let count = 0
      for (let frame = receiveFrame(pair); ; frame = receiveFrame(pair)) {
        const last = zframe.streq(frame, 'LAST')
        assert.equal(zframe.more(frame), !last)
        zframe.setMore(frame, false)
        assert.equal(zframe.more(frame), false)
        zframe.destroy(frame)
        if (last) break
        count++
      }
      assert.equal(count, 10)
    })

    it('returns the metadata of the connection', () => {
      zframe.send(zframe.from('Hi'), pair.output)
      using frame = receiveFrame(pair)
      assert.equal(zframe.meta(frame, 'Socket-Type'), 'PAIR')
      assert.equal(zframe.meta(frame, 'Peer-Address'), '127.0.0.1')
      assert.equal(zframe.meta(frame, 'no such property'), null)
      assert.equal(zframe.meta(frame, ''), null)
      assert.equal(zframe.meta(frame, '%s%n'), null)
    })

    it('carries bytes of every value and size', () => {
      for (const size of [0, 1, 29, 30, 33, 34, 255, 256, 70_000, 2 ** 20, 2 ** 20 + 1]) {
        const bytes = Buffer.alloc(size, Buffer.from(Array.from({ length: 256 }, (_, index) => index)))
        zframe.send(zframe.new(bytes), pair.output)
        using frame = receiveFrame(pair)
        assert.equal(zframe.size(frame), size)
        assert.ok(zframe.data(frame).equals(bytes))
      }
    })

    it('returns null from recvNowait if there is no frame', () => {
      assert.equal(zframe.recvNowait(pair.input), null)
    })

    it('returns a waiting frame from recvNowait', () => {
      zframe.send(zframe.from('a'), pair.output, zframe.MORE)
      zframe.send(zframe.from('b'), pair.output)
      zframe.destroy(receiveFrame(pair))
      using frame = zframe.recvNowait(pair.input)
      assert.ok(frame)
      assert.equal(zframe.strdup(frame), 'b')
    })

    it('returns null from recv when rcvtimeo expires', () => {
      setTimeouts(pair.input, 1)
      assert.equal(zframe.recv(pair.input), null)
    })
  })

  describe('dataInto', () => {
    it('copies to the start of a view, and changes nothing else', () => {
      using frame = zframe.from('a\0c')
      const memory = Buffer.from('-------')
      assert.equal(zframe.dataInto(frame, memory.subarray(2, 6)), 3)
      assert.equal(String(memory), '--a\0c--')
    })

    it('fills a target of exactly the size of a large frame', () => {
      const bytes = Buffer.alloc(2 ** 20, 'large')
      using frame = zframe.new(bytes)
      const target = new Uint8Array(new SharedArrayBuffer(bytes.length))
      assert.equal(zframe.dataInto(frame, target), bytes.length)
      assert.ok(bytes.equals(target))
    })

    it('returns 0 for an empty frame', () => {
      using frame = zframe.new()
      assert.equal(zframe.dataInto(frame, new Uint8Array(0)), 0)
    })

    it('throws ERR_OUT_OF_RANGE for a target that is too small, even with a forged length', () => {
      using frame = zframe.from('abc')
      const target = Object.defineProperties(new Uint8Array(2), {
        length: { value: 3 },
        byteLength: { value: 3 },
      })
      assert.throws(() => zframe.dataInto(frame, target), {
        code: 'ERR_OUT_OF_RANGE',
        message: /3 bytes. Received 2/,
      })
      assert.deepEqual([target[0], target[1]], [0, 0])
    })

    it('throws for a target that is not a Uint8Array, and for a destroyed frame', () => {
      const frame = zframe.from('abc')
      assert.throws(() => zframe.dataInto(frame, 'abc' as never), { code: 'ERR_INVALID_ARG_TYPE' })
      zframe.destroy(frame)
      assert.throws(() => zframe.dataInto(frame, Buffer.alloc(3)), { code: 'ERR_CZMQ_DESTROYED' })
    })
  })

  describe('new and from', () => {
    it('copy the input bytes', () => {
      const bytes = Buffer.from('abc')
      using frame = zframe.new(bytes)
      bytes.fill(0)
      assert.deepEqual(zframe.data(frame), Buffer.from('abc'))
      zframe.data(frame).fill(0)
      assert.deepEqual(zframe.data(frame), Buffer.from('abc'))
    })

    it('copy only the range of a subarray', () => {
      using frame = zframe.new(new Uint8Array(Buffer.from('abcdef')).subarray(2, 4))
      assert.equal(zframe.strdup(frame), 'cd')
    })

    it('create an empty frame from no argument, an empty string or a detached array', () => {
      const detached = new Uint8Array(8)
      structuredClone(detached.buffer, { transfer: [detached.buffer] })
      for (const make of [
        () => zframe.new(),
        zframe.newEmpty,
        () => zframe.new(detached),
        () => zframe.from(''),
      ]) {
        using frame = make()
        assert.equal(zframe.size(frame), 0)
        assert.deepEqual(zframe.data(frame), Buffer.alloc(0))
        assert.equal(zframe.strdup(frame), '')
        assert.equal(zframe.strhex(frame), '')
      }
    })

    it('ignore a forged length or byteLength', () => {
      const bytes = new Uint8Array([1, 2, 3])
      Object.defineProperty(bytes, 'byteLength', { value: 1e9 })
      Object.defineProperty(bytes, 'length', { value: 1e9 })
      using frame = zframe.new(bytes)
      assert.equal(zframe.size(frame), 3)
    })

    it('refuse arguments of the wrong type', () => {
      for (const each of ['text', null, 1, new ArrayBuffer(1), new Uint16Array(1), [1]]) {
        assert.throws(() => Reflect.apply(zframe.new, null, [each]), { code: 'ERR_INVALID_ARG_TYPE' })
      }
      for (const each of [undefined, null, 1, Buffer.alloc(1)]) {
        assert.throws(() => Reflect.apply(zframe.from, null, [each]), { code: 'ERR_INVALID_ARG_TYPE' })
      }
    })

    it('preserve NUL and non-ASCII text', () => {
      const text = 'a\0ü€😀%s%n'
      using frame = zframe.from(text)
      assert.equal(zframe.size(frame), Buffer.byteLength(text))
      assert.equal(zframe.strdup(frame), text)
      assert.equal(zframe.streq(frame, text), true)
      assert.equal(zframe.streq(frame, 'a'), false)
    })
  })

  describe('copying and comparing:', () => {
    it('dup returns a copy that outlives the original', () => {
      const frame = zframe.from('Hi')
      using copy = zframe.dup(frame)
      assert.equal(zframe.eq(frame, copy), true)
      zframe.destroy(frame)
      assert.equal(zframe.strdup(copy), 'Hi')
    })

    it('eq compares size and content', () => {
      using frame = zframe.from('Hi')
      using longer = zframe.from('Hi!')
      using other = zframe.from('Ho')
      assert.equal(zframe.eq(frame, longer), false)
      assert.equal(zframe.eq(frame, other), false)
      assert.equal(zframe.eq(frame, null), false)
      assert.equal(zframe.eq(null, frame), false)
      assert.equal(zframe.eq(null, null), false)
    })

    it('dup copies an empty frame', () => {
      using frame = zframe.newEmpty()
      using copy = zframe.dup(frame)
      assert.equal(zframe.eq(frame, copy), true)
    })
  })

  describe('content:', () => {
    it('reset replaces the bytes that strhex and strdup return', () => {
      using frame = zframe.from('ABC')
      zframe.reset(frame, Buffer.from('xyz!'))
      assert.equal(zframe.size(frame), 4)
      assert.equal(zframe.strhex(frame), '78797A21')
      assert.equal(zframe.strdup(frame), 'xyz!')
      zframe.reset(frame, Buffer.alloc(0))
      assert.equal(zframe.size(frame), 0)
    })

    it('strdup decodes invalid UTF-8 as U+FFFD', () => {
      using frame = zframe.new(Buffer.from([0x41, 0xff, 0x42]))
      assert.equal(zframe.strdup(frame), 'A\ufffdB')
      assert.equal(zframe.strhex(frame), '41FF42')
    })
  })

  describe('send', () => {
    it('does not consume or change the frame if sending fails', () => {
      const { context, socket } = openUnconnected()
      using frame = zframe.from('Hi')
      for (const flags of [0, zframe.DONTWAIT, zframe.MORE, zframe.REUSE + zframe.DONTWAIT]) {
        assert.throws(() => zframe.send(frame, socket, flags), {
          name: 'CzmqError',
          code: 'EAGAIN',
          syscall: 'zframe_send',
        })
      }
      assert.equal(zframe.strdup(frame), 'Hi')
      zctx.destroy(context)
    })

    it('and recv throw ENOTSUP if the socket type does not support them', () => {
      const pull = openUnconnected(PULL)
      const push = openUnconnected(PUSH)
      using frame = zframe.from('Hi')
      assert.throws(() => zframe.send(frame, pull.socket), { code: 'ENOTSUP', syscall: 'zframe_send' })
      assert.throws(() => zframe.recv(push.socket), { code: 'ENOTSUP', syscall: 'zframe_recv' })
      assert.throws(() => zframe.recvNowait(push.socket), { code: 'ENOTSUP', syscall: 'zframe_recv_nowait' })
      zctx.destroy(pull.context)
      zctx.destroy(push.context)
    })

    it('refuses flags that do not exist', () => {
      const { context, socket } = openUnconnected()
      using frame = zframe.from('Hi')
      for (const flags of [-1, 8, 1.5, Number.NaN]) {
        assert.throws(() => zframe.send(frame, socket, flags), { code: 'ERR_OUT_OF_RANGE' })
      }
      zctx.destroy(context)
    })

    it('refuses a destroyed socket', () => {
      const { context, socket } = openUnconnected(PAIR)
      zctx.destroy(context)
      using frame = zframe.from('Hi')
      assert.throws(() => zframe.send(frame, socket), { code: 'ERR_CZMQ_DESTROYED' })
      assert.throws(() => zframe.recv(socket), { code: 'ERR_CZMQ_DESTROYED' })
    })
  })

  describe('is()', () => {
    it('is true only for live frames', () => {
      const frame = zframe.from('Hi')
      assert.equal(zframe.is(frame), true)
      zframe.destroy(frame)
      assert.equal(zframe.is(frame), false)
      for (const each of [null, undefined, {}, 1n, new Proxy(frame, {})]) assert.equal(zframe.is(each), false)
    })
  })

  describe('draft API:', () => {
    const drafts: Record<string, (frame: zframe.Zframe) => unknown> = {
      zframe_routing_id: zframe.routingId,
      zframe_set_routing_id: (frame) => zframe.setRoutingId(frame, 1),
      zframe_group: zframe.group,
      zframe_set_group: (frame) => zframe.setGroup(frame, 'group'),
    }
    for (const [name, call] of Object.entries(drafts)) {
      it(`${name} works if the library has it, and otherwise throws ERR_CZMQ_SYMBOL`, () => {
        using frame = zframe.from('Hi')
        if (name in C) assert.doesNotThrow(() => call(frame))
        else assert.throws(() => call(frame), { code: 'ERR_CZMQ_SYMBOL' })
      })
    }

    it('setRoutingId and setGroup refuse invalid values', () => {
      using frame = zframe.from('Hi')
      assert.throws(() => zframe.setRoutingId(frame, -1), { code: 'ERR_OUT_OF_RANGE' })
      assert.throws(() => zframe.setRoutingId(frame, 2 ** 32), { code: 'ERR_OUT_OF_RANGE' })
      assert.throws(() => zframe.setGroup(frame, ''), { code: 'ERR_INVALID_ARG_VALUE' })
      assert.throws(() => zframe.setGroup(frame, 'x'.repeat(256)), { code: 'ERR_INVALID_ARG_VALUE' })
      assert.throws(() => zframe.setGroup(frame, 'a\0b'), { code: 'ERR_INVALID_ARG_VALUE' })
    })
  })

  it('exposes a pointer that C can use', () => {
    using frame = zframe.from('Hi')
    const pointer = cast<'zframe_t'>(frame.pointer)
    const data = C.zframe_data(pointer)
    assert.ok(data)
    assert.equal(copyBytes(data, C.zframe_size(pointer)).toString(), 'Hi')
  })
})
