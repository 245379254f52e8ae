import assert from 'node:assert/strict'
import { C, type Pointer, type Ref, zmq } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { describeNetwork, useNetwork } from '../zbeacon/network.ts'

type Context = Pointer<'zctx_t'>
type Beacon = Pointer<'zbeacon_t'>

const PORT = 9999
/** The receive timeout in milliseconds, which covers many beacon intervals of 20 ms. */
const TIMEOUT_MS = 30_000

describe('C.zbeacon', () => {
  it('has the functions of CZMQ 2', () => {
    for (const name of [
      'zbeacon_new',
      'zbeacon_destroy',
      'zbeacon_hostname',
      'zbeacon_set_interval',
      'zbeacon_noecho',
      'zbeacon_publish',
      'zbeacon_silence',
      'zbeacon_subscribe',
      'zbeacon_unsubscribe',
      'zbeacon_socket',
    ])
      assert.ok(name in C, name)
  })

  it('zbeacon_new returns NULL without a usable interface', async () => {
    const { stdout, code } = await runCode(`
      import { C } from '$src/index.ts'
      C.zsys_set_interface('none such')
      const context = C.zctx_new()
      console.log(C.zbeacon_new(context, ${PORT}))
      C.zctx_destroy([context])`)
    assert.deepEqual({ stdout, code }, { stdout: 'null\n', code: 0 })
  })
})

describeNetwork('C.zbeacon in a network', () => {
  let context: Context

  useNetwork()
  beforeEach(() => {
    context = C.zctx_new()
  })
  afterEach(() => C.zctx_destroy([context]))

  function beacon(port: number = PORT): Beacon {
    const made = C.zbeacon_new(context, port)
    assert.ok(made)
    C.zbeacon_set_interval(made, 20)
    setReceiveTimeout(made, TIMEOUT_MS)
    return made
  }

  function setReceiveTimeout(self: Beacon, milliseconds: number): void {
    const value = Buffer.from(Int32Array.of(milliseconds).buffer)
    C.zmq_setsockopt(C.zbeacon_socket(self), zmq.RCVTIMEO, value, 4)
  }

  function publish(self: Beacon, data: string): void {
    C.zbeacon_publish(self, Buffer.from(data), data.length)
  }

  function subscribe(self: Beacon, filter: string): void {
    C.zbeacon_subscribe(self, Buffer.from(filter), filter.length)
  }

  /** Receives the next beacon, as the sender's address and the data. */
  function receiveBeacon(self: Beacon): (string | null)[] {
    const socket = C.zbeacon_socket(self)
    const address = C.zstr_recv(socket)
    return [address, address && C.zstr_recv(socket)]
  }

  /** Receives beacons until one has this data, and returns the data that was received. */
  function receiveUntil(self: Beacon, data: string): string[] {
    const seen: string[] = []
    while (seen.at(-1) !== data) seen.push(receiveBeacon(self)[1] ?? assert.fail(`no ${data} among ${seen}`))
    return seen
  }

  /** Drains the beacons in transit, and asserts that none arrives for ten intervals. */
  function assertSilent(self: Beacon): void {
    setReceiveTimeout(self, 200)
    for (let count = 0; receiveBeacon(self)[0] !== null; count++) assert.ok(count < 1000, 'beacons go on')
    setReceiveTimeout(self, TIMEOUT_MS)
  }

  it('announces a service to a listener, with the address of the interface', () => {
    const [service, client] = [beacon(), beacon()]
    assert.equal(C.zbeacon_hostname(service), '10.77.0.1')
    C.zbeacon_publish(service, Buffer.of(0xca, 0xfe), 2)
    C.zbeacon_subscribe(client, null, 0)
    const socket = C.zbeacon_socket(client)
    assert.equal(C.zstr_recv(socket), '10.77.0.1')
    const frame = C.zframe_recv(socket) ?? assert.fail('no data')
    assert.equal(C.zframe_strhex(frame), 'CAFE')
    C.zframe_destroy([frame])
    C.zbeacon_silence(service)
  })

  it('receives its own beacons until zbeacon_noecho is called', () => {
    const [self, other] = [beacon(), beacon()]
    publish(self, 'mine')
    subscribe(self, '')
    assert.deepEqual(receiveBeacon(self), ['10.77.0.1', 'mine'])
    C.zbeacon_noecho(self)
    publish(other, 'before')
    receiveUntil(self, 'before')
    publish(other, 'after')
    const seen = receiveUntil(self, 'after')
    for (let count = 0; count < 10; count++) seen.push(receiveBeacon(self)[1] ?? '')
    assert.deepEqual(
      seen.filter((each) => each === 'mine'),
      [],
    )
    subscribe(other, 'mine')
    assert.deepEqual(receiveBeacon(other), ['10.77.0.1', 'mine'], 'others go on receiving them')
  })

  it('receives beacons that start with its filter, and none after unsubscribing', () => {
    const [one, two, three] = [beacon(), beacon(), beacon()]
    C.zbeacon_noecho(one)
    publish(one, 'NODE/1')
    publish(two, 'NODE/2')
    publish(three, 'GARBAGE')
    subscribe(one, 'NODE')
    for (let count = 0; count < 20; count++) assert.equal(receiveBeacon(one)[1], 'NODE/2')
    subscribe(one, 'GARB')
    receiveUntil(one, 'GARBAGE')
    C.zbeacon_unsubscribe(one)
    assertSilent(one)
  })

  it('sends nothing after zbeacon_silence, until it publishes again', () => {
    const [self, listener] = [beacon(), beacon()]
    publish(self, 'first')
    subscribe(listener, '')
    receiveUntil(listener, 'first')
    C.zbeacon_silence(self)
    assertSilent(listener)
    publish(self, 'second')
    assert.deepEqual(receiveUntil(listener, 'second'), ['second'])
  })

  it('takes data and filters of 1 to 255 bytes', () => {
    const [self, listener] = [beacon(), beacon()]
    const data = Buffer.alloc(255, 'x')
    C.zbeacon_publish(self, data, 255)
    C.zbeacon_subscribe(listener, data, 255)
    assert.deepEqual(receiveBeacon(listener), ['10.77.0.1', String(data)])
  })

  it('zbeacon_new returns NULL if another socket has bound the port exclusively', async () => {
    const { createSocket } = await import('node:dgram')
    const taker = createSocket('udp4')
    await new Promise<void>((resolve) => taker.bind(PORT + 1, '10.77.0.1', resolve))
    assert.equal(C.zbeacon_new(context, PORT + 1), null)
    taker.close()
  })

  it('is destroyed with its context, and only once', () => {
    const [one, two] = [beacon(), beacon()]
    const ref: Ref<Beacon> = [one]
    C.zbeacon_destroy(ref)
    assert.equal(ref[0], null)
    C.zbeacon_destroy(ref)
    C.zctx_destroy([context])
    context = C.zctx_new()
    for (const each of [one, two]) assert.throws(() => C.zbeacon_hostname(each), TypeError)
  })

  it('does not accept actor commands through its socket', () => {
    const socket = C.zbeacon_socket(beacon())
    assert.equal(C.zstr_send(socket, 'BOGUS'), -1)
    assert.equal(C.zmq_strerror(C.zmq_errno()), 'Operation not supported')
  })

  it('drops unread beacons instead of blocking', () => {
    const [self, listener] = [beacon(), beacon()]
    subscribe(listener, '')
    publish(self, 'one')
    receiveUntil(listener, 'one')
    // Each command sends a beacon at once
    for (let count = 0; count < 20_000; count++) C.zbeacon_set_interval(self, 60_000)
    publish(self, 'last')
    C.zbeacon_set_interval(self, 20)
    const queued = receiveUntil(listener, 'last').length
    assert.ok(queued > 900 && queued < 5000, `${queued}`)
  })
})

