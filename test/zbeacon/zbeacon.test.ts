import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { readdirSync } from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import {
  liveHandles,
  type Zbeacon,
  zbeacon,
  zctx,
  zframe,
  zmsg,
  zpoller,
  zsocket,
  zstr,
  zsys,
} from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { LOOPBACK } from '../helpers/loopback.ts'
import { describeNetwork, INTERFACE, useNetwork } from './network.ts'

const PORT = 9999
const LOCAL_ADDRESS = '10.77.0.1'
const TIMEOUT_MS = 30_000

describe('zbeacon', () => {
  it('refuses invalid ports', () => {
    for (const port of [0, -1, 65_536, 1.5, Number.NaN])
      assert.throws(() => zbeacon.new(port), { code: 'ERR_OUT_OF_RANGE' })
    assert.throws(() => zbeacon.new('9999' as never), { code: 'ERR_INVALID_ARG_TYPE' })
    assert.throws(() => zbeacon.new({} as never, 9999), { code: 'ERR_INVALID_ARG_TYPE' })
  })

  it('throws ENODEV without a usable interface, and leaks nothing', () => {
    const before = zsys.interface()
    const context = zctx.new()
    try {
      for (const name of ['none such', LOOPBACK, '%s%n', 'x'.repeat(10_000)]) {
        zsys.setInterface(name)
        assert.throws(() => zbeacon.new(PORT), { code: 'ENODEV', syscall: 'zbeacon_new' })
        assert.throws(() => zbeacon.new(context, PORT), { code: 'ENODEV' })
      }
    } finally {
      zsys.setInterface(before)
      zctx.destroy(context)
    }
    assert.equal(liveHandles(), 0)
  })

  it('names the remedies for ENODEV', () => {
    const before = zsys.interface()
    zsys.setInterface(LOOPBACK)
    try {
      assert.throws(() => zbeacon.new(PORT), { code: 'ENODEV', message: /zsys\.setInterface.* class Beacon/ })
    } finally {
      zsys.setInterface(before)
    }
  })

  it('refuses a context that was destroyed', () => {
    const context = zctx.new()
    zctx.destroy(context)
    assert.throws(() => zbeacon.new(context, PORT), { code: 'ERR_CZMQ_DESTROYED' })
  })
})

