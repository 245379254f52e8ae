import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'
import { isPatched } from '../helpers/patched.ts'

describe('the CZMQ_HEARTBEAT warning for an unpatched libzmq', () => {
  it('is emitted once, and only for a socket whose receive queue can fill up', async () => {
    const { stdout } = await runCode(`
      import { setImmediate } from 'node:timers/promises'
      import { Pull, Push, Request, Router, Subscriber } from '$src/index.ts'
      const beats = { heartbeatInterval: 500, linger: 0 }
      async function bind(name, socket, address = 'tcp://127.0.0.1:*') {
        const print = ({ code, message }) => console.log(name, code, /receiveHighWaterMark.*tcpKeepalive/.test(message))
        process.on('warning', print)
        await socket.bind(address)
        await setImmediate()
        process.off('warning', print)
        socket.close()
      }
      await bind('no heartbeats', new Pull())
      await bind('no limit', new Pull({ ...beats, receiveHighWaterMark: 0 }))
      await bind('conflate', new Subscriber({ ...beats, conflate: true }))
      await bind('sender', new Push(beats))
      await bind('request', new Request(beats))
      await bind('inproc', new Pull(beats), 'inproc://tasks')
      await bind('first', new Pull(beats))
      await bind('second', new Router(beats))
    `)
    assert.equal(stdout, isPatched ? '' : 'first CZMQ_HEARTBEAT true\n')
  })

  it('is printed synchronously by zsock.connect', async () => {
    const { stderr } = await runCode(`
      import { zmq, zsock } from '$src/index.ts'
      const socket = zsock.new(zmq.PULL)
      zsock.setHeartbeatIvl(socket, 500)
      zsock.connect(socket, process.env.CZMQ_TEST_ABSENT)
      process.exit(0)
    `)
    assert.equal(stderr.includes('[CZMQ_HEARTBEAT]'), !isPatched, stderr)
  })
})
