import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { Pull, Push } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { until } from '../helpers/until.ts'
import { closeAll, nextEvent, open, upTo } from '../sockets/ends.ts'
import { command, greeting, metadata } from '../system/attacks/zmtp.ts'

/** With this many connections, a new one is likely to get the memory of one that has ended. */
const CONNECTION_COUNT = 32

describePatched('disconnect from an address that libzmq has given up on', () => {
  // A real Reply may close the connection before it has announced its type, and the sender then reconnects
  const server = createServer((connection) => {
    connection.on('error', () => undefined).resume()
    connection.write(greeting('NULL'))
    connection.write(command('READY', metadata('REP')))
  })
  let incompatible: string
  before(async () => {
    await once(server.listen(0, '127.0.0.1'), 'listening')
    incompatible = `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`
  })
  after(() => void server.close())
  afterEach(closeAll)

  it('closes no connection that was made later', async () => {
    const sender = open(new Push({ linger: 0, sendTimeout: 30_000 }))
    const receivers = upTo(CONNECTION_COUNT).map(() => open(new Pull({ receiveTimeout: 30_000 })))
    const addresses = await Promise.all(receivers.map((each) => each.bind('tcp://127.0.0.1:*')))
    for (const _ of addresses) sender.connect(incompatible)
    await until(() => !sender.writable)
    for (const each of addresses) sender.connect(each)
    sender.disconnect(incompatible)
    for (const text of ['first', 'second']) {
      for (const _ of receivers) await sender.send(text)
      for (const each of receivers) assert.equal(String(await each.receive()), text)
    }
  })

  it('keeps the unread messages of later connections with immediate', async () => {
    const receiver = open(new Pull({ immediate: true, reconnectInterval: 60_000, receiveTimeout: 30_000 }))
    const connectUntilEnd = (address: string) => {
      const ended = nextEvent(receiver, 'disconnect')
      receiver.connect(address)
      return ended
    }
    const senders = upTo(CONNECTION_COUNT).map(() => open(new Push({ linger: 30_000 })))
    const addresses = await Promise.all(senders.map((each) => each.bind('tcp://127.0.0.1:*')))
    const sent = Promise.all(senders.map((each) => each.send('unread').then(() => each.close())))
    for (const each of addresses) {
      await connectUntilEnd(incompatible)
      await connectUntilEnd(each)
    }
    await sent
    receiver.disconnect(incompatible)
    for (const _ of senders) assert.equal(String(await receiver.receive()), 'unread')
  })
})
