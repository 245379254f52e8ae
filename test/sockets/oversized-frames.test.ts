import assert from 'node:assert/strict'
import { once } from 'node:events'
import { connect } from 'node:net'
import { Pull, Push } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { describePatched } from '../helpers/patched.ts'
import { portOf } from '../helpers/port.ts'
import { collectWarnings } from '../helpers/warnings.ts'
import { closeAll, freeAddress, join, nextEvent, open } from './ends.ts'

const LINES = ['first', 'x'.repeat(500), 'last']
const REPORT = /the peer tcp:\/\/127\.0\.0\.1:\d+ was disconnected.* maxMessageSize \(100 bytes\)/

describePatched('a frame above maxMessageSize', () => {
  afterEach(closeAll)

  it('makes each socket without a failing call warn once, unless it precedes the handshake', async () => {
    const warnings = await collectWarnings(async () => {
      const visited = open(new Pull({ maxMessageSize: 99 }))
      const refused = nextEvent(visited, 'disconnect')
      const stranger = connect(portOf(await visited.bind(freeAddress('tcp'))), '127.0.0.1')
      const greeting = `\xff${'\0'.repeat(8)}\x7f\x03\x01NULL`.padEnd(64, '\0')
      stranger.on('error', () => {}).write(`${greeting}\x04\xff`, 'latin1')
      await refused
      stranger.destroy()

      const bound = open(new Pull({ maxMessageSize: 100 }))
      const connecting = open(new Pull({ maxMessageSize: 100 }))
      await join(open(new Push()), connecting)
      for (const receiver of [bound, bound, connecting]) {
        const sender = open(new Push())
        const left = nextEvent(receiver, 'disconnect')
        await (receiver === bound ? join(receiver, sender) : join(sender, receiver))
        await sender.sendMany(LINES)
        await left
      }
      await once(process, 'warning')
    })
    assert.deepEqual(
      warnings.map(({ code }) => code),
      Array(2).fill('CZMQ_OVERSIZED_FRAME'),
    )
    for (const { message } of warnings) assert.match(message, REPORT)
  })

  for (const endOnLeave of [false, true])
    it(`fails a receiver with senders and endOnLeave: ${endOnLeave}, until the limit is raised`, async () => {
      async function collect(maxMessageSize: number): Promise<string[]> {
        const sink = open(new Pull({ senders: 1, endOnLeave, maxMessageSize }))
        const sender = open(new Push({ linger: 0 }))
        await join(sink, sender)
        // The sender fails in either call, depending on how soon it is disconnected
        sender
          .sendMany(LINES)
          .then(() => sender.end())
          .catch(() => {})
        return Array.fromAsync(sink, String)
      }
      await assert.rejects(collect(100), { code: 'EMSGSIZE', message: REPORT })
      assert.deepEqual(await collect(500), LINES)
    })

  for (const [when, ending] of [
    ['before a blocking call', "zstr.recv(sink); console.error('received')"],
    ['at its close', "zsock.destroy(sink); console.error('closed')"],
  ])
    it(`is printed by a socket of the namespaces ${when}`, async () => {
      const { code, stderr } = await runCode(`import { Push, zmq, zsock, zstr } from '$src/index.ts'
        const sink = zsock.new(zmq.PULL)
        zsock.setMaxmsgsize(sink, 100)
        const sender = new Push({ linger: 0 })
        sender.connect('tcp://127.0.0.1:' + zsock.bind(sink, 'tcp://127.0.0.1:0'))
        const [{ id }] = await sender.waitForPeers(1)
        for (const line of ${JSON.stringify(LINES)}) sender.trySend(line)
        const pause = new Int32Array(new SharedArrayBuffer(4))
        while (sender.peers[0]?.id === id) Atomics.wait(pause, 0, 0, 5)
        ${when === 'at its close' ? '' : 'Atomics.wait(pause, 0, 0, 1000)'}
        ${ending}`)
      assert.equal(code, 0)
      assert.match(stderr, /^czmq: the peer [^\n]*\n(received|closed)\n$/)
      assert.match(stderr, REPORT)
    })
})
