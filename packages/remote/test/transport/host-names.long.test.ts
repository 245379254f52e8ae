import assert from 'node:assert/strict'
import { execFile, spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { isLinux, skipUnlessLinux } from '../../../../test/helpers/linux.ts'
import { TRANSPORTS } from '../helpers/transports.ts'

const canIsolate = isLinux && spawnSync('unshare', ['-rmn', 'ip', 'link', 'set', 'lo', 'up']).status === 0
const SETUP = `ip link set lo up && echo 40000 40015 > /proc/sys/net/ipv4/ip_local_port_range && mount --bind "$0" /etc/hosts && exec "$@"`

const START = `const { Context, Daemon, call } = require('@czmq/remote')
  const { writeFileSync } = require('node:fs')
  const options = process.argv[1] === 'libzmq' ? { context: require('czmq').context } : {}
  const connect = (address, how) => new Context({ timeout: 60000, connectTimeout: 60000, ...options }).connect(address, 'test.where', how)
  const serve = async (address) => (await Daemon.start({ address, ...options })).provide('test.where', { where: () => address })
  const end = (text) => process.stdout.write(text, () => process.exit())`

for (const { name } of TRANSPORTS)
  describeWith('namespaces', canIsolate, `a client in its own network namespace (${name})`, function () {
    this.timeout(180_000)
    const folder = freshFolder()
    before(function () {
      skipUnlessLinux(this)
    })

    async function run(hosts: string, body: string): Promise<string> {
      const file = join(folder(), 'hosts')
      writeFileSync(file, hosts)
      const program = `${START}\nasync function main() { ${body} }\nmain().then(end)`
      const args = ['-rmn', 'sh', '-c', SETUP, file, process.execPath, '-e', program, name]
      return (await promisify(execFile)('unshare', args, { timeout: 80_000 })).stdout
    }

    it('tries each address of a host name', async () => {
      const body = `await serve('tcp://127.0.0.6:2013'); return connect('tcp://many.test:2013').where()`
      assert.equal(await run('127.0.0.5 many.test\n127.0.0.6 many.test\n', body), 'tcp://127.0.0.6:2013')
    })

    it('tries each address of a host name with ZeroJSON 1.0', async () => {
      const body = `await serve('tcp://127.0.0.6:2013'); return connect('tcp://many.test:2013', { version: '1.0' }).where()`
      assert.equal(await run('127.0.0.5 many.test\n127.0.0.6 many.test\n', body), 'tcp://127.0.0.6:2013')
    })

    it('resolves a name again if the previously resolved address does not respond', async () => {
      const body = `await serve('tcp://127.0.0.6:2013')
        const move = () => writeFileSync('/etc/hosts', '127.0.0.6 moved.test\\n')
        await new Promise((resolve) => require('node:net').createServer(move).listen(2013, '127.0.0.5', resolve))
        return call(connect('tcp://moved.test:2013'), { timeout: 20000 }).where()`
      assert.equal(await run('127.0.0.5 moved.test\n', body), 'tcp://127.0.0.6:2013')
    })

    it('does not connect to itself while it waits for a service on an ephemeral port', async () => {
      const body = `for (let round = 0; round < 40; round++) {
          const com = new Context({ connectTimeout: 30, ...options })
          await com.connect('tcp://127.0.0.1:40004', 'test.where').where().catch(() => {})
          await com.close()
        }
        await serve('tcp://127.0.0.1:40004')
        return connect('tcp://127.0.0.1:40004').where()`
      assert.equal(await run('', body), 'tcp://127.0.0.1:40004')
    })

    if (name === 'libzmq')
      for (const host of ['127.0.0.1', '[::1]'])
        it(`leaves an ephemeral port of ${host} free if it is closed during a probe of that port`, async () => {
          // With one ephemeral port, the probe always connects to itself
          const body = `const setPorts = (range) => writeFileSync('/proc/sys/net/ipv4/ip_local_port_range', range)
          setPorts('40010 40015')
          const com = new Context(options)
          require('node:diagnostics_channel').subscribe('net.client.socket', ({ socket }) => {
            setPorts('40004 40004')
            socket.once('connectionAttempt', () => process.nextTick(() => com.close()))
          })
          await com.connect('tcp://${host}:40004', 'test.where').where().catch(() => {})
          await serve('tcp://${host}:40004')
          return 'bound'`
          assert.equal(await run('', body), 'bound')
        })
  })
