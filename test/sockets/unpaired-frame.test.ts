import assert from 'node:assert/strict'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { Stream, zmsg, zstr } from '../../src/index.ts'
import { closeAll, open } from './ends.ts'

const REFUSAL = { code: 'ERR_INVALID_ARG_VALUE', message: /pairs of frames.*Send \[id, data\]/ }

/** Runs `send` on a new Stream, and resolves to what its plain TCP peer has received. */
async function receiveFrom(send: (stream: Stream, id: Buffer) => Promise<void>): Promise<string> {
  const stream = open(new Stream())
  const { hostname, port } = new URL(await stream.bind('tcp://127.0.0.1:*'))
  const received = text(connect(Number(port), hostname))
  const [id] = await stream.receive()
  await send(stream, id)
  stream.close()
  return received
}

describe('a Stream that gets an odd number of frames', () => {
  afterEach(closeAll)

  it('refuses them before sending, and still sends later pairs', async () => {
    const received = await receiveFrom(async (stream, id) => {
      await assert.rejects(stream.send([id, 'head ', 'body'] as never), REFUSAL)
      await assert.rejects(stream.send(id as never), REFUSAL)
      assert.throws(() => stream.trySend([id, 'head ', 'body'] as never), REFUSAL)
      await stream.send([id, 'head body'])
    })
    assert.equal(received, 'head body')
  })

  it('refuses them in the namespaces, too', async () => {
    const received = await receiveFrom(async (stream, id) => {
      assert.throws(() => zstr.sendx(stream.handle, 'id', 'head ', 'body'), REFUSAL)
      using message = zmsg.new()
      for (const each of [id, Buffer.from('head '), Buffer.from('body')]) zmsg.addmem(message, each)
      assert.throws(() => zmsg.send(message, stream.handle), REFUSAL)
      await stream.send([id, 'head body'])
    })
    assert.equal(received, 'head body')
  })

  it('leaves out an empty last frame, and sends several pairs in one call', async () => {
    const received = await receiveFrom(async (stream, id) => {
      await stream.send([id, 'a', ''] as never)
      await stream.send([id, 'b', id, 'c'] as never)
    })
    assert.equal(received, 'abc')
  })
})
