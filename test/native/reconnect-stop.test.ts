import assert from 'node:assert/strict'
import { join } from 'node:path'
import { Pull, Push, zmq } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { describePatched } from '../helpers/patched.ts'

/** Returns the endpoint of a server that was killed. Its file remains, and refuses connections. */
async function killedServer(): Promise<string> {
  const path = join(temporaryFolder(), 'server')
  await runCode(`import { createServer } from 'node:net'
    createServer().listen(${JSON.stringify(path)}, () => process.kill(process.pid, 'SIGKILL'))`)
  return `ipc://${path}`
}

function disconnectFromAnother(socket: Push): void {
  socket.connect('ipc://another')
  socket.disconnect('ipc://another')
}

/** Connects a socket, and resolves to the types of its first `count` events for that endpoint. */
async function connectAndWatch(socket: Push, endpoint: string, count: number): Promise<string[]> {
  const types: string[] = []
  const events = socket.events
  socket.connect(endpoint)
  for await (const { type, address } of events as AsyncIterable<{ type: string; address?: string }>)
    if (address === endpoint && types.push(type) === count) break
  return types
}

describe('the flags of reconnectStop', () => {
  it('are separate bits', () => {
    assert.deepEqual(
      [
        zmq.RECONNECT_STOP_CONN_REFUSED,
        zmq.RECONNECT_STOP_HANDSHAKE_FAILED,
        zmq.RECONNECT_STOP_AFTER_DISCONNECT,
      ],
      [1, 2, 4],
    )
  })
})

describePatched('a socket whose IPC server was killed', () => {
  const cases = [1, 2, 3].flatMap((flags) =>
    [false, true].map((hasDisconnected) => ({ flags, hasDisconnected })),
  )

  for (const { flags, hasDisconnected } of [...cases, { flags: 4, hasDisconnected: false }])
    it(`reconnects with reconnectStop ${flags}${hasDisconnected ? ', even after a disconnect' : ''}`, async () => {
      const endpoint = await killedServer()
      using sender = new Push({ reconnectStop: flags, reconnectInterval: 10, linger: 0 })
      if (hasDisconnected) disconnectFromAnother(sender)
      assert.deepEqual(await connectAndWatch(sender, endpoint, 2), ['close', 'connect:retry'])
      using receiver = new Pull()
      await receiver.bind(endpoint)
      await sender.send('hello')
      assert.equal(String(await receiver.receive({ timeout: 30_000 })), 'hello')
    })

  it('gives up with reconnectStop 4 after a disconnect', async () => {
    const endpoint = await killedServer()
    using sender = new Push({ reconnectStop: 4, reconnectInterval: 10, linger: 0 })
    disconnectFromAnother(sender)
    assert.deepEqual(await connectAndWatch(sender, endpoint, 1), ['close'])
    using receiver = new Pull()
    await receiver.bind(endpoint)
    await sender.send('hello')
    await assert.rejects(receiver.receive({ timeout: 200 }), { code: 'EAGAIN' })
  })
})
