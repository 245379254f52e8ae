import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { program } from '../helpers/child.ts'
import { describeWith } from '../helpers/describe-with.ts'
import { isLinux } from '../helpers/linux.ts'
import { isPatched } from '../helpers/patched.ts'

/** With four local ports, the system soon gives the socket the port that it connects to. */
const PROGRAM = `
  import { writeFileSync } from 'node:fs'
  import { Publisher, Subscriber } from '$src/index.ts'
  writeFileSync('/proc/sys/net/ipv4/ip_local_port_range', '40000 40003')
  for (let attempt = 0; attempt < 40; attempt++) {
    const subscriber = new Subscriber({ reconnectInterval: 60_000, linger: 0 })
    subscriber.connect('tcp://127.0.0.1:40002')
    for await (const { type } of subscriber.events) {
      if (type === 'connect') throw new Error('connected to itself')
      if (type === 'connect:retry') break
    }
    subscriber.close()
  }
  console.log(await new Publisher().bind('tcp://127.0.0.1:40002'))`

function inOwnNetwork(...command: string[]) {
  const script = 'PATH=$PATH:/usr/sbin:/sbin; ip link set lo up && exec "$@"'
  return spawnSync('unshare', ['-rn', 'sh', '-c', script, '-', ...command], {
    encoding: 'utf8',
    timeout: 50_000,
  })
}

if (isPatched && isLinux) {
  describeWith(
    'network namespace',
    inOwnNetwork('true').status === 0,
    'a socket that connects to an unused local port',
    () => {
      it('never connects to itself, and leaves the port free', () => {
        const { stderr, stdout } = inOwnNetwork(
          process.execPath,
          '--input-type=module',
          '--eval',
          program(PROGRAM),
        )
        assert.deepEqual([stderr, stdout], ['', 'tcp://127.0.0.1:40002\n'])
      }).timeout(60_000)
    },
  )
}
