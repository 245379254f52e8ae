import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { zauth, zcert, zctx, zmq, zmsg, zsocket, zstr } from '../../src/index.ts'
import { collectWarnings } from '../helpers/warnings.ts'

describe('a path of zauth that cannot be read', () => {
  let folder: string
  let context: zctx.Zctx
  let auth: zauth.Zauth
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'czmq-paths-'))
    context = zctx.new()
    zctx.setLinger(context, 0)
    auth = zauth.new(context)
  })
  afterEach(() => {
    context.destroy()
    rmSync(folder, { recursive: true })
  })

  /** Returns the warnings that `action` emits before it returns. */
  function collectAtOnce(action: () => void): string[] {
    const messages: string[] = []
    const listener = ({ message }: Error) => messages.push(message)
    process.on('warning', listener)
    action()
    process.off('warning', listener)
    return messages
  }

  /** Waits until the authenticator has answered a request. */
  function ask(mechanism: string, ...credentials: Buffer[]): string | null {
    using socket = zsocket.new(context, zmq.REQ)
    zsocket.connect(socket, 'inproc://zeromq.zap.01')
    const request = zmsg.new()
    for (const each of ['1.0', '1', 'global', '127.0.0.1', '', mechanism]) zmsg.addstr(request, each)
    for (const each of credentials) zmsg.addmem(request, each)
    zmsg.send(request, socket)
    return zstr.recvx(socket)?.[2] ?? null
  }

  /** Waits for a further warning of the thread, which arrives after all its earlier ones. */
  async function awaitMarker(): Promise<void> {
    const file = join(folder, 'marker')
    writeFileSync(file, 'not a line of passwords\n')
    zauth.configurePlain(auth, 'marker', file)
    while (!String(await once(process, 'warning')).includes(file));
  }

  const cases = {
    'a missing directory': [() => undefined, 'CURVE', /directory of clients .*path' does not exist/],
    'a file as the directory': [(path: string) => writeFileSync(path, ''), 'CURVE', /ENOTDIR/],
    'a missing password file': [() => undefined, 'PLAIN', /no user can connect: ENOENT/],
    'a directory as the password file': [
      (path: string) => mkdirSync(path),
      'PLAIN',
      /no user can connect: EISDIR/,
    ],
  } as const
  for (const [name, [prepare, mechanism, expected]] of Object.entries(cases)) {
    it(`is reported once, without the event loop: ${name}`, async () => {
      const path = join(folder, 'path')
      prepare(path)
      const configure = mechanism === 'CURVE' ? zauth.configureCurve : zauth.configurePlain
      const credentials =
        mechanism === 'CURVE' ? [Buffer.alloc(32, 7)] : [Buffer.from('ada'), Buffer.from('a')]
      const warnings = await collectWarnings(async () => {
        assert.match(collectAtOnce(() => configure(auth, '*', path)).join(), expected)
        assert.equal(ask(mechanism, ...credentials), '300')
        await awaitMarker()
      })
      const own = warnings.filter(({ message }) => message.includes(path))
      assert.deepEqual(
        own.map(({ code }) => code),
        ['CZMQ_AUTHENTICATION'],
      )
    })
  }

  it('may be created later', async () => {
    const path = join(folder, 'later')
    await collectWarnings(() => zauth.configureCurve(auth, '*', path))
    using ada = zcert.new()
    mkdirSync(path)
    zcert.savePublic(ada, join(path, 'ada'))
    assert.equal(ask('CURVE', zcert.publicKey(ada)), '200')
    assert.deepEqual(
      collectAtOnce(() => zauth.configureCurve(auth, '*', path)),
      [],
    )
  })
})