type Actor = Pointer<'zactor_t'>

describeNetwork('C.zbeacon, the actor of CZMQ 4', () => {
  let made: Actor[]

  useNetwork()
  beforeEach(() => {
    made = []
  })
  afterEach(() => {
    for (const each of made) C.zactor_destroy([each])
  })

  function node(port: number): Actor {
    const fresh = C.zactor_new(C.zbeacon, null)
    made.push(fresh)
    assert.equal(C.zsock_send(fresh, 'si', 'CONFIGURE', port), 0)
    assert.equal(C.zstr_recv(fresh), '10.77.0.1')
    C.zsock_set_rcvtimeo(fresh, TIMEOUT_MS)
    return fresh
  }

  function publish(self: Actor, data: Buffer): void {
    assert.equal(C.zsock_send(self, 'sbi', 'PUBLISH', data, data.length, 20), 0)
  }

  function subscribe(self: Actor, filter: string): void {
    assert.equal(C.zsock_send(self, 'sb', 'SUBSCRIBE', Buffer.from(filter), filter.length), 0)
  }

  it('delivers a published beacon to a subscriber', () => {
    const [speaker, listener] = [node(PORT), node(PORT)]
    publish(speaker, Buffer.of(0xca, 0xfe))
    subscribe(listener, '')
    assert.equal(C.zstr_recv(listener), '10.77.0.1')
    const content = C.zframe_recv(listener) ?? assert.fail('no data')
    assert.equal(C.zframe_size(content), 2)
    assert.equal(C.zframe_strhex(content), 'CAFE')
    C.zframe_destroy([content])
    assert.equal(C.zstr_sendx(speaker, 'SILENCE', null), 0)
  })

  it("filters beacons among three nodes, and does not echo a node's own beacon", () => {
    const nodes = [node(5670), node(5670), node(5670)]
    for (const [index, data] of ['NODE/1', 'NODE/2', 'RANDOM'].entries())
      publish(nodes[index] ?? assert.fail(), Buffer.from(data))
    const [one = assert.fail(), ...others] = nodes
    subscribe(one, 'NODE')
    const poller = C.zpoller_new(one, ...others)
    for (let count = 0; count < 20; count++) {
      assert.equal(C.zpoller_wait(poller, TIMEOUT_MS), one)
      assert.deepEqual([C.zstr_recv(one), C.zstr_recv(one)], ['10.77.0.1', 'NODE/2'])
    }
    C.zpoller_destroy([poller])
    assert.equal(C.zstr_sendx(one, 'UNSUBSCRIBE', null), 0)
    for (const each of nodes) assert.equal(C.zstr_sendx(each, 'SILENCE', null), 0)
  })

  it('passes its own self-test', async () => {
    const { stdout, code, stderr } = await runCode(`
      import { C } from '$src/index.ts'
      C.zbeacon_test(false)
      console.log('passed')`)
    assert.equal(code, 0, stderr)
    assert.match(stdout, /^passed$/m)
    assert.match(stdout, /OK$/m)
    assert.doesNotMatch(stdout, /skipping/)
  })
})
