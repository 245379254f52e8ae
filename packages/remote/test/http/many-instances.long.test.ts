import assert from 'node:assert/strict'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { Certificate } from 'czmq'
import { until } from '../../../../test/helpers/until.ts'
import type { Reply } from '../../src/http/dashboard/views.ts'
import { PROBE_TIMEOUT_MS, Prober } from '../../src/http/probe.ts'
import { HttpGateway } from '../../src/http.ts'
import { Nameserver } from '../../src/index.ts'
import { freeAddress } from '../helpers/address.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { startTypeScript } from '../helpers/programs.ts'

describe('the dashboard with many instances', function () {
  this.timeout(120_000)
  const { also, context, daemon } = useFixtures()

  it('detects a killed instance and a failing instance long before their next scheduled poll', async () => {
    const nameserver = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 0 })).address
    const client = context({ nameserver })
    const program = join(import.meta.dirname, 'killed-service.ts')
    const killed = also(startTypeScript(program, [await freeAddress(), nameserver, '/z/killed']))
    const failing = await daemon({ nameserver, service: '/z/failing', metrics: true, grace: 0 })
    failing.provide('com.foo.x', { run: () => Promise.reject(new Error('no')) })
    // These instances are polled before the other two, and polling 1,000 instances takes 20 s
    for (let index = 0; index < 1000; index++)
      await client
        .nameserver()
        .register('tcp://127.0.0.1:1', ['com.foo.a'], `/a/${index}`, { lease: 600_000 })
    await Promise.all([killed.readLine(), failing.registered])
    const { url } = also(await HttpGateway.start({ context: client, grace: 0 }))
    const states = async (): Promise<Reply<'callees'>['summary']['states']> =>
      ((await (await fetch(`${url}dashboard/callees`)).json()) as Reply<'callees'>).summary.states
    await until(async () => (await states()).up === 2)
    const begin = performance.now()
    await killed.close()
    await assert.rejects(async () => client.connect<{ run(): void }>(failing.address, 'com.foo.x').run())
    await until(async () => {
      const { down, failing } = await states()
      return down === 1 && failing === 1
    })
    assert(performance.now() - begin < 18_000)
  })

  it('does not mark an instance as unresponsive because the gateway itself was busy', async () => {
    const nameserver = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 0 })).address
    const client = context({ nameserver })
    const made = await daemon({ nameserver, service: '/a', metrics: true, grace: 0 })
    made.provide('com.foo.a', { run: () => 1 })
    await made.registered
    let isFirst = true
    made.use(async (_, next) => {
      if (!isFirst) return next()
      isFirst = false
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PROBE_TIMEOUT_MS + 100)
      // Let the timeout fire before the reply is sent
      await setTimeout(0)
      return next()
    })
    const [record] = await client.list()
    assert(record)
    assert.equal((await new Prober(client, record).probe()).up, true)
  })
})

describe('the command czmq-remote http', function () {
  this.timeout(120_000)
  const { also, context, daemon } = useFixtures()

  it("reaches all CURVE instances, even beyond libzmq's default socket limit", async () => {
    // Each address needs a connection, and each connection needs three sockets
    const count = 360
    const certificate = Certificate.generate()
    const { addresses } = await daemon({
      address: new Array(count).fill('tcp://127.0.0.1:*'),
      certificate,
      grace: 0,
    })
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 0 }))
    const nameserver = context({ nameserver: names.address }).nameserver()
    for (const [index, address] of addresses.entries()) {
      const about = { boot: String(index), key: certificate.publicKey, lease: 600_000 }
      await nameserver.register(address, ['com.foo.a'], `/a/${index}`, about)
    }
    const main = join(import.meta.dirname, '../../src/cli/main.ts')
    const gateway = also(startTypeScript(main, ['http', '-n', names.address]))
    const [url] = /http:\S+/.exec(await gateway.readLine()) ?? []
    // A stall makes a probe time out, which gives 0. An instance for which there is no socket has no value
    await until(async () => {
      const metrics = await (await fetch(`${url}metrics`)).text()
      assert.equal(metrics.match(/^czmq_remote_up\{.*\} [01]$/gm)?.length, count)
      return metrics.match(/^czmq_remote_up\{.*\} 1$/gm)?.length === count
    })
  })
})
