import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'

describe('a gossip node that was rejected', () => {
  it('joins once its key is allowed', async () => {
    const outcome = await runCode(`
      import { Gossip, zauth, zctx, zmq } from '$src/index.ts'
      const [hubKeys, nodeKeys] = [zmq.curveKeypair(), zmq.curveKeypair()]
      const auth = zauth.new(zctx.global())
      zauth.configureCurve(auth, '*', [hubKeys.publicKey])
      const [hub, node] = [new Gossip({ keys: hubKeys }), new Gossip({ keys: nodeKeys })]
      hub.publish('service', 'here')
      node.connect(await hub.bind('tcp://127.0.0.1:0'), { serverKey: hubKeys.publicKey })
      await node.receive({ timeout: 2000 }).catch(({ code }) => console.log(code))

      zauth.configureCurve(auth, '*', [nodeKeys.publicKey])
      const { key, value } = await node.receive({ timeout: 50_000 })
      console.log(key, String(value))
      for (const each of [node, hub]) each.close()`)
    assert.deepEqual(outcome, { code: 0, signal: null, stdout: 'EAGAIN\nservice here\n', stderr: '' })
  })
})
