import assert from 'node:assert/strict'
import { once } from 'node:events'
import { Pull, Push, release, toWritable, writableStream } from '../../src/index.ts'
import { Socket as V5Socket } from '../../src/v5-compat.ts'
import { closeAll, freeAddress, join, open, transports } from './ends.ts'

const SIZE = 64 * 1024
const RELEASED = { code: 'ERR_INVALID_ARG_VALUE', message: /released or transferred before it was sent/ }

const large = (fill = 'x'): Buffer => Buffer.alloc(SIZE, fill)

/** Returns a socket whose sends wait, because it has no peer, and a function that gives it one. */
async function bindWithoutPeer(): Promise<[Push, connect: () => Pull]> {
  const push = open(new Push())
  const address = await push.bind(freeAddress('tcp'))
  const connect = (): Pull => {
    const pull = open(new Pull())
    pull.connect(address)
    return pull
  }
  return [push, connect]
}

describe('release', () => {
  afterEach(closeAll)

  it('empties large buffers and typed arrays, and all views of them', () => {
    const buffer = large()
    const part = buffer.subarray(1, 5)
    const others = [new Float64Array(SIZE / 8), new DataView(new ArrayBuffer(SIZE))]
    release(buffer)
    release(others)
    assert.deepEqual([buffer.length, part.length], [0, 0])
    assert(others.every((each) => each.buffer.detached))
  })

  it('accepts a buffer that is already released, or listed twice', () => {
    const view = new DataView(new ArrayBuffer(SIZE))
    release([view, view])
    release(view)
    assert(view.buffer.detached)
  })

  const kept: Record<string, () => Uint8Array> = {
    'a buffer below 64 KiB': () => Buffer.alloc(SIZE - 1),
    "a buffer from Node's pool": () => Buffer.from('small'),
    'a part of a larger buffer': () => Buffer.alloc(2 * SIZE).subarray(SIZE),
    'shared memory': () => new Uint8Array(new SharedArrayBuffer(SIZE)),
    "WebAssembly's memory": () =>
      new Uint8Array(new (Reflect.get(globalThis, 'WebAssembly').Memory)({ initial: 1 }).buffer),
  }
  for (const [name, make] of Object.entries(kept))
    it(`leaves ${name} as it is`, () => {
      const view = make()
      const { length } = view
      release(view)
      assert.equal(view.length, length)
    })

  it('throws for other values, and then releases nothing', () => {
    const buffer = large()
    for (const value of [undefined, 'text', new ArrayBuffer(SIZE), [buffer, null], [[buffer]]])
      assert.throws(() => release(value as never), { code: 'ERR_INVALID_ARG_TYPE' })
    assert.equal(buffer.length, SIZE)
  })

  for (const transport of transports)
    it(`frees sent and received frames over ${transport} without changing other messages`, async () => {
      const push = open(new Push())
      const pull = open(new Pull())
      await join(pull, push, transport)
      for (const letter of 'abc') {
        const buffer = large(letter)
        await push.send([letter, buffer])
        release(buffer)
      }
      for (const letter of 'abc') {
        const message = await pull.receive()
        assert.deepEqual(message, [Buffer.from(letter), large(letter)])
        release(message)
        assert.deepEqual(message.map(String), [letter, ''])
      }
    })

  it('lets a waiting send deliver the original bytes', async () => {
    const [push, connect] = await bindWithoutPeer()
    const buffer = large()
    const sending = push.send(buffer)
    release(buffer)
    assert.deepEqual(await connect().receive(), [large()])
    await sending
  })

  it('fails a sendMany that has not reached the buffer', async () => {
    const [push, connect] = await bindWithoutPeer()
    const buffers = [large('a'), large('b')]
    const sending = assert.rejects(push.sendMany(buffers), { ...RELEASED, sent: 1 })
    release(buffers)
    assert.deepEqual(await connect().receive(), [large('a')])
    await sending
  })

  it('fails a Node.js stream that still holds the buffer', async () => {
    const [push, connect] = await bindWithoutPeer()
    const stream = toWritable(push, { autoClose: false })
    const failure = once(stream, 'error')
    const buffers = [large('a'), large('b')]
    for (const buffer of buffers) stream.write(buffer)
    release(buffers)
    assert.deepEqual(await connect().receive(), [large('a')])
    assert.equal((await failure)[0].code, RELEASED.code)
  })

  it('fails a web stream that still holds the buffer', async () => {
    const [push] = await bindWithoutPeer()
    const buffer = large()
    const writing = writableStream(push).getWriter().write(buffer)
    release(buffer)
    await assert.rejects(writing, RELEASED)
  })

  it('makes a later send fail, also in v5-compat', async () => {
    const [push] = await bindWithoutPeer()
    const buffer = large()
    release(buffer)
    await assert.rejects(push.send(buffer), RELEASED)
    assert.throws(() => push.trySend(['header', buffer]), RELEASED)

    const old = new V5Socket('push')
    assert.throws(() => old.send(buffer), RELEASED)
    old.close()
  })
})
