import assert from 'node:assert/strict'
import { context, Dealer } from 'czmq'
import { until } from '../../../../test/helpers/until.ts'
import { SLICE_MS } from '../../src/server/slice-limits.ts'
import { blockEventLoop } from '../helpers/block.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { HELLO, type Message } from '../helpers/leaving-client.ts'

describe('a call that is cancelled while an earlier one computes', () => {
  const { daemon: start } = useFixtures()

  for (const position of [1, 2, 3])
    it(`is not made after long call ${position}`, async () => {
      // Over inproc, a message has arrived when `trySend` returns
      const daemon = await start({ context, address: `inproc://late-cancels-${position}` })
      using client = new Dealer()
      const send = ([command, header]: Message): void =>
        assert(client.trySend(['', command, JSON.stringify(header)]))
      const made: string[] = []
      daemon.provide('com.foo.shop', {
        compute() {
          if (made.push('compute') === position) send(['CANCEL', { id: position + 1 }])
          blockEventLoop(2 * SLICE_MS)
        },
        pay: () => void made.push('pay'),
        leave: () => void made.push('leave'),
      })
      client.connect(daemon.address)
      send(HELLO)
      await client.receive()

      const computations = new Array<string>(position).fill('compute')
      for (const [index, method] of [...computations, 'pay', 'leave'].entries())
        send(['CALL', { id: index + 1, interface: 'com.foo.shop', method, args: [] }])
      await until(() => made.includes('leave'))
      assert.deepEqual(made, [...computations, 'leave'])
    })
})
