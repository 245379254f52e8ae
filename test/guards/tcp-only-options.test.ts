import assert from 'node:assert/strict'
import { C, Pull, Push } from '../../src/index.ts'
import { describeIf } from '../helpers/skip.ts'

describeIf('WebSockets in libzmq', C.zmq_has('WS') === 1)('tcpAcceptFilter and socksProxy', () => {
  it('refuse ws:// until they are unset', async () => {
    using pull = new Pull({ tcpAcceptFilter: '127.0.0.2' })
    await assert.rejects(pull.bind('ws://127.0.0.1:*'), { code: 'ENOTSUP', message: /tcpAcceptFilter/ })
    assert.equal(pull.lastEndpoint, null)
    pull.tcpAcceptFilter = null
    const address = await pull.bind('ws://127.0.0.1:*')

    using push = new Push({ socksProxy: new URL(address).host })
    assert.throws(() => push.connect(address), { code: 'ENOTSUP', message: /socksProxy|SOCKS/ })
    push.socksProxy = null
    push.connect(address)
    await push.send('direct')
    assert.equal(String(await pull.receive()), 'direct')
  })
})
