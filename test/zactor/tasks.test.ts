import assert from 'node:assert/strict'
import { C, Push, zactor, zctx, zthread } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'

// Tasks run in child processes, because the tests' bundler renames the imports that a function uses.

describe('a JavaScript task', () => {
  it('runs in zactor and zthread, through the namespaces and the raw API, while the main thread blocks', async () => {
    const { code, stdout } = await runCode(`
      import { C, zactor, zctx, zmq, zmsg, zpoller, zsock, zsocket, zstr, zthread } from '$src/index.ts'
      const results = zsock.newPull('inproc://results')
      const actor = zactor.new(async (pipe, { greeting }) => {
        const sink = zsock.newPush('inproc://results')
        zstr.send(pipe, 'discarded')
        zsock.signal(pipe, 0)
        for (let parts = zstr.recvx(pipe); parts[0] !== '$TERM'; parts = zstr.recvx(pipe)) {
          await new Promise(setImmediate)
          console.log('working')
          zstr.send(parts[1] === 'pipe' ? pipe : sink, greeting + ' ' + parts[0])
        }
        console.log('stopped')
      }, { greeting: 'hello' })
      zactor.send(actor, 'one', 'pipe')
      const poller = zpoller.new(actor)
      console.log(zpoller.wait(poller, -1) === actor, zstr.recv(actor))
      const message = zmsg.new()
      zmsg.addstr(message, 'two')
      zactor.send(actor, message)
      console.log(zstr.recv(results))
      zactor.destroy(actor)

      const raw = C.zactor_new((pipe) => {
        C.zsock_signal(pipe, 0)
        C.zstr_send(pipe, C.zstr_recv(pipe) + typeof pipe)
        console.log(C.zstr_recv(pipe))
      }, null)
      C.zstr_send(raw, 'a ')
      console.log(C.zactor_is(raw), C.zstr_recv(raw))
      const list = C.zlistx_new()
      C.zlistx_set_destructor(list, C.zactor_destroy)
      C.zlistx_add_end(list, raw)
      C.zlistx_destroy([list])

      const context = zctx.new()
      zctx.setSndhwm(context, 7)
      const pipe = zthread.fork(context, (endpoint, context, pipe) => {
        const server = zsocket.new(context, zmq.REP)
        zsocket.bind(server, endpoint)
        for (;;) zstr.send(server, zstr.recv(server) + zsocket.sndhwm(server) + zstr.recv(pipe))
      }, 'inproc://server')
      const client = zsocket.new(context, zmq.REQ)
      zsocket.connect(client, 'inproc://server')
      zstr.send(client, 'hwm ')
      zstr.send(pipe, '!')
      console.log(zstr.recv(client))
      zctx.destroy(context)

      zthread.new((text) => zstr.send(zsock.newPush('inproc://results'), text), 'detached')
      console.log(zstr.recv(results))`)
    const lines = ['working', 'true hello one', 'working', 'hello two', 'stopped', 'true a bigint', '$TERM']
    assert.deepEqual({ code, stdout }, { code: 0, stdout: [...lines, 'hwm 7!', 'detached', ''].join('\n') })
  })

  it('is refused unless it is a URL or a function with source code', () => {
    using context = zctx.new()
    const notATask = 'tasks.js' as never
    const wrongType = { code: 'ERR_INVALID_ARG_TYPE' }
    assert.throws(() => zthread.new(notATask), wrongType)
    assert.throws(() => zthread.fork(context, notATask), wrongType)
    assert.throws(() => C.zthread_new(notATask, null), wrongType)
    assert.throws(() => C.zthread_fork(null as never, () => 0, null), wrongType)
    assert.throws(() => C.zactor_new(notATask, null), wrongType)
    assert.throws(() => zactor.new(Math.abs.bind(null) as never), /bound or built-in function/)
  })

  it('is refused if its argument cannot be copied to a thread', () => {
    using context = zctx.new()
    using socket = new Push()
    for (const args of [context, { nested: [new Map([[1, context]])] }, { socket }])
      assert.throws(() => zactor.new(() => 0, args), /"args" argument contains a handle or a socket/)
    const callback = () => 0
    assert.throws(() => zthread.fork(context, () => 0, { callback }), /"args" argument cannot be copied/)
  })
})
