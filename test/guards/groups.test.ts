import assert from 'node:assert/strict'
import { capability } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { describeIf } from '../helpers/skip.ts'

/** Few systems have a libzmq with draft sockets, so the program hides the patches of the one that it loads. */
const PRELUDE = `import assert from 'node:assert/strict'
  import { Channel, Dish, Radio, zctx, zmq, zsock, zsocket } from '$src/index.ts'
  import { bindDeclared } from '$src/raw/binding/bind.ts'
  import { native } from '$src/raw/binding/native.ts'
  const has = bindDeclared('zmq_has')
  Object.defineProperty(native, 'zmq_has', { value: (name) => (name === 'czmq-patches' ? 0 : has(name)) })`

async function runUnpatched(code: string): Promise<void> {
  assert.deepEqual(await runCode(`${PRELUDE}\n${code}`), { code: 0, signal: null, stdout: '', stderr: '' })
}

describeIf('draft sockets in libzmq', capability.draft === true)('an unpatched Radio and Dish', () => {
  it('refuse a group of 15 bytes, and accept one of 14', () =>
    runUnpatched(`const [radio, dish] = [new Radio(), new Dish()]
      const refusal = { code: 'ENOTSUP', message: /corrupts memory.*Use a shorter name/ }
      assert.throws(() => dish.join('g'.repeat(15)), refusal)
      await assert.rejects(radio.send('news', { group: 'g'.repeat(15) }), refusal)

      dish.join('g'.repeat(14))
      await radio.send('news', { group: 'g'.repeat(14) })`))

  it('refuse heartbeats, and accept TCP keepalive', () =>
    runUnpatched(`for (const Type of [Radio, Dish]) {
      const socket = new Type({ heartbeatInterval: 1000 })
      const refusal = { code: 'ENOTSUP', message: /disconnects a Dish permanently.*tcpKeepalive/ }
      await assert.rejects(socket.bind('tcp://127.0.0.1:*'), refusal)
      assert.throws(() => socket.connect(String(process.env.CZMQ_TEST_ABSENT)), refusal)
      assert.equal(socket.lastEndpoint, null)

      Object.assign(socket, { heartbeatInterval: 0, tcpKeepalive: 1 })
      await socket.bind('tcp://127.0.0.1:*')
      socket.close()
    }`))

  it('refuse UDP in each API, and leave other types to libzmq', () =>
    runUnpatched(`const endpoint = 'udp://127.0.0.1:5555'
      const refusal = { code: 'ENOTSUP', message: /can abort the process/ }
      assert.throws(() => new Radio().connect(endpoint), refusal)
      await assert.rejects(new Dish().bind(endpoint), refusal)
      assert.throws(() => new Channel().connect(endpoint), { code: 'ENOCOMPATPROTO' })

      const context = zctx.new()
      for (const type of [zmq.RADIO, zmq.DISH]) {
        const [ofContext, ofItsOwn] = [zsocket.new(context, type), zsock.new(type)]
        for (const use of ['bind', 'connect']) {
          assert.throws(() => zsocket[use](ofContext, endpoint), refusal)
          assert.throws(() => zsock[use](ofItsOwn, endpoint), refusal)
        }
        assert.throws(() => zsock.attach(ofItsOwn, endpoint, 'bind'), refusal)
        zsock.destroy(ofItsOwn)
      }
      zctx.destroy(context)`))
})
