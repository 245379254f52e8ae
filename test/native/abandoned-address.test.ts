import assert from 'node:assert/strict'
import { Pull, Push, Reply } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { until } from '../helpers/until.ts'
import { closeAll, open, upTo } from '../sockets/ends.ts'

/** With this many connections, a new one is likely to get the memory of one that has ended. */
const CONNECTION_COUNT = 32

describePatched('disconnect from an address that libzmq has given up on', () => {
  afterEach(closeAll)

  it('closes no connection that was made later', async () => {
    const sender = open(new Push({ linger: 0, sendTimeout: 30_000 }))
    const receivers = upTo(CONNECTION_COUNT).map(() => open(new Pull({ receiveTimeout: 30_000 })))
    const addresses = await Promise.all(receivers.map((each) => each.bind('tcp://127.0.0.1:*')))
    const incompatible = await open(new Reply()).bind('tcp://127.0.0.1:*')
    for (const _ of addresses) sender.connect(incompatible)
    await until(() => !sender.writable)
    for (const each of addresses) sender.connect(each)
    sender.disconnect(incompatible)
    for (const text of ['first', 'second']) {
      for (const _ of receivers) await sender.send(text)
      for (const each of receivers) assert.equal(String(await each.receive()), text)
    }
  })
})
