import assert from 'node:assert/strict'
import { Pull } from '../../../src/index.ts'
import { runCode } from '../../helpers/child.ts'
import { isPatched } from '../../helpers/patched.ts'
import { freePort } from '../../helpers/port.ts'
import { preload, SLOW_THREADS } from '../../helpers/preload.ts'
import { until } from '../../helpers/until.ts'

describe('zctx.destroy with a bound zsocket', function () {
  this.timeout(180_000)

  it('returns although a peer with queued messages has just disconnected', async function () {
    // libzmq reports the disconnection one wake-up before the listener ends the session. The socket must close in between
    const program = `
      import { zctx, zmonitor, zmq, zsocket, zstr } from '$src/index.ts'
      for (let round = 0; round < 30; round++) {
        const context = zctx.new()
        const address = 'ipc://@czmq-bound-' + process.pid + '-' + round
        const [sender, peer] = [zsocket.new(context, zmq.PUSH), zsocket.new(context, zmq.PULL)]
        const monitor = zmonitor.new(sender)
        zmonitor.listen(monitor, 'DISCONNECTED')
        zmonitor.start(monitor)
        zsocket.bind(sender, address)
        zsocket.setRcvhwm(peer, 1)
        zsocket.connect(peer, address)
        for (let count = 0; count < 50; count++) zstr.send(sender, 'x'.repeat(60_000))
        zsocket.destroy(context, peer)
        zmonitor.recv(monitor)
        zsocket.destroy(context, sender)
        zctx.destroy(context)
      }`
    const { code, stderr } = await runCode(program, { env: preload(this, SLOW_THREADS) })
    // The system's libzmq can miss that the peer has left, so the default linger ends the wait, and reports that
    const unexpected = isPatched ? stderr : stderr.replace(/^czmq: queued messages were discarded.*\n/, '')
    assert.deepEqual({ code, unexpected }, { code: 0, unexpected: '' })
  })

  it("delivers a backlog within the context's linger", async () => {
    const address = `tcp://127.0.0.1:${await freePort('tcp')}`
    using peer = new Pull({ receiveHighWaterMark: 2, receiveTimeout: 60_000 })
    peer.connect(address)
    const program = `
      import { zctx, zmq, zsocket, zstr } from '$src/index.ts'
      const context = zctx.new()
      zctx.setLinger(context, -1)
      const sender = zsocket.new(context, zmq.PUSH)
      zsocket.bind(sender, '${address}')
      for (let index = 0; index < 500; index++) zstr.send(sender, String(index).padEnd(60_000))
      console.log()
      zctx.destroy(context)`
    let hasSent = false
    const outcome = runCode(program, {
      onOutput: () => {
        hasSent = true
      },
    })
    await until(() => hasSent)
    for (let index = 0; index < 500; index++) assert.equal(Number(String(await peer.receive())), index)
    assert.equal((await outcome).code, 0)
  })
})
