import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'
import { describeOnLinux, itOnLinux } from '../helpers/linux.ts'
import { describeIf } from '../helpers/skip.ts'
import { hasAddon } from '../helpers/tools.ts'

const IMPORTS = `
  import { once } from 'node:events'
  import { C, context, Push, zctx, zmq, zsock, zstr } from '$src/index.ts'\n`

describeIf('the addon on Linux or macOS', hasAddon && process.platform !== 'win32')(
  'a wait in native code:',
  () => {
    it('exit waits for a socket of C.zmq_socket in the shared context', async () => {
      const code = `${IMPORTS} new Push(); C.zmq_socket(zctx.underlying(context.handle), zmq.PUSH)`
      const { signal, stderr } = await runCode(code, {
        onStart: (child) => child.stderr?.once('data', () => child.kill('SIGKILL')),
      })
      assert.match(stderr, /^czmq: waiting.*If C code/)
      assert.equal(signal, 'SIGKILL')
    })

    itOnLinux('a signal without a listener restarts the timeout of a blocking receive', async () => {
      const { stdout, stderr } = await runCode(`${IMPORTS}
      import { spawn } from 'node:child_process'
      const socket = zsock.new(zmq.PULL)
      zsock.setRcvtimeo(socket, 1000)
      // The child prints the times before and after its signal
      const child = spawn(process.execPath, ['--eval', \`setTimeout(() => {
        const before = Date.now()
        process.kill(process.ppid, 'SIGCHLD')
        process.stdout.write(before + ' ' + Date.now())
      }, 200)\`])
      const start = Date.now()
      zstr.recv(socket)
      console.log([start, Date.now(), await once(child.stdout, 'data')].join(' '))`)
      assert.match(stdout, /^\d+( \d+){3}\n$/, stderr)
      const [start = 0, end = 0, beforeSignal = 0, afterSignal = 0] = stdout.split(' ').map(Number)
      // On a stalled machine, the signal can miss the call. The margin of 10 ms allows for rounded clocks
      const timeoutStart = afterSignal - start < 990 ? beforeSignal : start
      assert.ok(end - timeoutStart >= 990, stdout)
    })

    it('trySend pauses for a large frame once 4 MiB are queued', async () => {
      const { stdout } = await runCode(`${IMPORTS}
      const [socket, frame] = [new Push({ linger: 0 }), Buffer.alloc(65_536)]
      socket.connect('inproc://absent')
      for (let count = 0; count < 64; count++) socket.trySend(frame)
      const start = performance.now()
      socket.trySend(frame)
      console.log(performance.now() - start)`)
      assert.ok(Number(stdout) > 0.9, stdout)
    })
  },
)

describeOnLinux('terminating a worker', () => {
  describeIf('the addon', hasAddon)('that waits in C.zsys_udp_recv', () => {
    it('takes until a datagram arrives', async () => {
      const { stdout, stderr } = await runCode(`${IMPORTS}
        import { createSocket } from 'node:dgram'
        import { readFileSync } from 'node:fs'
        import { setTimeout } from 'node:timers/promises'
        import { Worker } from 'node:worker_threads'
        const peer = createSocket('udp4').bind(0, '127.0.0.1')
        await once(peer, 'listening')
        const source = \`
          const { parentPort, workerData: { url, port } } = require('node:worker_threads')
          import(url).then(({ C }) => {
            const [socket, address] = [C.zsys_udp_new(false), Buffer.alloc(16)]
            // A sockaddr_in
            address.set([2, 0, port >> 8, port & 255, 127, 0, 0, 1])
            C.zsys_udp_send(socket, C.zframe_from('hello'), C.zframe_data(C.zframe_new(address, 16)), 16)
            parentPort.postMessage(require('node:fs').readlinkSync('/proc/thread-self'))
            C.zsys_udp_recv(socket, Buffer.alloc(64), 64)
          })\`
        const workerData = { url: import.meta.resolve('$src/index.ts'), port: peer.address().port }
        const worker = new Worker(source, { eval: true, execArgv: [], workerData })
        const [[thread], [, sender]] = await Promise.all([once(worker, 'message'), once(peer, 'message')])
        // The third argument of recvfrom is the size of CZMQ's buffer
        while (readFileSync('/proc/' + thread + '/syscall', 'utf8').split(' ')[3] !== '0xff') await setTimeout(5)
        const ended = worker.terminate().then(() => 'ended')
        console.log(await Promise.race([ended, setTimeout(300, 'waits')]))
        peer.send('wake up', sender.port, '127.0.0.1')
        console.log(await ended)
        peer.close()`)
      assert.equal(stdout, 'waits\nended\n', stderr)
    })
  })
})
