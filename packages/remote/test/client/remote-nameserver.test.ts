import assert from 'node:assert/strict'
import { execFile, spawnSync } from 'node:child_process'
import { promisify } from 'node:util'
import { itOnLinux } from '../../../../test/helpers/linux.ts'
import { skipWithout } from '../../../../test/helpers/skip.ts'

/** A peer at this address counts as being on another machine. It exists only in the test's namespace. */
const HOST = '10.213.0.1'
const IN_NAMESPACE = ['-rn', 'sh', '-ec', `ip link set lo up; ip addr add ${HOST} dev lo; exec "$@"`, 'sh']

const PROGRAM = `
  import { Context, Daemon, invoke, Nameserver } from '@czmq/remote'
  const open = { address: 'tcp://${HOST}:*', insecure: true }
  const { address: nameserver } = await Nameserver.start(open)
  const context = new Context({ nameserver })
  const [inside, outside] = [await Daemon.start({ address: 'tcp://127.0.0.1:*' }), await Daemon.start(open)]
  outside.provide('user', { use: (proxy) => invoke(proxy, 'read'), find: (name) => context.locate(name) })
  for (const [name, daemon] of Object.entries({ outside, inside })) {
    daemon.provide(name, { read: () => name })
    await context.nameserver().register(daemon.address, [name], '/' + name)
    const proxy = await context.locate(name)
    const user = new Context().connect(outside.address, 'user')
    console.log(await user.use(proxy).catch(({ message }) => message))
    console.log(await invoke(await user.find(name), 'read').catch(({ message }) => message))
  }
  process.exit()`

describe('a proxy from another machine', () => {
  itOnLinux('does not connect to a loopback address that its nameserver returns', async function () {
    if (spawnSync('unshare', [...IN_NAMESPACE, 'true']).status !== 0)
      return skipWithout(this, 'ip and user namespaces')
    const args = [...IN_NAMESPACE, process.execPath, '--input-type=module', '--eval', PROGRAM]
    const { stdout } = await promisify(execFile)('unshare', args, {
      cwd: import.meta.dirname,
      timeout: 60_000,
    })
    assert.match(
      stdout,
      /^outside\noutside\n(Refused to connect to tcp:\/\/127\.0\.0\.1:.*cannot reach it itself.*\n){2}$/,
    )
  })
})
