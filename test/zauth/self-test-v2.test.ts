import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { decodeKey } from '../../src/certificates/curve-keys.ts'
import { C, type Zauth, type Zctx, zauth, zctx, zmq, zsocket } from '../../src/index.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { connects, pair } from './connections.ts'

/** Follows CZMQ 2's self-test of zauth step by step, in a private context. */
describe('zauth, as in the self-test of CZMQ 2:', () => {
  let context: Zctx
  let auth: Zauth
  let folder: string

  beforeEach(() => {
    folder = temporaryFolder()
    context = zctx.new()
    auth = zauth.new(context)
  })

  afterEach(() => {
    zctx.destroy(context)
  })

  const null_ = (expected: boolean, domain?: string) => {
    const sockets = pair(context)
    if (domain !== undefined) zsocket.setZapDomain(sockets.server, domain)
    return connects(context, sockets, expected)
  }

  const plain = (expected: boolean, password: string) => {
    const sockets = pair(context)
    zsocket.setPlainServer(sockets.server, 1)
    zsocket.setPlainUsername(sockets.client, 'admin')
    zsocket.setPlainPassword(sockets.client, password)
    return connects(context, sockets, expected)
  }

  const server = zmq.curveKeypair()
  const client = zmq.curveKeypair()

  const curve = (expected: boolean) => {
    const sockets = pair(context)
    zsocket.setCurveServer(sockets.server, 1)
    zsocket.setCurveSecretkey(sockets.server, server.secretKey)
    zsocket.setCurvePublickey(sockets.client, client.publicKey)
    zsocket.setCurveSecretkey(sockets.client, client.secretKey)
    zsocket.setCurveServerkey(sockets.client, server.publicKey)
    return connects(context, sockets, expected)
  }

  it('a connection without a domain is always accepted', () => assert.ok(null_(true)))

  it('a connection with a domain is accepted by default', () => assert.ok(null_(true, 'global')))

  it('a denied address is rejected until it is allowed', () => {
    zauth.deny(auth, '127.0.0.1')
    assert.ok(!null_(false, 'global'))
    zauth.allow(auth, '127.0.0.1')
    assert.ok(null_(true, 'global'))
  })

  it('PLAIN needs a password file and the right password', () => {
    assert.ok(!plain(false, 'Password'))
    const file = join(folder, 'password-file')
    writeFileSync(file, 'admin=Password\n')
    zauth.configurePlain(auth, '*', file)
    assert.ok(plain(true, 'Password'))
    assert.ok(!plain(false, 'Bogus'))
  })

  it('CURVE rejects all keys until CURVE_ALLOW_ANY is configured', () => {
    assert.ok(!curve(false))
    zauth.configureCurve(auth, '*', zauth.CURVE_ALLOW_ANY)
    assert.ok(curve(true))
  })

  it("CURVE needs the client's certificate in its directory", () => {
    zauth.configureCurve(auth, '*', join(folder, 'curve'))
    mkdirSync(join(folder, 'curve'))
    assert.ok(!curve(false))
    const certificate = C.zcert_new_from(decodeKey(client.publicKey), decodeKey(client.secretKey))
    assert.ok(certificate)
    C.zcert_save_public(certificate, join(folder, 'curve', 'mycert.txt'))
    C.zcert_destroy([certificate])
    assert.ok(curve(true))
  })

  it('all connections are accepted after destroy', () => {
    zauth.deny(auth, '127.0.0.1')
    zauth.destroy(auth)
    assert.ok(null_(true, 'global'))
  })
})
