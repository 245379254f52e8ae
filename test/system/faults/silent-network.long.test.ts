import assert from 'node:assert/strict'
import { execFile, spawnSync } from 'node:child_process'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { capability } from '../../../src/index.ts'
import { describeWith } from '../../helpers/describe-with.ts'
import { temporaryFolder } from '../../helpers/folder.ts'
import { isLinux } from '../../helpers/linux.ts'
import { shellArguments } from '../../helpers/shell-arguments.ts'
import { itConcurrently } from '../../helpers/together.ts'

const RESOLVER_FILES = ['resolv.conf', 'nsswitch.conf']

const IMPORTS = `
  import { once } from 'node:events'
  import { capability, Pull, Push, Radio } from '$src/index.ts'\n`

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
    const command = ['-rnm', 'sh', ...shellArguments(setup, IMPORTS + code)]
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
