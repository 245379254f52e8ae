import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { until } from '../../../../test/helpers/until.ts'
import { Backlog } from '../../src/server/backlog.ts'
import type { IncomingMessage } from '../../src/transport/server-socket.ts'

const message = (command: string, header: object): IncomingMessage => ({
  frames: ['client', '', command, JSON.stringify(header)].map((each) => Buffer.from(each)),
  key: null,
})

describe('the backlog of a daemon', () => {
  function start(): { backlog: Backlog; handled: IncomingMessage[] } {
    const handled: IncomingMessage[] = []
    return { backlog: new Backlog((each) => handled.push(each)), handled }
  }

  it('handles one-way calls immediately while more messages are being read', () => {
    const { backlog, handled } = start()
    const casts = [1, 2, 3].map((index) => message('CAST', { args: [index] }))
    for (const each of casts) backlog.add([each], true, 100)
    assert.deepEqual(handled, casts)
  })

  /** Returns how many messages of one read are handled before the backlog yields, if each takes 1 ms. */
  async function firstSlice(command: string): Promise<number> {
    const messages = Array.from({ length: 100 }, (_, id) => message(command, { id }))
    const handled: IncomingMessage[] = []
    const backlog = new Backlog((each) => handled.push(each))
    const start = performance.now()
    const clock = mock.method(performance, 'now', () => Math.floor(start) + handled.length)
    backlog.add(messages, false, 0)
    clock.mock.restore()
    const count = handled.length
    await until(() => handled.length === messages.length)
    assert.deepEqual(handled, messages)
    return count
  }

  it('handles one-way calls for 50 ms, in groups of 16, before it yields to the event loop', async () => {
    assert.equal(await firstSlice('CAST'), 64)
  })

  it('handles two-way calls for 10 ms, then yields to the event loop', async () => {
    assert.equal(await firstSlice('CALL'), 11)
  })

  it('reads again before a call that came behind a one-way call in a late read', async () => {
    const { backlog, handled } = start()
    backlog.add([message('CAST', {})], false, 100)
    backlog.add([message('CALL', { id: 1 })], false, 50)
    // The next read follows this iteration's immediates
    await setImmediate()
    assert.equal(handled.length, 1)
    await until(() => handled.length === 2)
  })

  it('defers a two-way call while more messages are being read, and keeps later messages in order', () => {
    const { backlog, handled } = start()
    const messages = [message('CALL', { id: 1 }), message('CAST', {})]
    for (const each of messages) backlog.add([each], true, 0)
    assert.equal(handled.length, 0)
    backlog.flush()
    messages.push(message('CAST', { args: [2] }))
    backlog.add(messages.slice(2), true, 0)
    assert.deepEqual(handled, messages)
  })
})
