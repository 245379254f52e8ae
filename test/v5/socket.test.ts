import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createRequire } from 'node:module'
import { inherits } from 'node:util'
import * as czmq from '../../src/index.ts'
import * as zmq from '../../src/v5-compat.ts'
import { runCode } from '../helpers/child.ts'
import { freePort } from '../helpers/port.ts'
import { collect, join, nextWarning, useSockets } from './sockets.ts'

describe('v5-compat sockets', () => {
  const socket = useSockets()

  it('have every export, member and constant of zeromq/v5-compat', () => {
    const require = createRequire(`${process.cwd()}/`)
    const theirs = require('zeromq/v5-compat') as Record<string, unknown> & { Socket: typeof zmq.Socket }
    const [ours, main]: Record<string, unknown>[] = [{ ...zmq }, { ...czmq }]
    for (const [name, value] of Object.entries(theirs)) {
      assert.equal(typeof ours?.[name], typeof value, name)
      if (typeof value === 'number') assert.deepEqual([ours?.[name], main?.[name]], [value, value], name)
    }
    assert.deepEqual(zmq.options, theirs.options)
    for (const name of Object.getOwnPropertyNames(theirs.Socket.prototype))
      assert.ok(name in zmq.Socket.prototype || ['_recv', '_send'].includes(name), name)
    assert.deepEqual([czmq.socket, czmq.createSocket, zmq.createSocket], [zmq.socket, zmq.socket, zmq.socket])
    assert.deepEqual([czmq.proxy, czmq.curveKeypair], [czmq.v5.proxy, czmq.v5.curveKeypair])
  })

  it('expose state, getsockopt and setsockopt on _zmq', async () => {
    const pub = socket('pub')
    const states = [pub._zmq.state, pub.bind('tcp://127.0.0.1:*')._zmq.state]
    await new Promise((resolve) => pub.once('bind', () => resolve(states.push(pub._zmq.state))))
    pub._zmq.setsockopt(zmq.ZMQ_LINGER, 7)
    assert.deepEqual([pub.linger, pub._zmq.getsockopt(zmq.ZMQ_LAST_ENDPOINT)], [7, pub.last_endpoint])
    pub._zmq.close()
    states.push(pub._zmq.state)
    assert.deepEqual(states, [zmq.STATE_READY, zmq.STATE_BUSY, zmq.STATE_READY, zmq.STATE_CLOSED])
  })

  it('can be created for every name in zmq.types, and throw for other names', () => {
    for (const [type, number] of Object.entries(zmq.types)) {
      const made = socket(type as zmq.SocketType)
      assert.deepEqual([made.type, made.getsockopt(zmq.ZMQ_TYPE)], [type, number])
    }
    assert.throws(() => zmq.socket('toString' as 'pub'), { code: 'ERR_INVALID_ARG_VALUE' })
    assert.throws(() => zmq.socket('sub', { backlog: -5 }), { code: 'ERR_OUT_OF_RANGE' })
  })

  it('can be subclassed, with and without class syntax', async () => {
    function Legacy(this: zmq.Socket, type: string): void {
      Reflect.apply(zmq.Socket, this, [type])
    }
    inherits(Legacy, zmq.Socket)
    const pull = Reflect.construct(Legacy, ['pull']) as zmq.Socket
    const push = new (class extends zmq.Socket {})('push')
    join(pull, push)
    push.send('inherited')
    assert.deepEqual(await collect(pull, 1), ['inherited'])
    assert.ok(pull.close().closed && push.close() instanceof zmq.Socket)
  })

  it('accept options by number, by name and as properties, and keep user-defined properties', () => {
    const pub = socket('pub', { identity: Buffer.from('kernel'), own: 1, backlog: 30 })
    assert.deepEqual([pub.identity, pub.own, pub.getsockopt('backlog')], ['kernel', 1, 30])
    assert.equal(pub.setsockopt(zmq.ZMQ_IPV4ONLY, 0).getsockopt(zmq.ZMQ_IPV6), 1)
    assert.equal(pub.getsockopt(zmq.ZMQ_EVENTS), zmq.ZMQ_POLLOUT)
    assert.throws(() => pub.getsockopt('nothing' as 'rate'), { code: 'ERR_INVALID_ARG_VALUE' })
  })

  it('truncate fractional option values, and warn if Context.setMaxThreads is called too late', async () => {
    assert.equal(socket('req', { reconnect_ivl: 150.5 }).reconnect_ivl, 150)
    const [before, warning] = [zmq.Context.getMaxThreads(), nextWarning()]
    zmq.Context.setMaxThreads(before + 2)
    assert.deepEqual([zmq.Context.getMaxThreads(), czmq.context.ioThreads], [before + 2, before])
    assert.match(await warning, /^Setting ioThreads has no effect/)
    zmq.Context.setMaxThreads(before)
  })

  it('encrypt with CURVE', async () => {
    const [server, client] = [zmq.curveKeypair(), zmq.curveKeypair()]
    const pull = socket('pull', { curve_server: 1, curve_secretkey: Buffer.from(server.secret) })
    const push = socket('push', { curve_serverkey: server.public })
    Object.assign(push, { curve_publickey: client.public, curve_secretkey: client.secret })
    join(pull, push)
    push.send('secret')
    assert.deepEqual([pull.mechanism, await collect(pull, 1)], [2, ['secret']])
  })

  it('report bind and unbind by events and callbacks', async () => {
    const rep = socket('rep')
    assert.deepEqual(await once(rep.bind('tcp://127.0.0.1:*'), 'bind'), ['tcp://127.0.0.1:*'])
    const address = String(rep.last_endpoint)
    const error = await new Promise<Error | undefined>((resolve) => socket('rep').bind(address, resolve))
    assert.match(String(error?.message), /^Address (already )?in use$/)
    await once(socket('rep').bind(address), 'error')
    assert.deepEqual(await once(rep.unbind(address), 'unbind'), [address])
  })

  it('emit monitor events, even if monitor() is called just after bind() or connect()', async () => {
    const [rep, req] = [socket('rep').bind('tcp://127.0.0.1:*').monitor(), socket('req')]
    const address = String(rep.last_endpoint)
    const events = [once(rep, 'listen'), once(rep, 'accept'), once(req.connect(address).monitor(), 'connect')]
    for (const each of await Promise.all(events)) assert.equal(each[1], address)
    const failed = once(
      req
        .unmonitor()
        .monitor()
        .bind(address, () => undefined),
      'bind_error',
    )
    const [errno, , error] = (await failed) as [number, string, NodeJS.ErrnoException]
    assert.deepEqual([errno, error.code], [error.errno, 'EADDRINUSE'])
    rep.unmonitor()
    req.unmonitor()
  })

  it('still deliver pending messages after close().unmonitor(), without affecting other sockets', async () => {
    const { code, stdout, stderr } = await runCode(`
      import { once } from 'node:events'
      import { socket } from '$src/v5-compat.ts'
      const pull = socket('pull')
      const address = 'tcp://127.0.0.1:${await freePort('tcp')}'
      const push = socket('push', { reconnect_ivl: 1 }).monitor().connect(address).send('late')
      const other = socket('push', { reconnect_ivl: 1, linger: 0 }).monitor().connect(address)
      push.close().unmonitor()
      for (let retry = 0; retry < 10; retry++) await once(other, 'connect_retry')
      other.close().unmonitor()
      console.log(String(await once(pull.bindSync(address), 'message')))
      pull.close()
    `)
    assert.deepEqual([code, stdout, stderr], [0, 'late\n', ''])
  })

  it('keep the process alive while messages are queued, and no longer', async () => {
    const { code, stdout, stderr } = await runCode(`
      import { socket } from '$src/v5-compat.ts'
      const [idle, busy] = ['idle', 'busy'].map((name) =>
        socket('push', { linger: 0 }).bindSync('inproc://' + name).send(name, 0, () => console.log(name)),
      )
      setTimeout(() => {
        globalThis.peers = ['idle', 'busy'].map((name) => socket('pull').connect('inproc://' + name).unref())
        busy.send('more')
      }, 20).unref()
    `)
    assert.deepEqual([code, stdout, stderr], [0, 'busy\nidle\n', ''])
  })

  it('that can receive keep the process alive until unref(), even while paused', async () => {
    const { code, stdout, stderr } = await runCode(`
      import { socket } from '$src/v5-compat.ts'
      const sockets = [socket('pull').monitor(), socket('sub').pause(), socket('pub').ref()]
      socket('pub').bindSync('tcp://127.0.0.1:*')
      const timer = setInterval(() => {
        console.log(sockets.shift().unref().type)
        if (sockets.length === 0) clearInterval(timer)
      }, 20).unref()
    `)
    assert.deepEqual([code, stdout, stderr], [0, 'pull\nsub\npub\n', ''])
  })
})
