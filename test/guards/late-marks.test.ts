import assert from 'node:assert/strict'
import { Subscriber, XPublisher, zmq, zsock, zstr } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { collectWarnings } from '../helpers/warnings.ts'

/** Sends until the queue is full, and returns the number of messages. */
function fill(sender: zsock.Zsock): number {
  let count = 0
  while (count < 10_000 && zsock.events(sender) & zmq.POLLOUT) {
    zstr.send(sender, 'job')
    count++
  }
  return count
}

describePatched('a late high-water mark', () => {
  it('applies to a later peer, without a warning', async () => {
    const count = 10_000
    using publisher = new XPublisher({ linger: 0 })
    using subscriber = new Subscriber({ receiveTimeout: 20_000 })
    const address = await publisher.bind('tcp://127.0.0.1:*')
    assert.deepEqual(await collectWarnings(() => Object.assign(publisher, { sendHighWaterMark: count })), [])
    subscriber.subscribe()
    subscriber.connect(address)
    await publisher.receive()

    await publisher.sendMany(Array(count).fill('x'.repeat(2000)))
    for (let index = 0; index < count; index++) await subscriber.receive()
  })

  for (const order of ['bind', 'connect'] as const)
    it(`is added to the mark of an inproc peer that comes after ${order}`, () => {
      using sender = zsock.new(zmq.PUSH)
      using receiver = zsock.new(zmq.PULL)
      const address = `inproc://late-mark-after-${order}`
      zsock[order](sender, address)
      zsock.setSndhwm(sender, 20)
      zsock.setRcvhwm(receiver, 5)
      zsock[order === 'bind' ? 'connect' : 'bind'](receiver, address)
      assert.equal(fill(sender), 25)
    })

  it('does not stall an inproc connection whose peer has a much higher mark', () => {
    using sender = zsock.new(zmq.PUSH)
    zsock.setSndhwm(sender, 5000)
    zsock.bind(sender, 'inproc://late-mark-stall')
    using receiver = zsock.newPull('>inproc://late-mark-stall')
    zsock.setRcvhwm(receiver, 10)

    for (let round = 0; round < 2; round++) {
      assert.equal(fill(sender), 5010)
      while (zstr.recvNowait(receiver) !== null);
    }
  })

  it('does not limit a conflating connection, whose replaced messages are never read', () => {
    using sender = zsock.new(zmq.PUSH)
    zsock.bind(sender, 'inproc://late-mark-conflate')
    using receiver = zsock.new(zmq.PULL)
    zsock.setConflate(receiver, true)
    zsock.connect(receiver, 'inproc://late-mark-conflate')
    zsock.setSndhwm(sender, 5)
    assert.equal(fill(sender), 10_000)
  })
})
