import { deepEqual, equal, rejects } from 'node:assert/strict'
import { join } from 'node:path'
import { Forwarder } from '../../../../test/helpers/forwarder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { EngineDied } from '../../src/index.ts'
import { useMachines } from './machines.ts'

describe('A lost connection', function () {
  this.timeout(180_000)
  const { nameserver, host, find, program, also } = useMachines()

  const connectThroughForwarder = async (patience: number) => {
    const names = await nameserver()
    const forwarder = also(new Forwarder())
    const advertise = await forwarder.start()
    const service = await host({
      ...{ nameserver: names.address, address: 'tcp://127.0.0.1:*', insecure: true },
      ...{ advertise, linger: 60_000 },
    })
    forwarder.backends = service.addresses.slice(0, 1)
    return { forwarder, service, engines: await find({ nameserver: names.address, patience }) }
  }

  it('has no effect if it is restored within the reconnect grace period', async () => {
    const { forwarder, engines } = await connectThroughForwarder(60_000)
    const [engine] = engines
    await engine?.set({ a: 5 })
    const items = Array.from({ length: 300 }, (_, index) => index)
    const results: number[] = []
    for await (const value of engines.map((item: number) => item + 1, items, { ahead: 1, window: 4 })) {
      results.push(value)
      if (value % 100 === 0) forwarder.cut()
      if (value % 100 === 0) setTimeout(() => forwarder.restore(), 20)
    }
    deepEqual(
      results,
      items.map((item) => item + 1),
    )
    equal(await engine?.get('a'), 5)
  })

  it('fails the running tasks after the grace period, and the host is used again after reconnecting', async () => {
    const { forwarder, service, engines } = await connectThroughForwarder(50)
    const before = engines.at(0)
    const endless = engines.run(() => new Promise(() => {}))
    forwarder.cut()
    await rejects(endless, EngineDied)
    await until(() => engines.length === 0)
    forwarder.restore()
    await until(() => engines.length === 1)
    equal(await engines.run(() => 7), 7)
    equal(engines.at(0) === before, false)
    // The host has stopped the engines of the lost connection
    equal((await service.status()).engines.length, 1)
  })

  it("to a killed program makes the host stop that program's private engines, but not session engines", async () => {
    const names = await nameserver()
    const service = await host({ nameserver: names.address, linger: 100 })
    const client = program(join(import.meta.dirname, 'client.ts'), names.address)
    await client.ready()
    equal((await service.status()).engines.length, 2)
    await client.kill()
    await until(async () => (await service.status()).engines.length === 1)
    equal((await service.status()).engines[0]?.session, 'lab')
  })
})
