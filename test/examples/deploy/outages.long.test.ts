// Verifies what the deployment guide states about missing dependencies and blocked services.

import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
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

  it('responds with 503 if it is a gateway whose lookup expires without a nameserver', async () => {
    const names = await nameserver()
    const daemon = also(await Daemon.start({ address: `ipc://${folder()}/stock`, nameserver: names.address }))
    daemon.provide('com.example.stock', { count: () => 1 })
    await daemon.registered
    const context = also(new Context({ nameserver: names.address }))
    const { url } = also(await HttpGateway.start({ context, grace: 0, timeout: 60_000 }))
    const hasStatus = async (status: number): Promise<boolean> =>
      (await fetch(`${url}call/com.example.stock/count`, { method: 'POST' })).status === status
    await until(() => hasStatus(200), { interval: 100 })
    await names.close()
    await until(() => hasStatus(503), { interval: 500 })
  })
})
