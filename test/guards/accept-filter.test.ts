import assert from 'node:assert/strict'
import { networkInterfaces } from 'node:os'
import { Context, Pull, Push, zmq, zsocket } from '../../src/index.ts'
import { skipWithout } from '../helpers/skip.ts'

const hasIpv6 = Object.values(networkInterfaces()).some((each) =>
  each?.some(({ address }) => address === '::1'),
)

/** Returns whether the server accepts a local client, judged by the first event of its listening socket. */
async function accepts(context: Context, server: Pull, host = '127.0.0.1'): Promise<boolean> {
  const { events } = server
  using client = new Push({ context, linger: 0, ipv6: true })
  client.connect(await server.bind(`tcp://${host}:*`))
  for await (const { type } of events) if (type.startsWith('accept')) return type === 'accept'
  throw new Error('closed')
}

describe('tcpAcceptFilter', () => {
  let context: Context
  beforeEach(() => {
    context = new Context()
  })
  afterEach(() => context.close())

  const own = [
    '127.0.0.0/8',
    '127.0.0.1',
    '127.1.2.3/8',
    '0.0.0.0/0',
    '::ffff:127.0.0.0/104',
    '::ffff:7f00:1',
  ]
  const others = ['10.0.0.0/8', '192.0.2.1', '192.0.2.1/32', '::ffff:10.0.0.0/104', '2001:db8::/32', '::1']
  const filters = [
    ...own.map((filter) => [filter, true] as const),
    ...others.map((filter) => [filter, false] as const),
  ]

  for (const [filter, expected] of filters) {
    it(`${filter} ${expected ? 'accepts' : 'rejects'} 127.0.0.1, whether ipv6 is set before, after or not at all`, async () => {
      const orders = [
        { tcpAcceptFilter: filter },
        { ipv6: true, tcpAcceptFilter: filter },
        { tcpAcceptFilter: filter, ipv6: true },
      ]
      for (const options of orders) {
        using server = new Pull({ context, ...options })
        assert.equal(await accepts(context, server), expected, JSON.stringify(options))
      }
    })
  }

  it('filters IPv6 clients by address and range', async function () {
    if (!hasIpv6) skipWithout(this, 'IPv6')
    for (const [filter, expected] of [
      ['::1', true],
      ['[::1]/128', true],
      ['::/0', true],
      ['2001:db8::/32', false],
      ['0.0.0.0/0', false],
    ] as const) {
      using server = new Pull({ context, tcpAcceptFilter: filter, ipv6: true })
      assert.equal(await accepts(context, server, '[::1]'), expected, filter)
    }
  })

  it('accumulates addresses until it is unset', async () => {
    using server = new Pull({ context, ipv6: true, tcpAcceptFilter: '10.0.0.0/8' })
    server.tcpAcceptFilter = '127.0.0.1'
    assert.equal(await accepts(context, server), true)
    using open = new Pull({ context, ipv6: true, tcpAcceptFilter: '10.0.0.0/8' })
    open.tcpAcceptFilter = null
    assert.equal(await accepts(context, open), true)
  })

  it('is enforced when set through the namespace functions', async () => {
    const setters = [
      (server: Pull) => zsocket.setTcpAcceptFilter(server.handle, '10.0.0.0/8'),
      (server: Pull) => zmq.setsockopt(server.handle, zmq.TCP_ACCEPT_FILTER, Buffer.from('10.0.0.0/8')),
    ]
    for (const set of setters) {
      using server = new Pull({ context, ipv6: true })
      set(server)
      assert.equal(server.ipv6, true)
      assert.equal(await accepts(context, server), false)
    }
  })

  for (const filter of [
    '10/8',
    '10.0.0',
    '010.0.0.1',
    '10.0.0.0/33',
    '::/129',
    '10.0.0.0/',
    '10.0.0.0/8 ',
    'localhost',
    '*',
  ]) {
    it(`refuses '${filter}'`, () => {
      assert.throws(() => new Pull({ context, tcpAcceptFilter: filter }), {
        code: 'EINVAL',
        message: /192\.0\.2\.0\/24/,
      })
    })
  }
})
