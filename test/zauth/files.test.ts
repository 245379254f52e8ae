import assert from 'node:assert/strict'
import { once } from 'node:events'
import { chmodSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { decodeKey } from '../../src/certificates/curve-keys.ts'
import {
  C,
  type Zauth,
  type Zctx,
  type Zsocket,
  zauth,
  zcert,
  zcertstore,
  zctx,
  zmq,
} from '../../src/index.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { askerOf, receiveReply, sendRequest } from './client.ts'

describe('zauth', () => {
  let context: Zctx
  let auth: Zauth
  let asker: Zsocket
  let folder: string

  beforeEach(() => {
    folder = temporaryFolder()
    context = zctx.new()
    auth = zauth.new(context)
    asker = askerOf(context)
  })

  afterEach(() => {
    zctx.destroy(context)
  })

  const comesIn = (...credentials: (string | Uint8Array)[]) => {
    sendRequest(asker, '1.0', 'id', '', '::1', '', ...credentials)
    return String(receiveReply(asker)?.[2]) === '200'
  }
  const plain = (user: string, password: string) => comesIn('PLAIN', user, password)
  const curve = (publicKey: string) => comesIn('CURVE', decodeKey(publicKey))

  it('follows changes to a password file', () => {
    const file = join(folder, 'passwords')
    zauth.configurePlain(auth, '*', file)
    assert.ok(!plain('user', 'one'))
    writeFileSync(file, 'user=one\n')
    assert.ok(plain('user', 'one'))
    writeFileSync(file, 'user=two\n')
    assert.ok(!plain('user', 'one'))
    assert.ok(plain('user', 'two'))
    writeFileSync(`${file}.new`, 'user=six\n')
    renameSync(`${file}.new`, file)
    assert.ok(plain('user', 'six'))
    rmSync(file)
    assert.ok(!plain('user', 'six'))
    mkdirSync(file)
    assert.ok(!plain('user', 'six'))
  })

  it('refuses a world-readable or world-writable password file with refuseExposed', () => {
    const file = join(folder, 'passwords')
    writeFileSync(file, 'user=one\n', { mode: 0o640 })
    zauth.configurePlain(auth, '*', file, { refuseExposed: true })
    assert.ok(plain('user', 'one'))
    for (const mode of [0o644, 0o602]) {
      chmodSync(file, mode)
      assert.ok(!plain('user', 'one'), mode.toString(8))
      assert.throws(() => zauth.configurePlain(auth, '*', file, { refuseExposed: true }), {
        name: 'CzmqError',
        code: 'ERR_CZMQ_EXPOSED',
      })
    }
    chmodSync(file, 0o600)
    assert.ok(plain('user', 'one'))
    chmodSync(file, 0o644)
    zauth.configurePlain(auth, '*', file)
    assert.ok(plain('user', 'one'))
    assert.throws(() => zauth.configurePlain(auth, '*', file, { refuseExpose: true } as never), {
      code: 'ERR_INVALID_ARG_VALUE',
    })
  })

  it("reads CZMQ's password file format", () => {
    const file = join(folder, 'passwords')
    const users: [string, string][] = [
      ['admin', 'Password'],
      [' spaces ', ' around '],
      ['equals', 'a=b=c'],
      ['ü', 'ö'],
      ['empty', ''],
      ['last', 'line'],
    ]
    const lines = users.map((each) => each.join('='))
    writeFileSync(file, ['# comment', '#x=y', '=nobody', 'no equals', '', ...lines].join('\n'))
    const table = C.zhash_new()
    C.zhash_load(table, file)
    assert.equal(Number(C.zhash_size(table)), users.length)
    C.zhash_save(table, `${file}.saved`)
    C.zhash_destroy([table])
    for (const each of [file, `${file}.saved`]) {
      zauth.configurePlain(auth, '*', each)
      for (const [user, password] of users) assert.ok(plain(user, password), user)
      for (const user of ['#x', '', 'no equals', '# comment']) assert.ok(!plain(user, 'y'), user)
    }
  })

  it('warns about files in a certificate directory that are not certificates', async () => {
    const directory = join(folder, 'clients')
    mkdirSync(directory)
    writeFileSync(join(directory, 'ada'), 'metadata\n\tname = "Ada"\n')
    const warned = once(process, 'warning')
    zauth.configureCurve(auth, '*', directory)
    const [warning] = await warned
    assert.match(warning.message, /clients[/\\]ada' is not a certificate: line 2 is indented with a tab/)
    assert.equal(warning.code, 'CZMQ_AUTHENTICATION')
  })

  it('follows changes to a certificate directory', () => {
    const directory = join(folder, 'clients')
    const [one, two] = [zmq.curveKeypair(), zmq.curveKeypair()]
    const save = (keys: typeof one, name: string) => {
      const certificate = C.zcert_new_from(decodeKey(keys.publicKey), decodeKey(keys.secretKey))
      C.zcert_save_public(certificate, join(directory, name))
      C.zcert_destroy([certificate])
    }
    zauth.configureCurve(auth, '*', directory)
    assert.ok(!curve(one.publicKey))
    mkdirSync(join(directory, 'below'), { recursive: true })
    save(one, 'one')
    assert.ok(curve(one.publicKey))
    save(two, 'one')
    assert.ok(!curve(one.publicKey))
    assert.ok(curve(two.publicKey))
    save(one, 'below/one')
    assert.ok(curve(one.publicKey))
    writeFileSync(join(directory, 'bad'), 'nonsense')
    chmodSync(join(directory, 'bad'), 0)
    assert.ok(curve(one.publicKey))
    rmSync(directory, { recursive: true })
    assert.ok(!curve(one.publicKey))
  })

  it('takes a snapshot of a zcertstore', () => {
    const store = zcertstore.new(null)
    const certificate = zcert.new()
    const key = zcert.publicTxt(certificate)
    zcert.setMeta(certificate, 'Name', 'client')
    zcertstore.insert(store, certificate)
    zauth.configureCurve(auth, '*', store)
    zcertstore.destroy(store)
    sendRequest(asker, '1.0', 'id', '', '::1', '', 'CURVE', decodeKey(key))
    assert.match(String(receiveReply(asker)?.[5]), /Name.*client/s)
    assert.ok(!curve(zmq.curveKeypair().publicKey))
  })

  it('replaces the CURVE configuration on each call of configureCurve', () => {
    const { publicKey } = zmq.curveKeypair()
    zauth.configureCurve(auth, '*', zauth.CURVE_ALLOW_ANY)
    assert.ok(curve(publicKey))
    zauth.configureCurve(auth, '*', join(folder, 'nowhere'))
    assert.ok(!curve(publicKey))
    zauth.configureCurve(auth, '*', [publicKey])
    assert.ok(curve(publicKey))
    zauth.configureCurve(auth, '*', [])
    assert.ok(!curve(publicKey))
  })
})
