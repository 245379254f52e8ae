import assert from 'node:assert/strict'
import { C } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { describeIf } from '../helpers/skip.ts'

describeIf('WebSockets in libzmq', C.zmq_has('WS') === 1)('tcpAcceptFilter and socksProxy', () => {
  it('do not apply to ws://, and cause one warning each', async () => {
    const { stdout, stderr } = await runCode(`
      import { Pull, Push } from '$src/index.ts'
      process.on('warning', ({ code, message }) => code === 'CZMQ_TCP_ONLY' && console.log(message.split(' ')[1]))
      const notAProxy = new Pull()
      const socksProxy = new URL(await notAProxy.bind('tcp://127.0.0.1:*')).host
      const options = { tcpAcceptFilter: '127.0.0.2', socksProxy }
      for (const step of ['unset', 'set', 'again']) {
        const [pull, push] = [new Pull(options), new Push(options)]
        await pull.bind('tcp://127.0.0.1:*')
        if (step === 'unset') pull.tcpAcceptFilter = push.socksProxy = null
        push.connect(await pull.bind('ws://127.0.0.1:*'))
        await push.send(step)
        const message = await pull.receive()
        await new Promise(setImmediate)
        console.log(String(message))
        for (const each of [pull, push]) each.close()
      }`)
    assert.equal(stdout, 'unset\ntcpAcceptFilter\nsocksProxy\nset\nagain\n', stderr)
  })
})
