import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { decodeKey } from '../../src/certificates/curve-keys.ts'
import { C, type Zauth, zauth, zctx, zmq, zsock } from '../../src/index.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { passes } from './connections.ts'

const REJECTION_WAIT_MS = 250
const DEADLINE_MS = 30_000

/** Follows CZMQ 4's self-test of zauth step by step, with zsocks in CZMQ's global context. */
describe('zauth, as in the self-test of CZMQ 4:', () => {
  let auth: Zauth
  let folder: string

  beforeEach(() => {
    folder = temporaryFolder()
    auth = zauth.new(zctx.global())
  })

  afterEach(() => {
    zauth.destroy(auth)
  })

  type SetUp = (server: zsock.Zsock, client: zsock.Zsock) => void
  const connects = (expected: boolean, setUp: SetUp): boolean => {
    using server = zsock.new(zmq.PUSH)
    using client = zsock.new(zmq.PULL)
    zsock.setSndtimeo(server, expected ? DEADLINE_MS : REJECTION_WAIT_MS)
    setUp(server, client)
    const port = zsock.bind(server, 'tcp://127.0.0.1:*')
    zsock.connect(client, `tcp://127.0.0.1:${port}`)
    return passes(server, client, expected)
  }

  const plain =
    (password: string): SetUp =>
    (server, client) => {
      zsock.setPlainServer(server, 1)
      zsock.setPlainUsername(client, 'admin')
      zsock.setPlainPassword(client, password)
    }

  const serverKeys = zmq.curveKeypair()
  const clientKeys = zmq.curveKeypair()
  const curve: SetUp = (server, client) => {
    zsock.setZapDomain(server, 'global')
    zsock.setCurveServer(server, 1)
    zsock.setCurveSecretkey(server, serverKeys.secretKey)
    zsock.setCurvePublickey(client, clientKeys.publicKey)
    zsock.setCurveSecretkey(client, clientKeys.secretKey)
    zsock.setCurveServerkey(client, serverKeys.publicKey)
  }

  const saveClient = () => {
    mkdirSync(join(folder, 'curve'), { recursive: true })
    const certificate = C.zcert_new_from(decodeKey(clientKeys.publicKey), decodeKey(clientKeys.secretKey))
    C.zcert_save_public(certificate, join(folder, 'curve', 'mycert.txt'))
    C.zcert_destroy([certificate])
  }
  const domain: SetUp = (server) => zsock.setZapDomain(server, 'global')

  it('without a domain, all clients are accepted', () => assert.ok(connects(true, () => {})))

  it('with a domain, clients are accepted unless their address is denied', () => {
    assert.ok(connects(true, domain))
    zauth.deny(auth, '127.0.0.1')
    assert.ok(!connects(false, domain))
    zauth.allow(auth, '127.0.0.1')
    assert.ok(connects(true, domain))
  })

  it('PLAIN accepts a user whose password is in the file', () => {
    assert.ok(!connects(false, plain('Password')))
    const file = join(folder, 'password-file')
    writeFileSync(file, 'admin=Password\n')
    zauth.configurePlain(auth, '*', file)
    assert.ok(connects(true, plain('Password')))
    assert.ok(!connects(false, plain('Bogus')))
  })

  it('CURVE accepts any key with CURVE_ALLOW_ANY', () => {
    assert.ok(!connects(false, curve))
    zauth.configureCurve(auth, '*', zauth.CURVE_ALLOW_ANY)
    assert.ok(connects(true, curve))
  })

  it('CURVE accepts a client whose certificate is in the directory', () => {
    zauth.configureCurve(auth, '*', join(folder, 'curve'))
    assert.ok(!connects(false, curve))
    saveClient()
    assert.ok(connects(true, curve))
  })

  it('a denied address is accepted after zauth.destroy', () => {
    zauth.deny(auth, '127.0.0.1')
    zauth.destroy(auth)
    assert.ok(connects(true, domain))
  })
})
