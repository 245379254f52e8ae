import assert from 'node:assert/strict'
import { capability, Dish, Radio } from '../../src/index.ts'
import { isPatched } from '../helpers/patched.ts'
import { describeIf } from '../helpers/skip.ts'

const ANY = 'tcp://127.0.0.1:*'

describeIf('an unpatched libzmq with draft sockets', !isPatched && capability.draft === true)(
  'groups',
  () => {
    it('refuse a name of 15 bytes, and accept one of 14', async () => {
      using radio = new Radio()
      using dish = new Dish()
      const refusal = { code: 'ENOTSUP', message: /corrupts memory.*Use a shorter name/ }
      assert.throws(() => dish.join('g'.repeat(15)), refusal)
      await assert.rejects(radio.send('news', { group: 'g'.repeat(15) }), refusal)

      dish.join('g'.repeat(14))
      await radio.send('news', { group: 'g'.repeat(14) })
    })

    for (const Type of [Radio, Dish])
      it(`refuse the heartbeats of a ${Type.name}, and accept TCP keepalive`, async () => {
        using socket = new Type({ heartbeatInterval: 1000 })
        const refusal = { code: 'ENOTSUP', message: /disconnects a Dish permanently.*tcpKeepalive/ }
        await assert.rejects(socket.bind(ANY), refusal)
        assert.throws(() => socket.connect(String(process.env.CZMQ_TEST_ABSENT)), refusal)
        assert.equal(socket.lastEndpoint, null)

        Object.assign(socket, { heartbeatInterval: 0, tcpKeepalive: 1 })
        await socket.bind(ANY)
      })
  },
)
