import assert from 'node:assert/strict'
import * as czmq from '../../src/index.ts'
import type { SocketOption } from '../../src/raw/io/socket-options.ts'
import { classProperties, generalProperties, type OptionProperty } from '../../src/sockets/options/table.ts'
import { isPatched } from '../helpers/patched.ts'
import { skipWithout } from '../helpers/skip.ts'

const { CzmqError, Pull, Push, zctx, zmq, zsock, zsocket } = czmq
const INT_MAX = 2 ** 31 - 1

/** The numeric options of a Push, each with its minimum and maximum. */
const extremes = Object.entries<OptionProperty>({ ...generalProperties, ...classProperties }).flatMap(
  ([name, { option, valueNames }]): [string, number][] => {
    const { type, access, special, min, max = INT_MAX }: SocketOption = option
    if (type !== 'int' || access === 'r' || min === undefined) return []
    if (valueNames || !(name in Push.prototype)) return []
    return [...(special === undefined ? [] : [special]), min, max].map((value) => [name, value])
  },
)

/** Returns a socket with these options, or null if the loaded libzmq lacks them or they need a privilege. */
function pushWith(options: Record<string, unknown>): czmq.Push | null {
  try {
    return new Push({ linger: 0, ...options })
  } catch (error) {
    if (error instanceof CzmqError && ['ENOTSUP', 'EPERM'].includes(error.code)) return null
    throw error
  }
}

/** Sets options by their number in C. */
class Numbered extends Push {
  set value([option, value]: readonly [number, number]) {
    this.setInt32Option(option, value)
  }
}

describe('the limits of numeric options', () => {
  it('yield more than 40 test cases', () => {
    assert.ok(extremes.length > 40)
  })

  for (const [name, value] of extremes) {
    it(`are usable: sockets connect over TCP with ${name} = ${value}`, async () => {
      const push = pushWith({ tcpKeepalive: 1, [name]: value })
      if (!push) return
      using pull = new Pull({ tcpKeepalive: 1, ...(name in Pull.prototype && { [name]: value }) })
      push.connect(await pull.bind('tcp://127.0.0.1:*'))
      // A short timeout would expire before the connection is made
      if (name === 'sendTimeout') push.sendTimeout = -1
      await push.send('hello')
      const [message] = await pull.receive({ timeout: 20_000 })
      assert.equal(String(message), 'hello')
      push.close()
    })
  }

  for (const inBatchSize of [1, 8])
    it(`are usable: frames of any size arrive with inBatchSize = ${inBatchSize}`, async function () {
      if (!isPatched) skipWithout(this, 'the patched libzmq')
      using push = new Push({ linger: 0 })
      using pull = new Pull({ inBatchSize })
      push.connect(await pull.bind('tcp://127.0.0.1:*'))
      for (const size of [5, 100, 300, 70_000]) {
        await push.send('x'.repeat(size))
        assert.equal(String(await pull.receive()), 'x'.repeat(size))
      }
    })

  const useless = [
    ['tcpKeepaliveIdle', 'setTcpKeepaliveIdle', zmq.TCP_KEEPALIVE_IDLE, 32_768],
    ['tcpKeepaliveInterval', 'setTcpKeepaliveIntvl', zmq.TCP_KEEPALIVE_INTVL, 32_768],
    ['tcpKeepaliveCount', 'setTcpKeepaliveCnt', zmq.TCP_KEEPALIVE_CNT, 128],
    ['reconnectInterval', 'setReconnectIvl', zmq.RECONNECT_IVL, 0],
    ['multicastHops', 'setMulticastHops', zmq.MULTICAST_HOPS, 256],
    ['heartbeatTimeToLive', 'setHeartbeatTtl', zmq.HEARTBEAT_TTL, 65_600],
    ['typeOfService', 'setTos', zmq.TOS, 256],
  ] as const
  for (const [name, setter, number, value] of useless) {
    it(`are stated in the error when ${name} is ${value}, in every API`, () => {
      const outOfRange = { code: 'ERR_OUT_OF_RANGE', message: /integer from \d+ to \d+/ }
      assert.throws(() => new Push({ [name]: value }), outOfRange)
      using push = new Numbered()
      assert.throws(() => {
        push.value = [number, value]
      }, outOfRange)
      using self = zsock.new(zmq.PUSH)
      assert.throws(() => zsock[setter](self, value), outOfRange)
      using context = zctx.new()
      const socket = zsocket.new(context, zmq.PUSH)
      assert.throws(() => zsocket[setter](socket, value), outOfRange)
      const bytes = new Uint8Array(Int32Array.of(value).buffer)
      const refused = { code: 'EINVAL', message: /integer from \d+ to \d+/ }
      for (const each of [self, socket]) assert.throws(() => zmq.setsockopt(each, number, bytes), refused)
    })
  }
})
