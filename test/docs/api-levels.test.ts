import assert from 'node:assert/strict'
import { Pull, Push, zctx, zframe, zmq, zmsg, zsocket, zstr } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { itOnLinux } from '../helpers/linux.ts'
import { freePort } from '../helpers/port.ts'
import { itIf } from '../helpers/skip.ts'
import { hasAddon } from '../helpers/tools.ts'

describe('a function that takes ownership leaves the handle with its caller if it throws:', () => {
  for (const name of ['append', 'add', 'prepend', 'push', 'wrap'] as const)
    it(`zmsg.${name}`, () => {
      const message = zmsg.new()
      using frame = zframe.from('kept')
      zmsg.destroy(message)
      assert.throws(() => zmsg[name](message, frame), { code: 'ERR_CZMQ_DESTROYED' })
      assert.equal(String(zframe.data(frame)), 'kept')
    })

  it('zmsg.send and zframe.send', () => {
    using context = zctx.new()
    using message = zmsg.new()
    using frame = zframe.from('kept')
    const socket = zsocket.new(context, zmq.PUSH)
    zsocket.setSndtimeo(socket, 0)
    zmsg.addstr(message, 'kept')
    assert.throws(() => zmsg.send(message, socket), { code: 'EAGAIN' })
    assert.throws(() => zframe.send(frame, socket), { code: 'EAGAIN' })
    assert.deepEqual([zmsg.popstr(message), String(zframe.data(frame))], ['kept', 'kept'])
  })
})

describe('the methods of sockets that wait', () => {
  for (const [options, error] of [
    [{ timeout: 1 }, { code: 'EAGAIN' }],
    [{ signal: AbortSignal.abort() }, { name: 'AbortError' }],
  ] as const)
    it(`accept a ${Object.keys(options).join()}`, async () => {
      using push = new Push()
      using pull = new Pull()
      await assert.rejects(push.send('a', options), error)
      await assert.rejects(push.sendMany(['a'], options), error)
      await assert.rejects(push.sendJson('a', options), error)
      await assert.rejects(pull.receive(options), error)
      await assert.rejects(pull.receiveMany(2, options), error)
      await assert.rejects(pull.receiveInto(Buffer.alloc(1), options), error)
      await assert.rejects(pull.receiveJson(options), error)
    })
})

describe('the namespaces', () => {
  it('return null when a receive times out', () => {
    using context = zctx.new()
    const socket = zsocket.new(context, zmq.PULL)
    zsocket.setRcvtimeo(socket, 1)
    assert.deepEqual([zstr.recv(socket), zframe.recv(socket), zmsg.recv(socket)], [null, null, null])
  })

  it("replace a socket's linger with its context's", async () => {
    const outcome = await runCode(`import { zctx, zmq, zsocket, zstr } from '$src/index.ts'
      const context = zctx.new()
      zctx.setLinger(context, 0)
      const socket = zsocket.new(context, zmq.PUSH)
      zsocket.setLinger(socket, -1)
      zsocket.connect(socket, 'tcp://127.0.0.1:${await freePort('tcp')}')
      zstr.send(socket, 'discarded')
      zctx.destroy(context)`)
    assert.deepEqual(outcome, { code: 0, signal: null, stdout: '', stderr: '' })
  })

  it("ignore gossip's unsupported commands, with one warning", async () => {
    const { code, stderr } = await runCode(`import { zgossip, zstr } from '$src/index.ts'
      const node = zgossip.new()
      for (const command of ['UNKNOWN', 'SET', 'LOAD', 'SAVE']) zstr.sendx(node, command, 'a', 'b')`)
    assert.deepEqual([code, stderr.match(/CZMQ_IGNORED_COMMAND/g)?.length], [0, 1], stderr)
  })

  itIf('the addon', hasAddon)('load the addon', async () => {
    const { stdout } = await runCode(`import { zsock } from '$src/index.ts'
      zsock.newPull()
      process.report.excludeNetwork = true
      console.log(process.report.getReport().sharedObjects)`)
    assert.match(stdout, /czmq\.node/)
  })

  // Not SIGTERM, which would end the wait if it arrived just before it
  itOnLinux('keep waiting if another thread gets a signal', async () => {
    const { stdout, stderr } = await runCode(`import { once } from 'node:events'
      import { Worker } from 'node:worker_threads'
      import { zpoller, zsock } from '$src/index.ts'
      process.on('SIGHUP', () => {})
      // Linux prefers the thread whose id is passed to kill
      const source = \`const id = require('node:fs').readlinkSync('/proc/thread-self').split('/').pop()
        setInterval(() => process.kill(Number(id), 'SIGHUP'), 10)\`
      const worker = new Worker(source, { eval: true, execArgv: [] })
      await once(process, 'SIGHUP')
      const poller = zpoller.new(zsock.newPull())
      zpoller.wait(poller, 100)
      console.log(zpoller.expired(poller))
      await worker.terminate()`)
    assert.equal(stdout, 'true\n', stderr)
  })
})

describe('an open socket of C.zmq_socket', () => {
  it('does not delay the exit if it has a context of its own', async () => {
    const code = "import { C, zmq } from '$src/index.ts'\nC.zmq_socket(C.zmq_ctx_new(), zmq.PUSH)"
    assert.deepEqual(await runCode(code), { code: 0, signal: null, stdout: '', stderr: '' })
  })
})
