import { deepEqual, equal, ok, rejects } from 'node:assert/strict'
import { existsSync, writeFileSync } from 'node:fs'
import { Context } from '@czmq/remote'
import { until } from '../../../../test/helpers/until.ts'
import { EngineDied, type Engines, module } from '../../src/index.ts'
import { LONG_TIMEOUT_MS, rescheduleTimers } from '../timers.ts'
import { useMachines } from './machines.ts'

/** Takes long enough for all engines to get some of the work. */
const doubleSlowly = async (value: number) => {
  await new Promise((resolve) => setTimeout(resolve, 10))
  return value * 2
}

const range = (count: number) => Array.from({ length: count }, (_, index) => index)
const doubledRange = (count: number) => range(count).map((value) => value * 2)
const getPids = (engines: Engines) => [...engines].map(({ info }) => info.pid)

describe('Engines.find', () => {
  const { nameserver, host, command, find, folder, also } = useMachines()

  it('uses the engines of all hosts together', async () => {
    const names = await nameserver()
    await host({ nameserver: names.address })
    await host({ nameserver: names.address, address: 'tcp://127.0.0.1:*', insecure: true, count: 2 })
    const engines = await find({ nameserver: names.address })
    await until(() => engines.length === 3)
    deepEqual(await engines.map(doubleSlowly, range(60)).toArray(), doubledRange(60))
    for (const { statistics } of engines) ok(statistics.done > 0)
    await engines.close()
    equal(engines.length, 0)
  })

  it('uses at most count engines, and only hosts that have all requested tags', async () => {
    const names = await nameserver()
    await host({ nameserver: names.address, tags: ['cpu'], count: 3 })
    const gpu = await host({ nameserver: names.address, tags: ['gpu', 'fast'], count: 3 })
    const engines = await find({ nameserver: names.address, tags: ['gpu'], count: 2 })
    equal(engines.length, 2)
    equal((await gpu.status()).engines.length, 2)
  })

  it('adds the engines of a new host during a map, and removes those of a host that shuts down', async () => {
    const names = await nameserver()
    const first = await host({ nameserver: names.address, grace: 30_000 })
    const engines = await find({ nameserver: names.address })
    const before = getPids(engines)
    let wanted = true
    const endless = function* () {
      for (let index = 0; wanted; index++) yield index
    }
    const results = engines.map(doubleSlowly, endless()).settled()
    const second = host({ nameserver: names.address })
    let ended: Promise<void> | null = null
    for await (const result of results) {
      equal(result.status, 'fulfilled')
      const isNew = !before.includes(result.engine?.info.pid ?? 0)
      // The map continues without the first host
      if (isNew) ended ??= first.close()
      if (ended !== null && engines.length === 1 && isNew) wanted = false
    }
    await ended
    await second
    ok(!before.includes(getPids(engines)[0] ?? 0))
  })

  it('fails the tasks of a killed host, or reruns them on another host if retries is set', async () => {
    const names = await nameserver()
    const address = `ipc://${folder()}/killed`
    const killed = command('--nameserver', names.address, '--address', address, '--count', '1')
    await killed.ready()
    const engines = await find({ nameserver: names.address, patience: 200 })
    const endless = engines.run(() => new Promise(() => {}))
    const forgotten = endless.catch((error: unknown) => error)
    const all = engines.map(doubleSlowly, range(100), { retries: 1 }).toArray()
    await host({ nameserver: names.address })
    await until(() => engines.length === 2)
    killed.process.kill('SIGKILL')
    ok((await forgotten) instanceof EngineDied)
    await rejects(endless, /The connection to its host \/engines\/.* was lost/)
    deepEqual(await all, doubledRange(100))
    await until(() => engines.length === 1)
  })

  it('keeps the variables of a session for other programs', async () => {
    const names = await nameserver()
    const { status, end } = await sessionHost(names.address)
    const options = { nameserver: names.address, session: 'lab', language: 'python' as const }
    const first = await find(options)
    await first.at(0)?.set({ a: 5 })
    const second = await find(options)
    equal(await second.at(0)?.evaluate('a + 1'), 6)
    await Promise.all([first.close(), second.close()])
    const third = await find(options)
    equal(await third.at(0)?.get('a'), 5)
    equal((await status()).length, 1)
    const separate = await find({ ...options, env: { OTHER: '1' } })
    await rejects(async () => separate.at(0)?.evaluate('a'), /is not defined/)
    await end()
    deepEqual(await status(), [])
  })

  it("counts the wait for another program's task in a session towards the timeout", async () => {
    const names = await nameserver()
    await host({ nameserver: names.address })
    const options = { nameserver: names.address, session: 'lab' }
    const [first, second] = [await find(options), await find(options)]
    const stop = new AbortController()
    let endless = Promise.resolve()
    await new Promise((report) => {
      const engine = first.at(0)?.with({ report, signal: stop.signal })
      endless = rejects(async () => engine?.evaluate('task().report(1), new Promise(() => {})'))
    })
    using timeouts = rescheduleTimers(LONG_TIMEOUT_MS)
    const waiting = rejects(
      second.with({ timeout: LONG_TIMEOUT_MS }).run(() => new Promise(() => {})),
      { name: 'TimeoutError' },
    )
    await until(() => timeouts.pending === 1)
    timeouts.fire()
    stop.abort()
    await Promise.all([waiting, endless])
  })

  /** Blocks a session's engine with a task of one program, and returns the engines of another program. */
  async function blockSession() {
    const names = await nameserver()
    const { status } = await sessionHost(names.address)
    const options = { nameserver: names.address, session: 'lab' }
    const [first, second] = [await find(options), await find(options)]
    await second.run(doubleSlowly, 1)
    const file = `${folder()}/released`
    const blocking = first.run((path: string) => {
      const fs = process.getBuiltinModule('node:fs')
      fs.writeFileSync(`${path}.waiting`, '')
      while (!fs.existsSync(path)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10)
    }, file)
    await until(() => existsSync(`${file}.waiting`))
    const release = () => {
      writeFileSync(file, '')
      return blocking
    }
    return { second, status, release }
  }

  it("reports a timeout in a session only after another program's task has ended", async () => {
    const { second, status, release } = await blockSession()
    using timeouts = rescheduleTimers(LONG_TIMEOUT_MS)
    const waiting = second.with({ timeout: LONG_TIMEOUT_MS }).run(doubleSlowly, 2)
    await until(() => timeouts.pending === 1)
    timeouts.fire()
    equal(await Promise.race([waiting, status().then(() => 'pending')]), 'pending')
    await Promise.all([rejects(waiting, { name: 'TimeoutError' }), release()])
  })

  it('counts the wait in a session as loading time if a module must be loaded', async () => {
    const { second, status, release } = await blockSession()
    // Below the 30 s that loading may take
    const timeout = 20_002
    using timeouts = rescheduleTimers(timeout)
    const waiting = second
      .with({ timeout })
      .run(module<typeof import('node:path')>('node:path').basename, 'is/done')
    await status()
    timeouts.fire()
    await status()
    await release()
    equal(await waiting, 'done')
  })

  async function sessionHost(nameserver: string) {
    const service = await host({ nameserver })
    return {
      status: async () => (await service.status()).engines,
      end: () => service.endSession('lab'),
    }
  }

  it('explains why it found no engines', async () => {
    const names = await nameserver()
    // The search ends after a second, but its connections have more time
    using _deadlines = rescheduleTimers(LONG_TIMEOUT_MS, 1000)
    const soon = { nameserver: names.address, connectTimeout: LONG_TIMEOUT_MS }
    await rejects(find(soon), /no hosts are registered.*czmq-engine --nameserver/s)
    await host({ nameserver: names.address, tags: ['cpu'] })
    const com = also(new Context({ nameserver: names.address }))
    await com.nameserver().register('tcp://127.0.0.1:1', ['org.czmq.engines'], '/other')
    const unfit =
      /\/host\/\d+: it does not have the tag gpu\n.*\/other: its nameserver record does not describe any engines/
    await rejects(find({ ...soon, tags: ['gpu'] }), unfit)
    await rejects(find({ ...soon, command: '/no/such/node' }), /There is no interpreter \/no\/such\/node/)
    await rejects(
      find({ nameserver: `ipc://${folder()}/nobody`, connectTimeout: 400 }),
      /No service responds/,
    )
    await rejects(find({ nameserver: '' }), /nameserver must be the address/)
  })
})
