import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'
import { freshFolder } from '../helpers/folder.ts'

const REFUSED = 'ERR_INVALID_ARG_VALUE'
const SETUP = `
  import { EventEmitter } from 'node:events'
  import * as czmq from '$src/index.ts'
  const { Socket, zauth, zcert, zpoller, zsock, zstr } = czmq
  const [pull, push] = [zsock.newPull('inproc://news'), zsock.newPush('inproc://news')]
  const auth = new czmq.Authenticator()
  const store = new czmq.CertificateStore()
  const [a, b, key] = ['10.0.0.1', '10.0.0.2', czmq.Certificate.generate().publicKey]
  const promise = Promise.resolve({})
  const there = 'inproc://there'
  const dealer = () => new czmq.Dealer({ linger: 0 })
  const connected = () => { const socket = dealer(); socket.connect(there); return socket }
  const unused = () => 'inproc://' + crypto.randomUUID()\n`

describe('input that a call would ignore', () => {
  const folder = freshFolder()

  /** Makes the calls in a new process, because they leave sockets open. `expected` is the code of their errors. */
  async function assertErrors(calls: string[], expected: string): Promise<void> {
    const steps = calls.map(
      (each) => `try { await ${each}; console.log() } catch ({ code }) { console.log(code) }`,
    )
    const { stdout, stderr } = await runCode(`${SETUP}${steps.join('\n')}\nprocess.exit()`, { cwd: folder() })
    const lines = stdout.split('\n')
    assert.equal(stderr, '')
    for (const [index, call] of calls.entries()) assert.equal(lines[index], expected, call)
  }

  it('is refused if it is a further address, key, string or buffer', () =>
    assertErrors(
      [
        'auth.deny(a, b)',
        'auth.deny(a, 24)',
        'auth.deny(a, undefined, [b])',
        `auth.allow(b, { domain: 'shop' })`,
        `auth.allow(b, a, { domain: 'shop' })`,
        'zauth.allow(auth.handle, b, a, a)',
        'zauth.deny(auth.handle, a, b, null)',
        `zauth.configureCurve(auth.handle, '*', [key], key)`,
        `zauth.configureCurve(auth.handle, '*', [key], [key])`,
        'store.remove(key, key)',
        `zstr.send(push, 'topic', 'body')`,
        `zstr.send(push, '93% full', Buffer.from('a'), Buffer.from('b'))`,
        `zcert.setMeta(zcert.new(), 'roles', 'guest', 'admin')`,
        `zcert.saveSecret(zcert.new(), 'key-%s', 'name')`,
        `zstr.send(push, 'topic', 'body', Buffer.from('a'))`,
        `zstr.send(push, 'text', 1)`,
      ],
      REFUSED,
    ))

  it('is accepted if forEach, a mapper or an emitter has passed it', () =>
    assertErrors(
      [
        '[a].forEach(auth.deny, auth)',
        'new Set([a]).forEach(auth.deny, auth)',
        'new URLSearchParams({ guest: a }).forEach(auth.deny, auth)',
        `auth.deny(a, 'guest', { guest: a })`,
        'auth.deny(a, undefined)',
        'store.remove(key, 0)',
        `zcert.save(zcert.new(), 'a%20b', { overwrite: true })`,
        'new Set([key]).forEach(store.remove, store)',
        `new Map([['name', 'text']]).forEach(zstr.send.bind(null, push))`,
        `new EventEmitter().on('add', zstr.send.bind(null, push)).emit('add', 'file', { size: 1 })`,
        `zstr.send(push, 'text', false)`,
        `['key'].forEach(zcert.save.bind(null, zcert.new()))`,
      ],
      '',
    ))

  it('is refused if it is a further endpoint, callback, routing id, frame or reader', () =>
    assertErrors(
      [
        `dealer().connect(there, 'inproc://second')`,
        `dealer().connect(there, { routingId: 'peer' })`,
        `connected().disconnect(there, 'inproc://second')`,
        `dealer().bind(unused(), 'inproc://second')`,
        'dealer().bind(unused(), () => {})',
        `dealer().bindSync(unused(), 'inproc://second')`,
        `connected().unbind(there, 'inproc://second')`,
        `connected().unbindSync(there, 'inproc://second')`,
        `connected().trySend('topic', 'body')`,
        'zpoller.add(zpoller.new(), pull, push)',
        'zpoller.remove(zpoller.new(pull, push), pull, push)',
      ],
      REFUSED,
    ))

  it('is accepted if a socket method or zpoller.add is a callback', () =>
    assertErrors(
      [
        '[there].forEach(Socket.prototype.connect, dealer())',
        'new Set([there]).forEach(Socket.prototype.connect, dealer())',
        `new Map([['inproc://key', there]]).forEach(Socket.prototype.connect, dealer())`,
        `dealer().connect(there, { name: 'peer' })`,
        'dealer().connect(there, { routingId: undefined })',
        `connected().unbind(there, 'SIGUSR2', 12)`,
        'dealer().bind(unused(), 0)',
        `['text'].forEach(czmq.Dealer.prototype.trySend, connected())`,
        '[pull, push].forEach(zpoller.add.bind(null, zpoller.new()))',
        `new czmq.Router({ linger: 0 }).connect('tcp://127.0.0.1:9', { routingId: 'peer' })`,
        `new czmq.Router({ linger: 0, immediate: true }).connect('tcp://127.0.0.1:9')`,
        `new czmq.Router({ linger: 0, immediate: true }).connect(there, { routingId: 'peer' })`,
        'connected().sendJson({})',
        'connected().sendJson(new Map())',
        `connected().sendJson(Object.assign(Promise.resolve(), { toJSON: () => 'text' }))`,
      ],
      '',
    ))

  it('is refused if it is an option overwrite that is not a boolean', () =>
    assertErrors([`zcert.save(zcert.new(), 'key', { overwrite: 'no' })`], 'ERR_INVALID_ARG_TYPE'))

  for (const type of ['Router', 'Stream'])
    it(`is refused if it is the routing id of a ${type} with immediate`, () => {
      const connect = `new czmq.${type}({ linger: 0, immediate: true }).connect('tcp://127.0.0.1:9', { routingId: 'peer' })`
      return assertErrors([connect], REFUSED)
    })

  for (const call of [
    'connected().sendJson(promise)',
    'new czmq.Pull(promise)',
    `czmq.context.socket(czmq.zmq.PULL, promise)`,
    `(auth.close(), new czmq.Authenticator(promise).close())`,
    'new czmq.Gossip(promise).close()',
    `czmq.Certificate.generate().save('key', promise)`,
    `zcert.save(zcert.new(), 'key', promise)`,
    `(await import('$src/v5-compat.ts')).createSocket('pull', promise).close()`,
  ])
    it(`is refused if it is a promise: ${call}`, () => assertErrors([call], REFUSED))
})
