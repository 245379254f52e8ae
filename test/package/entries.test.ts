import assert from 'node:assert/strict'
import { createRequire } from 'node:module'
import zmq, * as all from 'czmq'
import draft, * as drafts from 'czmq/draft'
import draftJs from 'czmq/draft.js'
import v5, { createSocket, type Socket } from 'czmq/v5-compat'
import v5Js from 'czmq/v5-compat.js'

const require = createRequire(`${process.cwd()}/`)

describe('the entry points for zeromq.js programs', () => {
  it('export all draft socket classes from czmq/draft, identical to those of czmq', () => {
    const names = ['Channel', 'Client', 'Datagram', 'Dish', 'Gather', 'Peer', 'Radio', 'Scatter', 'Server']
    assert.deepEqual(Object.keys(drafts).sort(), [...names, 'default'])
    for (const name of names) assert.equal(Reflect.get(all, name), Reflect.get(drafts, name), name)
  })

  it('have a default export in ESM and CommonJS, and can be imported with a .js suffix', () => {
    assert.deepEqual([zmq.Pull, draft.Dish, v5.createSocket], [all.Pull, all.Dish, createSocket])
    assert.ok(draftJs === draft && v5Js === v5)
    const required = require('czmq/v5-compat.js') as typeof v5 & { default: typeof v5 }
    assert.deepEqual([required.Socket, required.default.Socket], [v5.Socket, v5.Socket])
  })

  it('create czmq/v5-compat sockets from czmq.socket(), without replacing czmq.Socket', () => {
    const socket: Socket = zmq.socket('pub').setsockopt(zmq.ZMQ_LINGER, 0).close()
    assert.deepEqual([socket instanceof v5.Socket, socket instanceof zmq.Socket], [true, false])
  })
})
