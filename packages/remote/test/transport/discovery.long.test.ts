import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { Beacon, Certificate } from 'czmq'
import { describeOnLinux } from '../../../../test/helpers/linux.ts'
import { freePort } from '../../../../test/helpers/port.ts'
import { SharedClock } from '../../../../test/helpers/shared-clock.ts'
import { skipWithout } from '../../../../test/helpers/skip.ts'
import { until } from '../../../../test/helpers/until.ts'
import {
  ConfigurationError,
  type ContextOptions,
  Nameserver,
  type NameserverOptions,
  ServiceNotAvailable,
} from '../../src/index.ts'
import { freeAddress } from '../helpers/address.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { Network } from '../helpers/network.ts'
import { Program, RUNNER } from '../helpers/programs.ts'

describeOnLinux('discovery', () => {
  const { daemon, context, also } = useFixtures()
  const [root, mallory] = [Certificate.generate(), Certificate.generate()]
  let place: { port: number; interface: string }
  beforeEach(async () => {
    place = { port: await freePort('udp'), interface: 'lo' }
  })
  const start = async (options: Partial<NameserverOptions> = {}): Promise<Nameserver> =>
    also(
      await Nameserver.start({
        address: await freeAddress(),
        grace: 100,
        announce: { ...place, interval: 50 },
        ...options,
      }),
    )
  const client = (
    nameserver: string,
    { wait = 20_000, ...options }: ContextOptions & { wait?: number } = {},
  ) => context({ nameserver, discovery: { ...place, timeout: wait }, ...options })
  /** Starts a beacon that announces arbitrary text. */
  const claim = (text: string): Beacon => {
    const beacon = also(new Beacon(place))
    beacon.publish(text, { interval: 20 })
    return beacon
  }
  /** Resolves to the next announcement of a nameserver. */
  const overheard = async (): Promise<string> => {
    using beacon = new Beacon(place)
    beacon.subscribe('czmq-names')
    return String((await beacon.receive({ timeout: 20_000 })).data)
  }

  it('lets clients and services find a nameserver, and find it again after it moves', async () => {
    const first = await start()
    const service = await daemon({ nameserver: 'lan', discovery: place, service: '/x', lease: 3000 })
    service.provide('com.foo.x', { run: () => 1 })
    await service.registered
    const com = client('lan', { connectTimeout: 2000 })
    assert.equal((await com.lookup('com.foo.x')).length, 1)
    assert.equal(await com.nameserver().count(), 1)
    await first.close()
    await assert.rejects(com.lookup('com.foo.x'), ServiceNotAvailable)
    const second = await start()
    assert.notEqual(second.address, first.address)
    const end = Date.now() + 30_000
    for (let count = 0; count === 0;) {
      assert(Date.now() < end, 'it is not registered again')
      count = (await com.lookup('com.foo.x').catch(() => [])).length
    }
  })

  it('finds a CURVE nameserver only if the client has its public key, which is never broadcast', async () => {
    await start({ certificate: root })
    assert(!(await overheard()).includes(root.publicKey))
    assert.deepEqual(await client(`lan#${root.publicKey}`).list(), [])
    for (const nameserver of ['lan', `lan#${mallory.publicKey}`])
      await assert.rejects(client(nameserver, { wait: 1500 }).list(), (error) => {
        assert(error instanceof ServiceNotAvailable && error.cause instanceof ServiceNotAvailable)
        assert.match(
          error.cause.message,
          /^No nameserver was found within 1500 ms; others announce themselves: tcp:/,
        )
        return true
      })
  })

  it("ignores a forged announcement whose sender does not hold the nameserver's secret key", async () => {
    const honest = await start({ certificate: root })
    const evil = await start({ certificate: mallory, announce: false })
    const open = await start({ announce: false })
    const [, , print] = (await overheard()).split(' ')
    await honest.close()
    for (const { address } of [evil, open]) claim(`czmq-names 1 ${print} ${address}`)
    claim(`czmq-names 1 - ${open.address}`)
    const com = client(`lan#${root.publicKey}`, { wait: 2500 })
    await assert.rejects(com.list(), ServiceNotAvailable)
    const back = await start({ certificate: root })
    // A search is short, so it may find nothing on a busy machine
    await until(() => com.list().then(Array.isArray, () => false))
    assert.deepEqual(com.nameservers, [`${back.address}#${root.publicKey}`])
  })

  it('ignores malformed announcements', async () => {
    await start()
    for (const each of [
      'czmq-names 1 ',
      'czmq-names 1 - ipc:///tmp/x',
      'czmq-names 1 - tcp://a b:1',
      'czmq-names 1 - tcp://evil.example@x:1',
      'czmq-names 2 - tcp://127.0.0.1:1',
      'czmq-names 1 \0\xff',
    ])
      claim(each)
    assert.deepEqual(await client('lan').list(), [])
  })

  it('refuses to announce an inproc address, and finds a nameserver that listens on 0.0.0.0', async () => {
    await assert.rejects(start({ address: 'inproc://names' }), ConfigurationError)
    await start({ address: 'tcp://0.0.0.0:*', insecure: true })
    assert.match(await overheard(), /^czmq-names 1 - tcp:\/\/0\.0\.0\.0:\d+$/)
    assert.deepEqual(await client('lan').list(), [])
  })

  it('makes nameserver() throw a ConfigurationError until a nameserver has been found', () => {
    assert.throws(() => client('lan').nameserver(), ConfigurationError)
  })
})

