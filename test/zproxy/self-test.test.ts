import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  type Zauth,
  type Zproxy,
  type Zsock,
  zauth,
  zctx,
  zmq,
  zpoller,
  zproxy,
  zsock,
  zstr,
} from '../../src/index.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { isRefusal } from '../helpers/refusal.ts'

/** Milliseconds to wait for a message that should pass, and for one that should not. */
const DEADLINE_MS = 30_000
const REJECTION_WAIT_MS = 250

/** Follows the authentication part of CZMQ 4's self-test of zproxy. The rest is in zproxy.test.ts. */
describe('zproxy, as in the self-test of CZMQ 4:', () => {
  let proxy: Zproxy
  let auth: Zauth | null
  let folder: string

  beforeEach(() => {
    folder = temporaryFolder()
    proxy = zproxy.new()
    auth = null
  })
  afterEach(() => {
    if (auth) zauth.destroy(auth)
    zproxy.destroy(proxy)
  })

  type SetUp = (client: Zsock) => void

  /** Whether a message passes from a client of the front-end to one of the back-end. */
  function connects(
    expected: boolean,
    setUpFaucet: SetUp = () => {},
    setUpSink: SetUp = setUpFaucet,
  ): boolean {
    const front = zproxy.frontend(proxy, zmq.PULL, 'tcp://127.0.0.1:*')
    const back = zproxy.backend(proxy, zmq.PUSH, 'tcp://127.0.0.1:*')
    using faucet = zsock.new(zmq.PUSH)
    using sink = zsock.new(zmq.PULL)
    using poller = zpoller.new(sink)
    // A rejected client would otherwise fail the process
    zsock.setLinger(faucet, 0)
    setUpFaucet(faucet)
    setUpSink(sink)
    zsock.setSndtimeo(faucet, expected ? DEADLINE_MS : REJECTION_WAIT_MS)
    zsock.connect(faucet, `tcp://127.0.0.1:${front}`)
    zsock.connect(sink, `tcp://127.0.0.1:${back}`)
    try {
      zstr.send(faucet, 'Hello')
    } catch (error) {
      if (isRefusal(error)) return false
      throw error
    }
    return (
      zpoller.wait(poller, expected ? DEADLINE_MS : REJECTION_WAIT_MS) === sink && zstr.recv(sink) === 'Hello'
    )
  }

  function authenticate(): Zauth {
    auth = zauth.new(zctx.global())
    return auth
  }

  function inDomain(): void {
    zproxy.domain(proxy, 'frontend', 'global')
    zproxy.domain(proxy, 'backend', 'global')
  }

  const plain: (password: string) => SetUp = (password) => (client) => {
    zsock.setPlainUsername(client, 'admin')
    zsock.setPlainPassword(client, password)
  }

  it('without an authenticator or a domain, all clients are accepted', () => {
    assert.ok(connects(true))
    authenticate()
    assert.ok(connects(true))
  })

  it('with a domain, clients are accepted unless their address is denied', () => {
    const policy = authenticate()
    inDomain()
    assert.ok(connects(true))
    zauth.deny(policy, '127.0.0.1')
    assert.ok(!connects(false))
    zauth.allow(policy, '127.0.0.1')
    assert.ok(connects(true))
  })

  it('PLAIN accepts a user whose password is in the file', () => {
    const policy = authenticate()
    inDomain()
    zproxy.plain(proxy, 'frontend')
    zproxy.plain(proxy, 'backend')
    assert.ok(!connects(false, plain('Password')), 'there is no file')
    const file = join(folder, 'password-file')
    writeFileSync(file, 'admin=Password\n')
    zauth.configurePlain(policy, '*', file)
    assert.ok(connects(true, plain('Password')))
    assert.ok(!connects(false, plain('Bogus')))
  })

  it('CURVE accepts the clients that zauth allows', () => {
    const policy = authenticate()
    const server = zmq.curveKeypair()
    const client = zmq.curveKeypair()
    inDomain()
    zproxy.curve(proxy, 'frontend', server.publicKey, server.secretKey)
    zproxy.curve(proxy, 'backend', server.publicKey, server.secretKey)
    const curve: SetUp = (socket) => {
      zsock.setCurvePublickey(socket, client.publicKey)
      zsock.setCurveSecretkey(socket, client.secretKey)
      zsock.setCurveServerkey(socket, server.publicKey)
    }
    assert.ok(!connects(false, curve), 'nobody is known')
    zauth.configureCurve(policy, '*', '*')
    assert.ok(connects(true, curve))
    assert.ok(!connects(false), 'a client without keys')
  })
})
