import assert from 'node:assert/strict'
import { Certificate, curveClient, Dealer, Router } from 'czmq'
import { getBinding } from '../../src/client/proxy.ts'
import {
  AccessDenied,
  AUTHENTICATOR,
  call,
  current,
  type Daemon,
  expose,
  invoke,
  method,
  NAMESERVER,
  SessionExpired,
} from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

class Desk {
  #count = 0

  @method count(): number {
    return ++this.#count
  }

  @method open(): object {
    return expose({ count: () => this.count() })
  }

  @method async *read(): AsyncGenerator<string> {
    yield 'private'
  }

  @method use(desk: object): Promise<unknown> {
    return invoke(desk, 'count')
  }
}

describe('a client of a daemon', () => {
  const { daemon: start, context, also } = useFixtures()
  const [certificate, ada, eve] = [Certificate.generate(), Certificate.generate(), Certificate.generate()]

  async function serve(options: Parameters<typeof start>[0] = {}): Promise<Daemon> {
    const daemon = await start({ grace: 0, ...options })
    daemon.provide('com.foo.desk', Desk, { instance: 'session' })
    return daemon
  }

  /** Returns a function that sends a command, and resolves to the header of its reply. */
  function connect({ address }: Daemon, client?: Certificate, hops: string[] = []) {
    const socket = also(new Dealer({ linger: 0 }))
    if (client) curveClient(socket, { serverKey: certificate.publicKey, certificate: client })
    socket.connect(address)
    return async (command: string, header: object) => {
      await socket.send([...hops, '', command, JSON.stringify(header)])
      for (;;) {
        const [, reply, json] = (await socket.receive()).slice(hops.length).map(String)
        if (['OK', 'FAIL', 'ITEM', 'END'].includes(reply ?? '')) return JSON.parse(json ?? '')
      }
    }
  }
  const hello = { version: '2.0' }
  const request = (name: string, more: object) => ({ interface: 'com.foo.desk', method: name, ...more })
  const pass = (id: number, address: string) =>
    request('use', { id, args: [{ $: 'ref', v: { proxy: `com.foo.desk@${address}` } }] })
  /** Like a host name, 127.1 is known to be local only after a lookup. */
  const toHostName = ({ address }: Daemon): string => address.replace('127.0.0.1', '127.1')

  it('can neither resume nor replace the session of another key', async () => {
    const daemon = await serve({ certificate })
    const { session_id } = await connect(daemon, ada)('HELLO', hello)
    const other = await connect(daemon, eve)('HELLO', { ...hello, session_id })
    assert.equal(other.resumed, false)
    assert.notEqual(other.session_id, session_id)
    assert.equal((await connect(daemon, ada)('HELLO', { ...hello, session_id })).resumed, true)
  })

  it('cannot use the ZeroJSON 1.0 session of another key', async () => {
    const daemon = await serve({ certificate })
    const { session_id } = await connect(daemon, ada)('CALL', request('count', {}))
    const count = (client: Certificate) => connect(daemon, client)('CALL', request('count', { session_id }))
    assert.equal((await count(eve)).code, new SessionExpired('').code)
    assert.equal((await count(ada)).result, 2)
  })

  it('cannot call an object that another session has received', async () => {
    const daemon = await serve()
    const [owner, other] = [connect(daemon), connect(daemon)]
    for (const ask of [owner, other]) await ask('HELLO', hello)
    const { result } = await owner('CALL', request('open', { id: 1 }))
    const count = { id: 2, object: result.v.object, method: 'count' }
    assert.notEqual((await other('CALL', count)).code, 0)
    assert.equal((await owner('CALL', count)).result, 1)
  })

  it('cannot read a stream that another session has received', async () => {
    const daemon = await serve()
    const [owner, other] = [connect(daemon), connect(daemon)]
    for (const ask of [owner, other]) await ask('HELLO', hello)
    const { result } = await owner('CALL', request('read', { id: 1 }))
    const next = { id: result.v.stream, from: 0, credit: 1 }
    assert.equal((await other('NEXT', next)).error, 'The stream has ended')
    assert.deepEqual((await owner('NEXT', next)).values, ['private'])
  })

  it('provides no interfaces to the daemon', async () => {
    const daemon = also(new Router({ linger: 0 }))
    const desk = context().connect<Desk>(await daemon.bind('tcp://127.0.0.1:*'), 'com.foo.desk')
    // The call only opens the connection, and gets no reply
    desk.count().catch(() => {})
    for (;;) {
      const [peer = '', , command, json] = await daemon.receive()
      const header = JSON.parse(String(json))
      const send = (name: string, body: object) => daemon.send([peer, '', name, JSON.stringify(body)])
      if (String(command) === 'HELLO')
        await send('OK', { code: 0, session_id: header.session_id, boot: 'one' })
      else if (String(command) === 'CALL') await send('CALL', request('count', { id: 77 }))
      else if (header.id === 77) return assert.equal(header.error, 'A client provides no interfaces')
    }
  })

  it('cannot pass a proxy for a local address if it may be on another machine', async () => {
    const target = await serve()
    // A message with an extra routing frame has passed through a proxy, and could be from any machine
    const ask = connect(await serve({ address: 'tcp://127.0.0.1:*' }), undefined, ['hop'])
    await ask('HELLO', hello)
    assert.match((await ask('CALL', pass(1, target.address))).error, /cannot reach it itself/)
    assert.match((await ask('CALL', pass(2, toHostName(target)))).error, /leads to this machine/)
    assert.equal(target.statistics.sessions, 0)
  })

  it('cannot make a daemon with a certificate connect to a host without a key', async () => {
    const ask = connect(await serve({ certificate }), ada)
    await ask('HELLO', hello)
    assert.match((await ask('CALL', pass(1, toHostName(await serve())))).error, /has no key/)
  })

  it('learns the names of only those attributes that the rules let it read', async () => {
    const daemon = await start({ rules: [{ allow: 'call', names: ['*.total', '*.shown'] }] })
    const bank = expose({ shown: 1, hidden: 2, total: () => 3, erase: () => 4 }, { shown: {}, hidden: {} })
    daemon.provide('com.foo.bank', bank)
    const proxy = context().connect<typeof bank>(daemon.address, 'com.foo.bank')
    const { route } = getBinding(proxy)
    await assert.rejects(async () => proxy.hidden, AccessDenied)
    assert.deepEqual(route.memberNames, [])
    assert.equal(await proxy.shown, 1)
    assert.deepEqual(route.memberNames, ['.shown'])
  })

  it('is refused if validate() returns null or throws', async () => {
    const validate = (token: string) => (token === 'unknown' ? null : Promise.reject(new Error('down')))
    const desk = context().connect<Desk>(
      (await serve({ authentication: { validate } })).address,
      'com.foo.desk',
    )
    for (const token of ['unknown', 'other'])
      await assert.rejects(call(desk, { token }).count(), AccessDenied)
  })

  it('sends its token to neither a nameserver nor an authenticator', async () => {
    const [daemon, com] = [await start(), context()]
    com.token = 'ada'
    for (const [name, token] of [
      ['com.foo.it', 'ada'],
      [NAMESERVER, null],
      [AUTHENTICATOR, null],
    ] as const) {
      daemon.provide(name, { token: () => current().caller.token })
      assert.equal(await invoke(com.connect(daemon.address, name), 'token'), token)
    }
  })
})