describeOnLinux('nameservers in a partitioned network', function () {
  this.timeout(180_000)
  let network: Network | null = null
  let clock: SharedClock | undefined
  const programs: Program[] = []
  before(function () {
    network = Network.make()
    if (!network) skipWithout(this, 'network namespaces')
    for (const each of ['a', 'b'] as const) {
      const [file, ...args] = network.on(each)
      execFileSync(file, [...args, 'ip', 'link', 'set', 'lo', 'up'])
    }
    clock = new SharedClock()
  })
  after(async () => {
    for (const each of programs) await each.close()
    clock?.close()
    network?.close()
  })
  const start = (host: 'a' | 'b', peer: string): Program => {
    const [file = '', ...on] = network?.on(host) ?? []
    const program = join(import.meta.dirname, '../helpers/nameserver.ts')
    const args = [...on, 'env', 'ANNOUNCE=9092', 'HEARTBEAT_TIMEOUT=2000', process.execPath, RUNNER, program]
    const made = new Program(file, [...args, 'tcp://0.0.0.0:2012', `tcp://${peer}:2012`])
    programs.push(made)
    return made
  }
  const tell = async (program: Program, command: string): Promise<string> => {
    program.writeLine(command)
    return program.readLine()
  }
  const both = async (command: string, wanted: string): Promise<void> => {
    const end = Date.now() + 60_000
    for (const each of programs)
      for (let is = ''; is !== wanted; is = await tell(each, command))
        assert(Date.now() < end, `${is}, not ${wanted}`)
  }

  it('keep working independently, and converge when the partition heals', async () => {
    const [one, two] = [start('a', '10.213.0.2'), start('b', '10.213.0.1')]
    await Promise.all([one.readLine(), two.readLine()])
    await tell(one, 'register /both first')
    await both('list', '/both=first')
    assert.match(await tell(two, 'find 9092'), /^tcp:\/\/10\.213\.0\.[12]:2012 1$/)
    network?.disconnect()
    assert.equal(await tell(one, 'register /left 1'), 'registered')
    assert.equal(await tell(one, 'register /split left'), 'registered')
    assert.equal(await tell(two, 'register /right 2'), 'registered')
    assert.equal(await tell(two, 'register /split right'), 'registered')
    assert.equal(await tell(one, 'list'), '/both=first /left=1 /split=left')
    assert.equal(await tell(two, 'list'), '/both=first /right=2 /split=right')
    await both('heard', '0')
    network?.reconnect()
    await both('list', '/both=first /left=1 /right=2 /split=right')
  })
})
