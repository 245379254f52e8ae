import assert from 'node:assert/strict'
import { Pull, Push, Reply, Request, Subscriber, types, XPublisher } from '../../src/index.ts'
import { until } from '../helpers/until.ts'
import { closeAll, join, open, upTo } from './ends.ts'

const OPTIONS = { metadataFrames: ['Peer-Address', 'Missing'] }
const VALUES = ['127.0.0.1', '']

describe('metadataFrames on a socket without routing ids', () => {
  afterEach(closeAll)

  it("come first, however many frames a Pull's sender adds", async () => {
    const [pull, push] = [open(new Pull(OPTIONS)), open(new Push())]
    await join(pull, push)
    const messages = upTo(600).map((index) => upTo(1 + (index % 4)).map(String))
    await push.sendMany(messages)
    for (const message of messages)
      assert.deepEqual((await pull.receive()).map(String), [...VALUES, ...message])

    await push.sendJson(7, { frames: ['total'] })
    const { value } = await pull.json().next()
    assert.deepEqual([value.value, value.frames.map(String)], [7, [...VALUES, 'total']])
    await assert.rejects(pull.receiveInto(Buffer.alloc(8)), { code: 'ERR_INVALID_ARG_VALUE' })
  })

  it("precede a Reply's request", async () => {
    const [server, client] = [open(new Reply(OPTIONS)), open(new Request())]
    await join(server, client)
    await client.send('question')
    assert.deepEqual((await server.receive()).map(String), [...VALUES, 'question'])
    await server.send('answer')
    assert.equal(String(await client.receive()), 'answer')
  })

  it("are not taken for a Subscriber's topic", async () => {
    const [subscriber, publisher] = [open(new Subscriber(OPTIONS)), open(new XPublisher())]
    await join(publisher, subscriber)
    subscriber.subscribe('a', 'b')
    for (const _ of upTo(2)) await publisher.receive()
    await publisher.sendMany([...upTo(300).map(() => 'a'), 'b'])
    assert.deepEqual((await subscriber.receive()).map(String), [...VALUES, 'a'])
    subscriber.unsubscribe('a')
    assert.deepEqual((await subscriber.receive()).map(String), [...VALUES, 'b'])
  })
})

describe('the metadata of a types.Message', () => {
  afterEach(closeAll)

  it('throws if an earlier receive has read the message ahead', async () => {
    const [pull, push] = [open(new Pull()), open(new Push())]
    await join(pull, push, 'inproc')
    await push.sendMany(upTo(800).map(String))
    await until(() => pull.readable)
    for (const _ of upTo(300)) await pull.receive()
    using message = await types.Message.recv(pull)
    assert.throws(() => message.metadata('Peer-Address'), { code: 'ENOTSUP', message: /metadataFrames/ })
  })
})
