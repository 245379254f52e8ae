import assert from 'node:assert/strict'
import { capability, Publisher, Subscriber, XPublisher, XSubscriber, zmq } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { closeAll, codeOf, join, open } from './ends.ts'

describe('subscriptions:', () => {
  afterEach(closeAll)

  it('data of an XSubscriber arrives whole, or is refused, if a later frame looks like one', async () => {
    const [publisher, subscriber] = [open(new XPublisher()), open(new XSubscriber())]
    await join(publisher, subscriber, 'inproc')
    for (const first of ['\0', '\x01']) {
      const [unsafe, safe] = [
        ['ack', `${first}data`, 'end'],
        ['ack', `-${first}data`, 'end'],
      ]
      if (!capability.draft)
        await assert.rejects(subscriber.send(unsafe), { code: 'ENOTSUP', message: /another byte/ })
      const sent = capability.draft ? unsafe : safe
      await subscriber.send(sent)
      assert.deepEqual((await publisher.receive()).map(String), sent)
    }
  })

  it('a Subscriber with invertMatching needs no subscription', async () => {
    const options = { invertMatching: true }
    const [publisher, subscriber] = [open(new Publisher(options)), open(new Subscriber(options))]
    await join(subscriber, publisher, 'inproc')
    await publisher.send('news')
    assert.equal(String(await subscriber.receive()), 'news')
  })

  it('checks the topics of an XSubscriber in the same way after linger was set', async () => {
    const socket = open(new XSubscriber())
    const subscribe = () => codeOf(socket.send(Buffer.alloc(251, 1)))
    const before = await subscribe()
    socket.linger = 0
    assert.equal(await subscribe(), before)
  })

  describePatched('with draft options,', () => {
    it('manualLastValue sends only the first message to the latest subscriber alone', async () => {
      const publisher = open(new XPublisher({ manualLastValue: true }))
      const [first, latest] = [open(new Subscriber()), open(new Subscriber())]
      for (const each of [first, latest]) {
        each.subscribe('t')
        await join(publisher, each, 'inproc')
        await publisher.receive()
        zmq.setsockopt(publisher.handle, zmq.SUBSCRIBE, Buffer.from('t'))
      }
      await publisher.sendMany(['t1', 't2'])
      assert.deepEqual([await first.receive(), await latest.receive()].map(String), ['t2', 't1'])
    })

    it('onlyFirstSubscribe accepts a subscription that follows another in one message', async () => {
      const options = { onlyFirstSubscribe: true }
      const [publisher, subscriber] = [open(new XPublisher(options)), open(new XSubscriber(options))]
      await join(publisher, subscriber, 'inproc')
      await subscriber.send(['data', '\x01ignored'])
      await subscriber.send(['\x01first', '\x01second'])
      while (String(await publisher.receive()) !== '\x01second');
      await publisher.sendMany(['ignored', 'second'])
      assert.equal(String(await subscriber.receive()), 'second')
    })
  })
})
