import assert from 'node:assert/strict'
import {
  Context,
  type ContextOptions,
  Dealer,
  Pull,
  Push,
  type SocketOptions,
  Subscriber,
  XPublisher,
  zmq,
} from '../../src/index.ts'
import { isPatched } from '../helpers/patched.ts'
import { closeAll, codeOf, join, nextIteration, open } from './ends.ts'

/** The subclass from the README of zeromq.js. */
class MyDealer extends Dealer {
  override get sendHighWaterMark(): number {
    return this.getInt32Option(23)
  }

  override set sendHighWaterMark(value: number) {
    this.setInt32Option(23, value)
  }
}

/** The protected option methods of a socket, made public. */
interface Numbered {
  getBoolOption: (option: number) => boolean
  setBoolOption: (option: number, value: unknown) => void
  getInt32Option: (option: number) => number
  setInt32Option: (option: number, value: unknown) => void
  getUint64Option: (option: number) => number
  setUint64Option: (option: number, value: unknown) => void
  getStringOption: (option: number) => string | null
  setStringOption: (option: number, value: unknown) => void
}

function asNumbered(socket: object): Numbered {
  return socket as Numbered
}

describe('numeric socket option accessors', () => {
  afterEach(closeAll)

  it('can implement the properties and constructor options of a subclass', () => {
    const options: SocketOptions<Dealer> = { sendHighWaterMark: 456 }
    const dealer = open(new MyDealer(options))
    assert.equal(dealer.sendHighWaterMark, 456)
    dealer.sendHighWaterMark = 7
    assert.equal(dealer.sendHighWaterMark, 7)
  })

  it('match the named properties, for every C type', () => {
    const dealer = open(new Dealer({ linger: 5, routingId: 'me', tcpKeepalive: 1, affinity: 3 }))
    const options = asNumbered(dealer)
    assert.equal(options.getInt32Option(zmq.LINGER), 5)
    assert.equal(options.getStringOption(zmq.ROUTING_ID), 'me')
    assert.equal(options.getBoolOption(zmq.TCP_KEEPALIVE), true)
    assert.equal(options.getInt32Option(zmq.TYPE), zmq.DEALER)
    assert.equal(options.getInt32Option(zmq.MECHANISM), 0)
    assert.equal(options.getUint64Option(zmq.AFFINITY), 3)
    options.setBoolOption(zmq.TCP_KEEPALIVE, false)
    options.setInt32Option(zmq.IPV6, 1)
    options.setUint64Option(zmq.AFFINITY, 1)
    options.setStringOption(zmq.ROUTING_ID, Buffer.from('you'))
    assert.deepEqual(
      [dealer.tcpKeepalive, dealer.ipv6, dealer.affinity, dealer.routingId],
      [0, true, 1, 'you'],
    )
  })

  it('have the same effect as the named properties', async () => {
    const [pull, push] = [open(new Pull()), open(new Push())]
    asNumbered(pull).setInt32Option(zmq.RCVTIMEO, 1)
    asNumbered(pull).setBoolOption(zmq.CONFLATE, true)
    assert.equal(pull.conflate, true)
    await join(pull, push)
    assert.equal(await codeOf(pull.receive()), 'EAGAIN')
    const setMark = (): void => asNumbered(push).setInt32Option(zmq.SNDHWM, 1)
    if (isPatched) setMark()
    else assert.throws(setMark, { code: 'EBUSY' })
    assert.equal(push.sendHighWaterMark, isPatched ? 1 : 1000)
  })

  it('can subscribe with ZMQ_SUBSCRIBE', async () => {
    const [publisher, subscriber] = [open(new XPublisher()), open(new Subscriber())]
    asNumbered(subscriber).setStringOption(zmq.SUBSCRIBE, null)
    await join(publisher, subscriber)
    assert.deepEqual(await publisher.receive(), [Buffer.of(1)])
  })

  it('can read ZMQ_EVENTS without stalling a pending receive()', async () => {
    const [pull, push] = [open(new Pull()), open(new Push())]
    await join(pull, push, 'inproc')
    const waiting = pull.receive({ timeout: 30_000 })
    await nextIteration()
    await push.send('seen')
    assert.equal(asNumbered(pull).getInt32Option(zmq.EVENTS) & zmq.POLLIN, zmq.POLLIN)
    assert.equal(String(await waiting), 'seen')
  })

  it('throw typed errors for values that libzmq refuses or aborts on', () => {
    const options = asNumbered(open(new Dealer()))
    assert.throws(() => options.getInt32Option('23' as never), { code: 'ERR_INVALID_ARG_TYPE' })
    assert.throws(() => options.setInt32Option(23, '5'), { code: 'ERR_INVALID_ARG_TYPE' })
    assert.throws(() => options.getInt32Option(9999), { name: 'CzmqError', code: 'EINVAL' })
    assert.throws(() => options.setBoolOption(9999, true), { name: 'CzmqError', code: 'EINVAL' })
    assert.throws(() => options.setStringOption(zmq.CONNECT_ROUTING_ID, 'peer'), {
      code: 'ERR_INVALID_ARG_VALUE',
    })
  })

  it('can implement the properties of a Context subclass', () => {
    class MyContext extends Context {
      get most(): number {
        return this.getInt32Option(zmq.MAX_SOCKETS)
      }

      set most(value: number) {
        this.setInt32Option(zmq.MAX_SOCKETS, value)
      }

      get sixth(): boolean {
        return this.getBoolOption(zmq.IPV6)
      }

      set sixth(value: boolean) {
        this.setBoolOption(zmq.IPV6, value)
      }
    }
    using context = new MyContext({ most: 9, sixth: true } as ContextOptions)
    assert.deepEqual([context.most, context.maxSockets, context.sixth, context.ipv6], [9, 9, true, true])
  })
})
