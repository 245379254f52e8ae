import assert from 'node:assert/strict'
import { execFile, spawnSync } from 'node:child_process'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { capability } from '../../src/index.ts'
import { program, runCode } from '../helpers/child.ts'
import { describeWith } from '../helpers/describe-with.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { describeOnLinux, isLinux, itOnLinux } from '../helpers/linux.ts'
import { describeIf } from '../helpers/skip.ts'
import { itConcurrently } from '../helpers/together.ts'
import { hasAddon } from '../helpers/tools.ts'

/** Verifies the guide's exceptions that need a process or a network of their own. */

const RESOLVER_FILES = ['resolv.conf', 'nsswitch.conf']
const IMPORTS = `
  import { once } from 'node:events'
  import { C, capability, context, Pull, Push, Radio, zctx, zmq, zsock, zsocket, zstr } from '$src/index.ts'\n`

/** Returns the arguments of `sh` that run `setup`, and then the program. */
function shellArguments(setup: string, code: string): string[] {
  const node = [process.execPath, '--input-type=module', '--eval', program(IMPORTS + code)]
  return ['-c', `PATH=$PATH:/usr/sbin:/sbin; ${setup} && exec "$@"`, '-', ...node]
}

describeOnLinux('a wrong address crashes the process:', () => {
  for (const call of [
    "zstr.send(zsocket.wrap(8n), '')",
    "zstr.send(zsock.wrap(8n), '')",
    'zsocket.new(zctx.shadowZmqCtx(8n), zmq.PUSH)',
  ])
    it(call, () => {
      assert.equal(
        spawnSync('sh', shellArguments('ulimit -c 0', call), { timeout: 50_000 }).signal,
        'SIGSEGV',
      )
    })
})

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

if (isLinux) {
  const probe = spawnSync('unshare', ['-rnm', 'sh', '-c', 'PATH=$PATH:/usr/sbin:/sbin; ip link set lo up'])

  /** Runs a program in a network that has only loopback, with 127.0.0.1 as its DNS server. */
  const runIsolated = async (code: string): Promise<string> => {
    const folder = temporaryFolder()
    writeFileSync(join(folder, 'nsswitch.conf'), 'hosts: dns\n')
    writeFileSync(
      join(folder, 'resolv.conf'),
      'nameserver 127.0.0.1\nsearch .\noptions timeout:1 attempts:1\n',
    )
    const setup = [
      'ip link set lo up',
      ...RESOLVER_FILES.map((name) => `mount --bind '${folder}/${name}' /etc/${name}`),
    ].join(' && ')
    const command = ['-rnm', 'sh', ...shellArguments(setup, code)]
    return (await promisify(execFile)('unshare', command, { timeout: 50_000 })).stdout
  }

  describeWith(
    'network namespace',
    probe.status === 0 && RESOLVER_FILES.every((name) => existsSync(`/etc/${name}`)),
    'in a network that fails,',
    () => {
      itConcurrently({
        'bindSync, and connect for WebSockets and UDP, block while they resolve a name': async () => {
          const output = await runIsolated(`
          import { createSocket } from 'node:dgram'
          await once(createSocket('udp4').bind(53, '127.0.0.1').unref(), 'listening')
          const calls = [[Push, 'bindSync', 'tcp']]
          if (capability.draft) calls.push([Push, 'connect', 'ws'], [Radio, 'connect', 'udp'])
          for (const [Socket, method, scheme] of calls) {
            const [socket, start] = [new Socket({ linger: 0 }), performance.now()]
            try {
              socket[method](scheme + '://peer.test:5000')
            } catch ({ code }) {
              if (performance.now() - start > 900) console.log(method === 'connect' ? code : method)
            }
          }`)
          assert.equal(output, `bindSync\n${capability.draft ? 'EINVAL\nEINVAL\n' : ''}`)
        },
        'a Pull notices a silent link with tcpKeepalive, but not without it': async () => {
          const output = await runIsolated(`
          import { execFileSync } from 'node:child_process'
          const push = new Push({ linger: 0 })
          const address = await push.bind('tcp://127.0.0.1:*')
          const keepalive = { tcpKeepalive: 1, tcpKeepaliveIdle: 1, tcpKeepaliveInterval: 1, tcpKeepaliveCount: 1 }
          for (const [name, options] of Object.entries({ default: {}, keepalive })) {
            const pull = new Pull(options)
            pull.events.on('disconnect', () => {
              console.log(name)
              process.exit()
            })
            pull.connect(address)
            // A message also acknowledges the handshake. TCP sends no probes while data is unacknowledged
            const timer = setInterval(() => push.trySend('hello'), 5)
            await pull.receive()
            clearInterval(timer)
          }
          execFileSync('ip', ['link', 'set', 'lo', 'down'])`)
          assert.equal(output, 'keepalive\n')
        },
      })
    },
  )
}
