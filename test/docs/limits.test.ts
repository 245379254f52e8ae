import assert from 'node:assert/strict'
import { MAX_METADATA_BYTES } from '../../src/certificates/metadata.ts'
import { MAX_GROUP_BYTES } from '../../src/guards/sockets.ts'
import { Context, Dealer, Pull, Push, Subscriber, zconfig, zsys } from '../../src/index.ts'
import { MAX_KEY_SIZE, MAX_VALUE_SIZE } from '../../src/raw/agent/gossip-codec.ts'
import { MAX_DATAGRAM_SIZE } from '../../src/raw/io/labelled-frames.ts'
import { MAX_CHUNK_BYTES } from '../../src/zchunk/content.ts'
import { MAX_ITEMS, MAX_LINE_BYTES } from '../../src/zconfig/rules.ts'
import { pageText } from './blocks.ts'
import { limitIn } from './limits.ts'

const limit = (what: string): number => limitIn(pageText('reliability.md'), what)

describe('the limits on the page about reliability', () => {
  it('match the constants in the source', () => {
    assert.equal(limit('a datagram'), MAX_DATAGRAM_SIZE)
    assert.equal(limit('a group of `Radio` and `Dish`'), MAX_GROUP_BYTES)
    assert.equal(limit('metadata of a certificate'), MAX_METADATA_BYTES)
    assert.equal(limit('items of a ZPL tree (`zconfig`), with comments'), MAX_ITEMS)
    assert.equal(limit('a line of ZPL, with its indentation'), MAX_LINE_BYTES)
    assert.equal(limit('a `zchunk`'), MAX_CHUNK_BYTES)
    assert.equal(limit('a key of `Gossip`'), MAX_KEY_SIZE)
    assert.equal(limit('a value of `Gossip`'), MAX_VALUE_SIZE)
  })

  it('match the defaults of sockets and contexts', () => {
    using context = new Context()
    using socket = new Pull()
    assert.equal(limit('sockets of a `Context`'), context.maxSockets)
    assert.equal(limit('messages that wait in a queue, for each peer'), socket.receiveHighWaterMark)
    assert.ok(limit('sockets of `zsock` and `zactor` together') <= zsys.socketLimit())
  })

  it('match the sizes at which arguments are refused', async () => {
    using dealer = new Dealer()
    using subscriber = new Subscriber()
    using push = new Push()
    using pull = new Pull()
    const setId = (size: number): unknown => Object.assign(dealer, { routingId: 'a'.repeat(size) })
    const subscribe = (size: number): void => subscriber.subscribe('a'.repeat(size))
    for (const [what, use] of [
      ['a routing id', setId],
      ['a subscription', subscribe],
    ] as const) {
      use(limit(what))
      assert.throws(() => use(limit(what) + 1), { code: 'ERR_INVALID_ARG_VALUE' }, what)
    }
    await assert.rejects(push.bind(`tcp://127.0.0.1:${limit('a port') + 1}`), { code: 'ERR_OUT_OF_RANGE' })
    const most = limit('messages in one call of `receiveMany`')
    await assert.rejects(pull.receiveMany(most + 1), { code: 'ERR_OUT_OF_RANGE' })
    const timeout = limit('a timeout')
    await assert.rejects(pull.receive({ timeout: timeout + 1 }), { code: 'ERR_OUT_OF_RANGE' })
    assert.throws(() => zconfig.fromObject({ a: new Array(MAX_ITEMS + 1).fill(1) }), { code: 'EMSGSIZE' })
  })
})
