import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { connect } from 'node:net'
import { C, Dish, Pull, Push, Radio, Subscriber, XPublisher } from '../../src/index.ts'
import { library } from '../../src/raw/library/library.ts'
import { describePatched } from '../helpers/patched.ts'
import { portOf } from '../helpers/port.ts'

describePatched('the patched library', () => {
  it('has the draft functions of libczmq', () => {
    assert.equal(C.zmq_has('draft'), 1)
    for (const name of ['zsock_new_server', 'zframe_group', 'zcert_unset_meta'])
      assert.ok(library().address(name), name)
  })

  it('keeps a ZMTP 2.0 peer connected beyond the handshake interval', async () => {
    using receiver = new Pull({ handshakeInterval: 300 })
    const peer = connect(portOf(await receiver.bind('tcp://127.0.0.1:*')), '127.0.0.1').resume()
    // The signature, revision 1, the type PUSH, and an empty routing id
    peer.write(Buffer.from('ff00000000000000017f' + '01' + '08' + '0000', 'hex'))
    await assert.rejects(receiver.receive({ timeout: 400 }), { code: 'EAGAIN' })
    peer.end(Buffer.from('\0\x04late'))
    assert.equal(String(await receiver.receive({ timeout: 30_000 })), 'late')
  })

  it("does not exceed a peer's maxMessageSize of 26 bytes when heartbeats are enabled", async () => {
    using receiver = new Pull({ maxMessageSize: 26 })
    using sender = new Push({ linger: 0, heartbeatInterval: 2 ** 31 - 1 })
    sender.connect(await receiver.bind('tcp://127.0.0.1:*'))
    await sender.send('first')
    assert.equal(String(await receiver.receive({ timeout: 10_000 })), 'first')
  })

  it('accepts a new high-water mark while peers disconnect', async () => {
    using receiver = new Pull()
    const endpoint = await receiver.bind('tcp://127.0.0.1:*')
    for (let mark = 1; mark <= 50; mark++) {
      const sender = new Push()
      sender.connect(endpoint)
      await sender.send('bye')
      sender.close()
      await receiver.receive()
      receiver.receiveHighWaterMark = mark
    }
    assert.equal(receiver.receiveHighWaterMark, 50)
  })

  it('ignores a manual subscription for a peer that has disconnected', async () => {
    using publisher = new XPublisher({ manual: true, linger: 0 })
    const subscriber = new Subscriber({ linger: 0 })
    subscriber.subscribe('a')
    subscriber.connect(await publisher.bind('tcp://127.0.0.1:*'))
    await publisher.receive()
    subscriber.close()
    assert.equal(String(await publisher.receive()), '\0a')
    publisher.subscribe('a')
    assert.ok(publisher.trySend('a'))
  })

  it('delivers Radio messages over UDP, and ignores malformed datagrams', async () => {
    using dish = new Dish()
    using radio = new Radio({ linger: 0 })
    const group = 'g'.repeat(200)
    dish.join(group)
    const endpoint = await dish.bind('udp://127.0.0.1:*')
    const stranger = createSocket('udp4')
    for (const bytes of [[], [0xff], [0x80, 1, 2]])
      await new Promise((resolve) =>
        stranger.send(Buffer.from(bytes), portOf(endpoint), '127.0.0.1', resolve),
      )
    await once(stranger.close(), 'close')
    radio.connect(endpoint)
    await assert.rejects(radio.send(Buffer.alloc(7992), { group }), { code: 'EMSGSIZE' })
    const timer = setInterval(() => radio.trySend(Buffer.alloc(7991), { group }), 10)
    const [message, label] = await dish.receive({ timeout: 30_000 }).finally(() => clearInterval(timer))
    assert.deepEqual([message.length, String(label.group)], [7991, group])
  })
})
