// Verifies what the deployment guide states about missing dependencies and blocked services.

import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { mock } from 'node:test'
import { Context, Daemon } from '@czmq/remote'
import { HttpGateway } from '@czmq/remote/http'
import { useMachines } from '../../../packages/engine/test/hosts/machines.ts'
import { skipUnlessLinux } from '../../helpers/linux.ts'
import { freePort } from '../../helpers/port.ts'
import { until } from '../../helpers/until.ts'
import { ROOT } from './files.ts'

const REMOTE = join(ROOT, 'packages/remote/dist/cli/main.js')

const BLOCKING_SERVICE = `export const interfaces = { 'com.example.slow': { block() {
  process.kill(process.pid, 'SIGTERM')
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300)
  console.log('returned')
} } }`

describe('a deployed program', () => {
  const { nameserver, program, folder, also } = useMachines()
  before(function () {
    skipUnlessLinux(this)
  })

  it('exits with 1 if it is a nameserver that cannot reach etcd', async () => {
    const store = `http://127.0.0.1:${await freePort('tcp')}`
    const names = program(REMOTE, 'ns', '--address', `ipc://${folder()}/names`, '--store', store)
    assert.equal(await names.ended, 1)
    assert.match(names.err, /No member of etcd could be used/)
  })

  it('exceeds --grace if it is a service whose method blocks', async () => {
    const [file, address] = [join(folder(), 'slow.mjs'), `ipc://${folder()}/slow`]
    writeFileSync(file, BLOCKING_SERVICE)
    const service = await program(REMOTE, 'run', file, '--address', address, '--grace', '1').ready()
    program(REMOTE, 'call', '--at', address, '--connect-timeout', '60s', 'com.example.slow', 'block')
    assert.equal(await service.ended, 0)
    assert.match(service.out, /returned/)
  })

  it('still calls known interfaces if it is a gateway that has lost its nameserver', async () => {
    const names = await nameserver()
    const daemon = also(await Daemon.start({ address: `ipc://${folder()}/stock`, nameserver: names.address }))
    daemon.provide('com.example.stock', { count: () => 1 })
    await daemon.registered
    const context = also(new Context({ nameserver: names.address }))
    const { url } = also(await HttpGateway.start({ context, grace: 0, timeout: 60_000 }))
    const post = async (name: string): Promise<number> =>
      (await fetch(`${url}call/com.example.${name}/count`, { method: 'POST' })).status
    await until(async () => (await post('stock')) === 200, { interval: 100 })
    await names.close()
    const lookups = mock.method(context, 'locate').mock
    const hasCacheExpired = async (): Promise<boolean> => {
      assert.equal(await post('stock'), 200)
      return lookups.callCount() > 0
    }
    await until(hasCacheExpired, { interval: 500 })
    assert.equal(await post('other'), 503)
  })
})
