import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import os from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { inspect } from 'node:util'
import { Beacon, type BeaconOptions, type CzmqError, zsys } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { isLinux } from '../helpers/linux.ts'
import { LOOPBACK } from '../helpers/loopback.ts'
import { freePort } from '../helpers/port.ts'

/** On macOS the tests use multicast, because its loopback interface carries no broadcasts. */
const GROUP = process.platform === 'darwin' ? '239.255.7.9' : undefined
const LOCAL_ADDRESS = '127.0.0.1'
const waitOptions = { timeout: 30_000 }
let port: number

describe('Beacon', () => {
  let made: Beacon[]

  beforeEach(async () => {
    made = []
    port = await freePort('udp')
  })
  afterEach(() => {
    for (const each of made) each.close()
  })

  function beacon(options: Partial<BeaconOptions> = {}): Beacon {
    const fresh = new Beacon({ port, interface: LOOPBACK, group: GROUP, ...options })
    made.push(fresh)
    return fresh
  }

  /** Receives announcements until one has this data, and returns the data of all. */
  async function receiveUntil(self: Beacon, data: string): Promise<string[]> {
    const seen: string[] = []
    while (seen.at(-1) !== data) seen.push(String((await self.receive(waitOptions)).data))
    return seen
  }

  it("delivers an announcement with the sender's address", async () => {
    const [service, client] = [beacon(), beacon()]
    assert.equal(service.hostname, LOCAL_ADDRESS)
    client.subscribe()
    service.publish(Buffer.of(0xca, 0xfe))
    assert.deepEqual(await client.receive(waitOptions), {
      address: LOCAL_ADDRESS,
      data: Buffer.of(0xca, 0xfe),
    })
  })

  it('repeats its announcement at the given interval', async () => {
    const self = beacon()
    self.subscribe()
    const start = performance.now()
    self.publish('tick', { interval: 50 })
    const times: number[] = []
    while (times.length < 5) times.push(await self.receive(waitOptions).then(() => performance.now() - start))
    const gaps = times.slice(1).map((time, index) => time - Number(times[index]))
    // The first is sent at once. The default interval would be one second
    assert.ok(Number(times[4]) > 4 * 49 && Math.min(...gaps) < 500, `${times} ms`)
  })

  it('announces the latest data, and nothing after silence()', async () => {
    const self = beacon()
    self.subscribe()
    self.publish('first', { interval: 10 })
    await receiveUntil(self, 'first')
    self.publish('second', { interval: 10 })
    await receiveUntil(self, 'second')
    assert.equal(String((await self.receive(waitOptions)).data), 'second')
    self.silence()
    await assertNothing(self)
  })

  /** Drains the announcements in transit, and asserts that no more arrive. */
  async function assertNothing(self: Beacon): Promise<void> {
    const received = async () => self.receive({ timeout: 200 }).catch(() => null)
    for (let count = 0; await received(); count++) assert.ok(count < 100, 'announcements go on')
  }

  it('receives only while subscribed, and only announcements with its prefix', async () => {
    const [self, one, two] = [beacon(), beacon(), beacon()]
    one.publish('NODE/1', { interval: 10 })
    two.publish('RANDOM', { interval: 10 })
    await assertNothing(self)
    self.subscribe('NODE')
    for (let count = 0; count < 10; count++)
      assert.equal(String((await self.receive(waitOptions)).data), 'NODE/1')
    self.subscribe(Buffer.from('RAND'))
    await receiveUntil(self, 'RANDOM')
    self.unsubscribe()
    await assertNothing(self)
  })

  it('ignores its own announcements with noEcho, but receives identical data from another beacon', async () => {
    const [self, other] = [beacon(), beacon()]
    assert.equal(self.noEcho, false)
    self.subscribe()
    self.publish('mine', { interval: 10 })
    assert.equal(String((await self.receive(waitOptions)).data), 'mine')
    self.noEcho = true
    await assertNothing(self)
    other.publish('mine')
    assert.equal(String((await self.receive(waitOptions)).data), 'mine')
    assert.throws(() => Object.assign(self, { noEcho: 'yes' }), { code: 'ERR_INVALID_ARG_TYPE' })
  })

  it('can be iterated repeatedly until it is closed', async () => {
    const self = beacon()
    self.subscribe()
    self.publish('mine', { interval: 10 })
    for (const _ of [1, 2]) {
      for await (const { address, data } of self) {
        assert.deepEqual([address, String(data)], [LOCAL_ADDRESS, 'mine'])
        break
      }
    }
    self.silence()
    const iterating = (async () => {
      let count = 0
      for await (const _ of self) count++
      return count
    })()
    await assertNothing(beacon())
    self.close()
    assert.ok((await iterating) >= 0)
    for await (const _ of self) assert.fail('it is closed')
  })

  it('lets an iterator return while next() is pending', async () => {
    const iterator = beacon()[Symbol.asyncIterator]()
    const pending = iterator.next()
    assert.deepEqual(await iterator.return?.(), { value: undefined, done: true })
    made[0]?.close()
    assert.deepEqual(await pending, { value: undefined, done: true })
  })

  it('resolves receive calls in order', async () => {
    const self = beacon()
    const results: number[] = []
    const calls = [1, 2, 3].map((each) => self.receive(waitOptions).then(() => results.push(each)))
    self.subscribe()
    self.publish('x', { interval: 5 })
    await Promise.all(calls)
    assert.deepEqual(results, [1, 2, 3])
  })

  it('rejects receive() with EAGAIN after the timeout, or at once with a timeout of 0', async () => {
    const self = beacon()
    await assert.rejects(self.receive({ timeout: 10 }), { code: 'EAGAIN' })
    await assert.rejects(self.receive({ timeout: 0 }), { code: 'EAGAIN' })
    assert.equal(self.tryReceive(), null)
  })

  it('rejects an aborted receive without consuming an announcement', async () => {
    const self = beacon()
    const controller = new AbortController()
    const pending = self.receive({ signal: controller.signal })
    const reason = new Error('not needed')
    controller.abort(reason)
    await assert.rejects(pending, (error) => error === reason)
    await assert.rejects(self.receive({ signal: AbortSignal.abort(reason) }), (error) => error === reason)
    self.subscribe()
    self.publish('still there')
    assert.equal(String((await self.receive(waitOptions)).data), 'still there')
  })

  it('rejects pending calls on close, and all later calls', async () => {
    const self = beacon()
    const pending = self.receive()
    self.close()
    self.close()
    await assert.rejects(pending, { code: 'EAGAIN' })
    await assert.rejects(self.receive(), { code: 'EBADF' })
    for (const call of [
      () => self.publish('x'),
      () => self.silence(),
      () => self.subscribe(),
      () => self.unsubscribe(),
      () => self.tryReceive(),
    ])
      assert.throws(call, { code: 'EBADF' })
    assert.equal(self.closed, true)
    assert.equal(inspect(self), 'Beacon { closed }')
  })

  it('is closed by using and await using', async () => {
    const outer: Beacon[] = []
    {
      using one = new Beacon({ port, interface: LOOPBACK })
      await using two = new Beacon({ port, interface: LOOPBACK })
      outer.push(one, two)
      assert.equal(inspect(one), 'Beacon { open }')
    }
    assert.deepEqual(
      outer.map(({ closed }) => closed),
      [true, true],
    )
  })

  it('copies the data passed to publish(), and accepts only 1 to 255 bytes', async () => {
    const self = beacon()
    self.subscribe()
    const data = Buffer.alloc(255, 'x')
    self.publish(data, { interval: 20 })
    data.fill('y')
    for (let count = 0; count < 2; count++)
      assert.equal(String((await self.receive(waitOptions)).data), 'x'.repeat(255))
    for (const size of [0, 256])
      assert.throws(() => self.publish(Buffer.alloc(size)), { code: 'ERR_INVALID_ARG_VALUE' })
    assert.throws(() => self.subscribe('ä'.repeat(128)), { code: 'ERR_INVALID_ARG_VALUE' })
    for (const interval of [0, -1, 2 ** 31, Number.NaN, 0.5])
      assert.throws(() => self.publish('x', { interval }), { code: 'ERR_OUT_OF_RANGE' })
  })

  const mistakes: [unknown, string][] = [
    [undefined, 'ERR_INVALID_ARG_TYPE'],
    [9999, 'ERR_INVALID_ARG_TYPE'],
    [{}, 'ERR_INVALID_ARG_TYPE'],
    [{ port: 0 }, 'ERR_OUT_OF_RANGE'],
    [{ port: 65_536 }, 'ERR_OUT_OF_RANGE'],
    [{ port: 9999, interface: 7 }, 'ERR_INVALID_ARG_TYPE'],
    [{ port: 9999, interface: 'none such' }, 'ENODEV'],
    [{ port: 9999, interface: '%s%n' }, 'ENODEV'],
    [{ port: 9999, interface: '192.0.2.77' }, 'ENODEV'],
    [{ port: 9999, interface: LOOPBACK, group: '10.0.0.1' }, 'ERR_INVALID_ARG_VALUE'],
    [{ port: 9999, interface: LOOPBACK, group: 'fe80::1' }, 'ERR_INVALID_ARG_VALUE'],
    [{ port: 9999, interface: LOOPBACK, group: 'ff02::1%lo' }, 'ERR_INVALID_ARG_VALUE'],
    [{ port: 9999, interface: LOOPBACK, group: 'nonsense' }, 'ERR_INVALID_ARG_VALUE'],
  ]
  for (const [options, code] of mistakes) {
    it(`throws ${code} for ${JSON.stringify(options)}`, () => {
      assert.throws(() => new Beacon(options as BeaconOptions), { code })
    })
  }

  it('throws EADDRINUSE if another socket has bound the port exclusively', async () => {
    const taker = createSocket('udp4')
    taker.bind(port)
    await once(taker, 'listening')
    assert.throws(
      () => beacon(),
      ({ code, errno, syscall }: CzmqError) =>
        code === 'EADDRINUSE' && errno === os.constants.errno.EADDRINUSE && syscall === 'bind',
    )
    taker.close()
  })

  it('selects the interface by address, and defaults to zsys.interface()', async () => {
    assert.equal(beacon({ interface: LOCAL_ADDRESS }).hostname, LOCAL_ADDRESS)
    const before = zsys.interface()
    zsys.setInterface(LOOPBACK)
    assert.equal(beacon({ interface: undefined }).hostname, LOCAL_ADDRESS)
    zsys.setInterface(before)
  })

  it('discovers other beacons in an IPv4 multicast group', async () => {
    const [self, other] = [beacon({ group: '239.1.2.3' }), beacon({ group: '239.1.2.3' })]
    self.subscribe()
    other.publish('here', { interval: 50 })
    assert.deepEqual(await self.receive(waitOptions), { address: LOCAL_ADDRESS, data: Buffer.from('here') })
  })

  it('warns once on macOS if it broadcasts on the loopback interface', async () => {
    const { stderr } = await runCode(`
      import { Beacon } from '$src/index.ts'
      const place = { port: ${port}, interface: '127.0.0.1' }
      Object.defineProperty(process, 'platform', { value: 'darwin' })
      process.removeAllListeners('warning').on('warning', ({ message }) => console.error(message))
      new Beacon({ ...place, group: '239.255.7.7' }).close()
      await new Promise(setImmediate)
      console.error('without a group:')
      for (const each of [new Beacon(place), new Beacon(place)]) each.close()`)
    assert.match(stderr, /^without a group:\nOn macOS, .* carries no broadcasts.* Set group .*\n$/)
  })

  it('survives hostile datagrams', async () => {
    const self = beacon()
    self.subscribe()
    const attacker = createSocket('udp4')
    const send = (data: Uint8Array) =>
      new Promise<void>((resolve, reject) =>
        attacker.send(data, port, LOCAL_ADDRESS, (error) => (error ? reject(error) : resolve())),
      )
    // macOS limits a datagram to 9216 bytes
    for (const size of [0, 256, 1000, isLinux ? 65_507 : 8192]) await send(Buffer.alloc(size, 1))
    await send(Buffer.alloc(255, 2))
    assert.deepEqual((await self.receive(waitOptions)).data, Buffer.alloc(255, 2), 'others are no beacons')
    for (let count = 0; count < 3000; count++) await send(Buffer.from(`flood ${count}`))
    await sleep(0)
    let waiting = 0
    while (self.tryReceive()) waiting++
    assert.ok(waiting <= 1000, `${waiting}`)
    self.publish('honest')
    await receiveUntil(self, 'honest')
    attacker.close()
  })
})