describeNetwork('zbeacon in a network', () => {
  let made: Zbeacon[]

  useNetwork()
  beforeEach(() => {
    made = []
  })
  afterEach(() => {
    for (const each of made) zbeacon.destroy(each)
    zsys.setIpv6(false)
    zsys.setInterface('')
  })

  function beacon(port: number = PORT): Zbeacon {
    const fresh = zbeacon.new(port)
    made.push(fresh)
    zbeacon.setInterval(fresh, 20)
    zsocket.setRcvtimeo(zbeacon.socket(fresh), TIMEOUT_MS)
    return fresh
  }

  /** The next announcement as text. */
  function receiveBeacon(self: Zbeacon): string {
    const { address, data } = zbeacon.recv(self) ?? assert.fail('nothing came')
    assert.equal(address, LOCAL_ADDRESS)
    return String(data)
  }

  function receiveUntil(self: Zbeacon, data: string): string[] {
    const seen: string[] = []
    while (seen.at(-1) !== data) seen.push(receiveBeacon(self))
    return seen
  }

  it("sends an announcement that another beacon receives with the sender's address", () => {
    const [service, client] = [beacon(), beacon()]
    assert.equal(zbeacon.hostname(service), LOCAL_ADDRESS)
    zbeacon.publish(service, Buffer.of(0xca, 0xfe))
    zbeacon.subscribe(client)
    assert.deepEqual(zbeacon.recv(client), { address: LOCAL_ADDRESS, data: Buffer.of(0xca, 0xfe) })
    zbeacon.silence(service)
  })

  it('receives every announcement, even if none is repeated', () => {
    const self = beacon()
    zbeacon.setInterval(self, 2 * TIMEOUT_MS)
    zbeacon.subscribe(self)
    for (const each of ['first', 'second', 'third', 'fourth']) {
      zbeacon.publish(self, each)
      assert.equal(receiveBeacon(self), each)
    }
  })

  it('filters announcements among three nodes on one port', () => {
    const [one, two, three] = [beacon(), beacon(), beacon()]
    zbeacon.noecho(one)
    zbeacon.publish(one, 'NODE/1')
    zbeacon.publish(two, 'NODE/2')
    zbeacon.publish(three, 'RANDOM')
    zbeacon.subscribe(one, 'NODE')
    const poller = zpoller.new(...[one, two, three].map(zbeacon.socket))
    for (let count = 0; count < 20; count++) {
      assert.equal(zpoller.wait(poller, TIMEOUT_MS), zbeacon.socket(one))
      assert.deepEqual(zstr.recvx(zbeacon.socket(one)), [LOCAL_ADDRESS, 'NODE/2'])
    }
    zbeacon.unsubscribe(one)
    for (const each of [one, two, three]) zbeacon.silence(each)
    zpoller.destroy(poller)
  })

  it('receives its own announcements, except after noecho', () => {
    const self = beacon()
    zbeacon.publish(self, 'mine')
    zbeacon.subscribe(self)
    assert.equal(receiveBeacon(self), 'mine')
    const quiet = beacon()
    zbeacon.noecho(quiet)
    zbeacon.noecho(quiet)
    zbeacon.publish(quiet, 'quiet')
    zbeacon.subscribe(quiet)
    for (let count = 0; count < 20; count++) assert.equal(receiveBeacon(quiet), 'mine')
    assert.ok(receiveUntil(self, 'quiet').length > 0)
  })

  it('delivers two-frame messages on its socket', () => {
    const self = beacon()
    zbeacon.publish(self, 'mine')
    zbeacon.subscribe(self)
    const message = zmsg.recv(zbeacon.socket(self)) ?? assert.fail('nothing came')
    assert.equal(zmsg.size(message), 2)
    assert.equal(zmsg.popstr(message), LOCAL_ADDRESS)
    assert.equal(zmsg.popstr(message), 'mine')
    zmsg.destroy(message)
    assert.equal(zbeacon.socket(self), zbeacon.socket(self))
  })

  it('refuses to send on its socket', () => {
    const socket = zbeacon.socket(beacon())
    assert.throws(() => zstr.send(socket, 'BOGUS'), { code: 'ENOTSUP' })
    assert.throws(() => zstr.sendx(socket, 'CONFIGURE', '0'), { code: 'ENOTSUP' })
    assert.throws(() => zsocket.sendmem(socket, Buffer.alloc(1)), { code: 'ENOTSUP' })
    const frame = zframe.from('$TERM')
    assert.throws(() => zframe.send(frame, socket), { code: 'ENOTSUP' })
    zframe.destroy(frame)
  })

  it('owns its socket', () => {
    const context = zctx.new()
    const self = zbeacon.new(context, PORT)
    const socket = zbeacon.socket(self)
    assert.equal(socket.owner, self)
    assert.throws(() => socket.destroy(), { code: 'ERR_CZMQ_BORROWED' })
    assert.throws(() => zsocket.destroy(context, socket))
    const poller = zpoller.new(socket)
    zbeacon.destroy(self)
    assert.equal(socket.destroyed, true)
    assert.equal(zpoller.wait(poller, 0), null)
    zpoller.destroy(poller)
    zctx.destroy(context)
  })

  it('skips to the next announcement after a partial read from its socket', () => {
    const self = beacon()
    zbeacon.publish(self, 'mine')
    zbeacon.subscribe(self)
    assert.equal(zstr.recv(zbeacon.socket(self)), LOCAL_ADDRESS)
    assert.equal(receiveBeacon(self), 'mine')
  })

  it('returns null without an announcement, immediately or after the timeout', () => {
    const self = beacon()
    zbeacon.subscribe(self, 'nobody')
    assert.equal(zbeacon.recvNowait(self), null)
    zsocket.setRcvtimeo(zbeacon.socket(self), 20)
    assert.equal(zbeacon.recv(self), null)
  })

  it('accepts data and filters of 1 to 255 bytes, and no other sizes', () => {
    const self = beacon()
    for (const size of [0, 256, 65_507]) {
      assert.throws(() => zbeacon.publish(self, Buffer.alloc(size)), { code: 'ERR_INVALID_ARG_VALUE' })
    }
    assert.throws(() => zbeacon.publish(self, 'ä'.repeat(128)), { code: 'ERR_INVALID_ARG_VALUE' })
    assert.throws(() => zbeacon.subscribe(self, Buffer.alloc(256)), { code: 'ERR_INVALID_ARG_VALUE' })
    const data = Buffer.alloc(255, 'x')
    zbeacon.subscribe(self, data)
    zbeacon.publish(self, data)
    assert.equal(receiveBeacon(self), String(data))
    zbeacon.publish(self, 'x')
    zbeacon.subscribe(self, 'x')
    assert.ok(receiveUntil(self, 'x').length > 0)
  })

  it('copies the data passed to publish()', () => {
    const self = beacon()
    const data = Buffer.from('before')
    zbeacon.publish(self, data)
    data.fill('after!')
    zbeacon.setInterval(self, 10)
    zbeacon.subscribe(self)
    for (let count = 0; count < 5; count++) assert.equal(receiveBeacon(self), 'before')
  })

  it('refuses invalid intervals', () => {
    const self = beacon()
    for (const interval of [0, -1, 1.5, 2 ** 31])
      assert.throws(() => zbeacon.setInterval(self, interval), { code: 'ERR_OUT_OF_RANGE' })
    zbeacon.setInterval(self, 2 ** 31 - 1)
    zbeacon.subscribe(self)
    zbeacon.publish(self, 'once')
    assert.equal(receiveBeacon(self), 'once', 'the first one goes out at once')
  })

  it('announces at the configured interval', () => {
    const self = beacon()
    zbeacon.setInterval(self, 100)
    zbeacon.subscribe(self)
    const start = performance.now()
    zbeacon.publish(self, 'tick')
    const times = Array.from({ length: 5 }, () => {
      receiveBeacon(self)
      return performance.now() - start
    })
    const gaps = times.slice(1).map((time, index) => time - (times[index] ?? 0))
    // The first is sent at once. The default interval would be one second
    assert.ok(Math.max(...times) > 350 && Math.min(...gaps) < 900, `${times} ms`)
  })

  it('keeps announcing while this thread blocks', () => {
    const [self, other] = [beacon(), beacon()]
    zbeacon.publish(self, 'mine')
    zbeacon.subscribe(other)
    let waiting = 0
    for (const end = performance.now() + TIMEOUT_MS; waiting < 5 && performance.now() < end;) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300)
      waiting = 0
      while (zbeacon.recvNowait(other)) waiting++
    }
    assert.ok(waiting >= 5, `${waiting}`)
  })

  it('throws EADDRINUSE if another socket has bound the port exclusively', async () => {
    const taker = createSocket('udp4')
    await new Promise<void>((resolve) => taker.bind(PORT + 1, resolve))
    assert.throws(() => zbeacon.new(PORT + 1), {
      code: 'EADDRINUSE',
      syscall: 'zbeacon_new',
      address: `any interface, port ${PORT + 1}`,
    })
    taker.close()
  })

  it('uses the interface set in zsys', () => {
    zsys.setInterface(INTERFACE)
    assert.equal(zbeacon.hostname(beacon()), LOCAL_ADDRESS)
    zsys.setInterface('other0')
    assert.throws(() => zbeacon.new(PORT), { code: 'ENODEV', address: `other0, port ${PORT}` })
    zsys.setInterface('*')
    assert.equal(zbeacon.hostname(beacon()), '*')
  })

  it('uses IPv6 multicast after zsys.setIpv6', () => {
    zsys.setIpv6(true)
    const self = zbeacon.new(PORT)
    made.push(self)
    assert.match(zbeacon.hostname(self), /^(fd77::1|fe80::.*%net0)$/)
    zsocket.setRcvtimeo(zbeacon.socket(self), TIMEOUT_MS)
    zbeacon.subscribe(self)
    zbeacon.publish(self, 'six')
    const { address, data } = zbeacon.recv(self) ?? assert.fail('nothing came')
    assert.match(address, /^f[ed]/)
    assert.equal(String(data), 'six')
  })

  it('survives hostile datagrams', async () => {
    const [self, other] = [beacon(), beacon()]
    zbeacon.subscribe(self)
    const attacker = createSocket('udp4')
    await new Promise<void>((resolve) => attacker.bind(0, LOCAL_ADDRESS, resolve))
    attacker.setBroadcast(true)
    const send = (data: Buffer, to: string) =>
      new Promise<void>((resolve, reject) =>
        attacker.send(data, PORT, to, (error) => (error ? reject(error) : resolve())),
      )
    for (const size of [0, 1, 254, 255, 256, 1472]) await send(Buffer.alloc(size, 0xff), '10.77.0.255')
    for (const size of [0, 255, 65_507]) await send(Buffer.alloc(size, 1), '127.0.0.1')
    for (let each = 0; each < 200; each++) {
      const junk = createHash('shake256', { outputLength: each }).update(`seed ${each}`).digest()
      await send(junk, '10.77.0.255')
    }
    attacker.close()
    zbeacon.publish(other, 'honest')
    let honest = false
    while (!honest) {
      const { data } = zbeacon.recv(self) ?? assert.fail('nothing came')
      assert.ok(data.length <= 255)
      honest = String(data) === 'honest'
    }
  })

  it('works in the global context', () => {
    const self = zbeacon.new(zctx.global(), PORT)
    made.push(self)
    zbeacon.publish(self, 'global')
    zbeacon.subscribe(self)
    zsocket.setRcvtimeo(zbeacon.socket(self), TIMEOUT_MS)
    assert.equal(receiveBeacon(self), 'global')
  })

  it('throws EACCES on a privileged port', async () => {
    const program = `
      import { Beacon, zbeacon } from '$src/index.ts'
      zbeacon.destroy(zbeacon.new(${PORT}))
      process.setgid(65534)
      process.setuid(65534)
      for (const make of [() => zbeacon.new(100), () => new Beacon({ port: 100 })]) {
        try { make() } catch (error) { console.log(error.name, error.code) }
      }`
    // Without root, the child could not write its coverage
    const { stdout, stderr } = await runCode(program, { env: { NODE_V8_COVERAGE: '' } })
    assert.deepEqual({ stdout, stderr }, { stdout: 'CzmqError EACCES\nCzmqError EACCES\n', stderr: '' })
  })

  it('leaves neither threads nor descriptors behind', async () => {
    const count = () => ['task', 'fd'].map((each) => readdirSync(`/proc/self/${each}`).length)
    zbeacon.destroy(zbeacon.new(PORT))
    const before = count()
    for (let each = 0; each < 100; each++) {
      const self = zbeacon.new(PORT)
      zbeacon.publish(self, 'something')
      zbeacon.subscribe(self)
      if (each % 2) zbeacon.noecho(self)
      zbeacon.destroy(self)
    }
    const more = () => count().some((after, index) => after > (before[index] ?? 0) + 1)
    // libzmq closes sockets in a thread of its own
    const end = performance.now() + TIMEOUT_MS
    while (more() && performance.now() < end) await setImmediate()
    assert.ok(!more(), `${before} ${count()}`)
  })
})
