import assert from 'node:assert/strict'
import { Backlog } from '../src/server/backlog.ts'
import type { Incoming } from '../src/transport/server-socket.ts'

const message = (command: string, header: object): Incoming => ({
  frames: ['client', '', command, JSON.stringify(header)].map((each) => Buffer.from(each)),
  key: null,
})

describe('the backlog of a daemon', () => {
  function start(): { backlog: Backlog; handled: Incoming[] } {
    const handled: Incoming[] = []
    return { backlog: new Backlog((each) => handled.push(each)), handled }
  }

  it('does not hold back one-way calls while more is read', () => {
    const { backlog, handled } = start()
    const casts = [1, 2, 3].map((index) => message('CAST', { args: [index] }))
    for (const each of casts) backlog.add([each], true, 100)
    assert.deepEqual(handled, casts)
  })

  it('holds back a call while more is read, and keeps the order of what follows it', () => {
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
