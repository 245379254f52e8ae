import assert from 'node:assert/strict'
import { C, type Pointer, type Zgossip, zgossip, zmq, zpoller, zsock, zstr } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { preload, SLOW_THREADS } from '../helpers/preload.ts'
import { Random } from '../helpers/random.ts'
import { chooseRounds } from '../helpers/rounds.ts'

/** Tests with CZMQ's own nodes, and with peers that violate the protocol. */
describe('a zgossip node', () => {
  let node: Zgossip
  let address: string
  beforeEach(() => {
    node = zgossip.new()
    address = `tcp://127.0.0.1:${zgossip.bind(node, 'tcp://127.0.0.1:*')}`
  })
  afterEach(() => zgossip.destroy(node))

  function receiveUpdate(): string[] {
    const poller = zpoller.new(node)
    assert.equal(zpoller.wait(poller, 30_000), node, 'no news')
    zpoller.destroy(poller)
    return zstr.recvx(node)?.slice(1) ?? []
  }

  /** Receives the next tuple from a native node. */
  function receiveNativeUpdate(actor: Pointer<'zactor_t'>): string[] {
    const poller = C.zpoller_new(actor, null)
    const found = C.zpoller_wait(poller, 30_000)
    C.zpoller_destroy([poller])
    assert.equal(found, actor, 'no news')
    return [0, 1, 2].map(() => C.zstr_recv(actor) ?? '').slice(1)
  }

  it('exchanges tuples with a CZMQ node that connects', () => {
    const actor = C.zactor_new(C.zgossip, null)
    zgossip.publish(node, 'before', 'it came')
    assert.deepEqual(receiveUpdate(), ['before', 'it came'])
    C.zstr_sendx(actor, 'CONNECT', address, null)
    assert.deepEqual(receiveNativeUpdate(actor), ['before', 'it came'])
    C.zstr_sendx(actor, 'PUBLISH', 'native', 'value', null)
    assert.deepEqual(receiveUpdate(), ['native', 'value'])
    assert.deepEqual(receiveNativeUpdate(actor), ['native', 'value'])
    zgossip.publish(node, 'after', '')
    assert.deepEqual(receiveNativeUpdate(actor), ['after', ''])
    C.zactor_destroy([actor])
  })

  it('stays connected to a CZMQ node that expires silent clients', () => {
    const actor = C.zactor_new(C.zgossip, null)
    C.zstr_sendx(actor, 'SET', 'server/timeout', '3000', null)
    C.zstr_sendx(actor, 'BIND', 'tcp://127.0.0.1:*', null)
    C.zstr_sendx(actor, 'PORT', null)
    const [, port] = [C.zstr_recv(actor), C.zstr_recv(actor)]
    zgossip.connect(node, `tcp://127.0.0.1:${port}`)
    zgossip.publish(node, 'ours', 'value')
    assert.deepEqual(receiveNativeUpdate(actor), ['ours', 'value'])
    assert.deepEqual(receiveUpdate(), ['ours', 'value'])
    // Wait longer than the CZMQ node's timeout
    const poller = zpoller.new(node)
    assert.equal(zpoller.wait(poller, 3600), null)
    zpoller.destroy(poller)
    C.zstr_sendx(actor, 'PUBLISH', 'theirs', 'value', null)
    assert.deepEqual(receiveUpdate(), ['theirs', 'value'])
    C.zactor_destroy([actor])
  })

  it('replies to handcrafted protocol messages', () => {
    const client = zsock.newDealer(address)
    zsock.setRcvtimeo(client, 30_000)
    const say = (hex: string) => zsock.send(client, 'b', Buffer.from(hex, 'hex'))
    const hear = () => zsock.recv(client, 'b')?.[0]?.toString('hex')
    say('aaa00301')
    assert.equal(hear(), 'aaa00501', 'PING of someone unknown is INVALID')
    say('aaa00101')
    say('aaa00301')
    assert.equal(hear(), 'aaa00401', 'PONG')
    say('aaa00501')
    assert.equal(hear(), 'aaa00501')
    zgossip.publish(node, 'k', 'vw')
    assert.equal(hear(), 'aaa00201016b00000002767700000000')
    zsock.destroy(client)
  })

  it('survives random messages from clients and servers', () => {
    const random = new Random(20261120)
    const client = zsock.newDealer(address)
    const server = zsock.newRouter('tcp://127.0.0.1:*')
    zsock.setRcvtimeo(server, 30_000)
    zgossip.connect(node, zsock.endpoint(server) ?? '')
    const [identity] = zsock.recv(server, 'bb') ?? []
    assert.ok(identity)
    zsock.send(client, 'b', Buffer.from('aaa00101', 'hex'))
    for (let count = 0; count < chooseRounds(3000, 30_000); count++) {
      const frames = generateMalformedFrames(random)
      const socket = zsock.resolve(count % 2 ? client : server)
      const message = count % 2 ? frames : [identity, ...frames]
      message.forEach((each, index) => {
        C.zmq_send(socket, each, each.length, index < message.length - 1 ? zmq.SNDMORE : 0)
      })
    }
    zsock.send(client, 'b', Buffer.from('aaa0020104646f6e650000000000000000', 'hex'))
    for (let [key] = receiveUpdate(); key !== 'done'; [key] = receiveUpdate());
    assert.ok(zgossip.status(node) > 1, 'some of it was valid')
    zsock.destroy(client)
    zsock.destroy(server)
  })

  it('lets the process exit if it is destroyed while clients with queued messages disconnect', async function () {
    const program = `
      import { zgossip, zmq, zsock } from '$src/index.ts'
      for (let round = 0; round < 10; round++) {
        const node = zgossip.new()
        const address = 'ipc://@czmq-gossip-' + process.pid + '-' + round
        zgossip.bind(node, address)
        zgossip.publish(node, 'key', 'first')
        const clients = Array.from({ length: 100 }, () => zsock.new(zmq.DEALER))
        for (const client of clients) {
          zsock.setRcvhwm(client, 1)
          zsock.connect(client, address)
          zsock.send(client, 'b', Buffer.from('aaa00101', 'hex'))
        }
        for (const client of clients) zsock.recv(client, 'b')
        for (let index = 0; index < 10; index++) zgossip.publish(node, 'key', String(index).repeat(60_000))
        for (const client of clients) zsock.destroy(client)
        zgossip.destroy(node)
      }`
    const { code, stderr } = await runCode(program, { env: preload(this, SLOW_THREADS) })
    assert.deepEqual({ code, stderr }, { code: 0, stderr: '' })
  })
})

/**
 * Returns a malformed message: truncated, modified, of another version, with wrong sizes, or with many
 * frames.
 */
function generateMalformedFrames(random: Random): Buffer[] {
  const kind = random.below(7)
  if (kind === 0) return [random.bytes(random.below(64))]
  const key = random.bytes(random.below(8))
  const value = random.bytes(random.below(40))
  const header = Buffer.from([0xaa, 0xa0, random.below(8), random.below(8) === 0 ? 2 : 1])
  const size = Buffer.from([kind === 1 ? random.below(256) : 0, 0, 0, value.length])
  const whole = Buffer.concat([header, Buffer.from([key.length]), key, size, value, Buffer.alloc(4)])
  if (kind === 2) return [whole.subarray(0, random.below(whole.length))]
  if (kind === 3) whole[random.below(whole.length)] = random.below(256)
  return kind === 4 ? [whole, whole] : [whole]
}
