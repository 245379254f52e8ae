import assert from 'node:assert/strict'
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { format, inspect } from 'node:util'
import { Certificate, curveKeyPair, Pull, Push, zcert, zmq } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { freshFolder, temporaryFolder } from '../helpers/folder.ts'
import { itOnLinux, skipUnlessMounting } from '../helpers/linux.ts'
import { isWindows } from '../helpers/system.ts'
import { itWithC } from '../helpers/tools.ts'
import { loadInC, saveInC } from '../zcert/peer.ts'

const withoutTime = (path: string) =>
  readFileSync(path, 'utf8').replace(/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d/, 'TIME')
const metadata = { name: 'Joe', email: "joe's@example.org #1", 'a/b': '%s%n' }

describe('Certificate', () => {
  const folder = freshFolder()
  const path = (name = 'cert') => join(folder(), name)

  it('is generated with a new key pair and metadata', () => {
    const one = Certificate.generate({ metadata })
    const other = Certificate.generate()
    assert.notEqual(one.publicKey, other.publicKey)
    assert.equal(zmq.curvePublic(one.secretKey ?? ''), one.publicKey)
    assert.deepEqual(one.metadata, new Map(Object.entries(metadata)))
    assert.equal(other.metadata.size, 0)
    assert.deepEqual(one.publicKeyBytes, zmq.z85Decode(one.publicKey))
    assert.deepEqual(one.secretKeyBytes, zmq.z85Decode(one.secretKey ?? ''))
  })

  it('provides keys that work for a CURVE connection', async () => {
    const server = Certificate.generate()
    const client = Certificate.generate()
    const pull = new Pull({ curveServer: true, curveSecretKey: server.secretKey })
    await pull.bind('tcp://127.0.0.1:*')
    const { publicKey: curvePublicKey, secretKey: curveSecretKey } = client
    const push = new Push({ curvePublicKey, curveSecretKey, curveServerKey: server.publicKey })
    push.connect(pull.lastEndpoint ?? '')
    await push.send('hello', { timeout: 30_000 })
    assert.equal(String(await pull.receive({ timeout: 30_000 })), 'hello')
    push.close()
    pull.close()
  })

  it('is immutable', () => {
    const certificate = Certificate.generate({ metadata })
    certificate.metadata.clear()
    certificate.publicKeyBytes.fill(0)
    certificate.secretKeyBytes?.fill(0)
    assert.equal(certificate.metadata.size, 3)
    assert.deepEqual(certificate.publicKeyBytes, zmq.z85Decode(certificate.publicKey))
    assert.throws(() => Object.assign(certificate, { publicKey: 'x' }), TypeError)
    const other = certificate.withMetadata(new Map([['role', 'admin']]))
    assert.deepEqual([...other.metadata], [['role', 'admin']])
    assert.equal(other.secretKey, certificate.secretKey)
    assert.equal(certificate.metadata.size, 3)
  })

  it('can be created from Z85 or binary keys, or from a single key', () => {
    const { publicKey, secretKey } = curveKeyPair()
    const forms = [
      Certificate.fromKeys({ publicKey, secretKey }),
      Certificate.fromKeys({ publicKey: zmq.z85Decode(publicKey), secretKey: zmq.z85Decode(secretKey) }),
      Certificate.fromKeys({ secretKey }),
    ]
    for (const each of forms) assert.deepEqual([each.publicKey, each.secretKey], [publicKey, secretKey])
    for (const each of [
      Certificate.fromKeys({ publicKey, secretKey: null, metadata }),
      forms[0]?.toPublic(),
    ]) {
      assert.deepEqual([each?.publicKey, each?.secretKey, each?.secretKeyBytes], [publicKey, null, null])
    }
  })

  describe('refuses', () => {
    const { publicKey, secretKey } = curveKeyPair()
    const other = curveKeyPair()
    const value = 'ERR_INVALID_ARG_VALUE'
    const type = 'ERR_INVALID_ARG_TYPE'
    const cases: [string, string, () => unknown][] = [
      ['mismatched keys', value, () => Certificate.fromKeys({ publicKey, secretKey: other.secretKey })],
      ['swapped keys', value, () => Certificate.fromKeys({ publicKey: secretKey, secretKey: publicKey })],
      ['no keys', type, () => Certificate.fromKeys({})],
      ['a short key', value, () => Certificate.fromKeys({ publicKey: publicKey.slice(1) })],
      ['a short key of bytes', value, () => Certificate.fromKeys({ publicKey: new Uint8Array(31) })],
      ['a key of zeros', value, () => Certificate.fromKeys({ publicKey: new Uint8Array(32) })],
      [
        'a key that is not Z85',
        value,
        () => Certificate.fromKeys({ publicKey, secretKey: `~${secretKey.slice(1)}` }),
      ],
      ['a misspelt option', value, () => Certificate.fromKeys({ publicKey, secretkey: secretKey } as never)],
      ['metadata that no file can hold', value, () => Certificate.generate({ metadata: { name: 'a\nb' } })],
      ['a name that no file can hold', value, () => Certificate.generate({ metadata: [['a b', 'c']] })],
      ['metadata that is not text', type, () => Certificate.generate({ metadata: { name: 1 } as never })],
      ['metadata without entries', type, () => Certificate.generate({ metadata: ['ab'] as never })],
      [
        'too much metadata',
        'ERR_OUT_OF_RANGE',
        () => Certificate.generate({ metadata: { name: 'x'.repeat(504) } }),
      ],
      ['construction with new', 'ERR_ILLEGAL_CONSTRUCTOR', () => Reflect.construct(Certificate, [])],
    ]
    for (const [what, code, call] of cases) {
      it(what, () => {
        const isRight = (error: Error & { code?: string }) => {
          for (const key of [secretKey, secretKey.slice(1), other.secretKey])
            assert.ok(!inspect(error).includes(key))
          return (error.code ?? '') === code
        }
        assert.throws(call, isRight)
      })
    }
  })

  it('never shows its secret key', () => {
    const certificate = Certificate.generate({ metadata })
    const deep = { showHidden: true, depth: 9, showProxy: true, getters: true } as const
    const shown = [
      inspect(certificate),
      inspect([certificate], deep),
      inspect(new Proxy(certificate, {}), deep),
      format('%s %o %O %j', certificate, certificate, certificate, certificate),
      JSON.stringify({ certificate }),
      String(certificate),
      JSON.stringify(structuredClone(certificate)),
      Object.values(Object.getOwnPropertyDescriptors(certificate)).join(),
    ]
    for (const each of shown) {
      assert.ok(!each.includes(certificate.secretKey ?? ''), each)
      assert.ok(!each.includes(certificate.secretKeyBytes?.toString('hex') ?? ''), each)
    }
    assert.match(
      inspect(certificate),
      /^Certificate \{\n? *publicKey: .*secretKey: <not shown>.*name: 'Joe'/s,
    )
    assert.match(inspect(certificate.toPublic()), /secretKey: null/)
    assert.deepEqual(JSON.parse(JSON.stringify(certificate)), { publicKey: certificate.publicKey, metadata })
  })

  describe('on disk', () => {
    it('matches the files that zcert writes', async () => {
      const certificate = Certificate.generate({ metadata })
      using cert = zcert.newFromTxt(certificate.publicKey, certificate.secretKey ?? '')
      for (const [name, value] of certificate.metadata) zcert.setMeta(cert, name, value)
      await certificate.save(path())
      zcert.save(cert, path('other'))
      const sorted = (name: string) => withoutTime(path(name)).split('\n').sort()
      assert.deepEqual(sorted('cert'), sorted('other'))
      assert.deepEqual(sorted('cert_secret'), sorted('other_secret'))
      if (!isWindows) assert.equal(statSync(path('cert_secret')).mode & 0o777, 0o600)
      assert.deepEqual(readdirSync(folder()).length, 4)
    })

    it('names the missing file in the error even if the path has the length of a key', async () => {
      for (const start of ['/run/credentials/absent.service/', 'absent/secret/'])
        for (const length of [36, 40, 44]) {
          const missing = start.padEnd(length, 'x')
          await assert.rejects(Certificate.load(missing), ({ message }: Error) => message.includes(missing))
        }
    })

    itWithC('is read by C', async () => {
      const certificate = Certificate.generate({ metadata })
      await certificate.save(path())
      const { publicKey, secretKey } = certificate
      assert.deepEqual(loadInC(path()), { publicKey, secretKey, metadata })
    })

    itWithC("is read from C's files", async () => {
      const told = saveInC(path(), metadata)
      const { publicKey, secretKey, metadata: found } = await Certificate.load(path())
      assert.deepEqual({ publicKey, secretKey, metadata: Object.fromEntries(found) }, told)
      const publicOnly = await Certificate.load(path(), { secret: false })
      assert.deepEqual([publicOnly.publicKey, publicOnly.secretKey], [publicKey, null])
    })

    it('leaves the secret file untouched when a public-only certificate is saved', async () => {
      const certificate = Certificate.generate()
      await certificate.save(path())
      const secret = readFileSync(path('cert_secret'))
      await certificate.toPublic().withMetadata({ name: 'new' }).save(path())
      assert.deepEqual(readFileSync(path('cert_secret')), secret)
      assert.equal((await Certificate.load(path(), { secret: false })).metadata.get('name'), 'new')
    })

    it('overwrites nothing with overwrite: false', async () => {
      const [certificate, other] = [Certificate.generate(), Certificate.generate()]
      await certificate.save(path(), { overwrite: false })
      const texts = () => readdirSync(folder()).map((each) => [each, readFileSync(path(each), 'utf8')])
      const before = texts()
      for (const missing of [null, 'cert', 'cert_secret']) {
        if (missing) rmSync(path(missing))
        const expected = before.filter(([name]) => name !== missing)
        const there = missing === 'cert_secret' ? /cert'/ : /cert_secret'/
        await assert.rejects(other.save(path(), { overwrite: false }), { code: 'EEXIST', message: there })
        assert.deepEqual(texts(), expected)
        await certificate.save(path())
        before.splice(0, before.length, ...texts())
      }
      await assert.rejects(other.save(path(), { overwrite: 1 as never }), { code: 'ERR_INVALID_ARG_TYPE' })
      await assert.rejects(other.save(path(), { overwite: false } as never), {
        code: 'ERR_INVALID_ARG_VALUE',
      })
    })

    it('is refused if the secret file is world-readable, unless that is explicitly allowed', async () => {
      const certificate = Certificate.generate()
      await certificate.save(path())
      chmodSync(path('cert_secret'), 0o604)
      await assert.rejects(Certificate.load(path()), { code: 'ERR_CZMQ_EXPOSED', message: /cert_secret/ })
      assert.equal((await Certificate.load(path(), { allowExposed: true })).secretKey, certificate.secretKey)
      assert.equal((await Certificate.load(path(), { secret: false })).secretKey, null)
    })

    it('is refused if its keys do not match', async () => {
      await Certificate.generate().save(path())
      const text = readFileSync(path('cert_secret'), 'utf8')
      const { secretKey } = curveKeyPair()
      writeFileSync(path('cert_secret'), text.replace(/secret-key = ".*"/, `secret-key = "${secretKey}"`))
      await assert.rejects(Certificate.load(path()), (error: Error) => {
        assert.ok(!inspect(error).includes(secretKey))
        return (error as NodeJS.ErrnoException).code === 'ERR_INVALID_ARG_VALUE'
      })
    })

    const failures: [string, string, (certificate: Certificate) => Promise<unknown>][] = [
      ['a missing file', 'ENOENT', () => Certificate.load(path('none'))],
      ['a folder', 'EISDIR', () => Certificate.load(folder())],
      ['a file that is not a certificate', 'EBADMSG', () => Certificate.load(path('other'))],
      ['a path that is too long', 'ERR_INVALID_ARG_VALUE', () => Certificate.load('x'.repeat(249))],
      [
        'an option that does not exist',
        'ERR_INVALID_ARG_VALUE',
        () => Certificate.load(path(), { allow: 1 } as never),
      ],
      [
        'an option of the wrong type',
        'ERR_INVALID_ARG_TYPE',
        () => Certificate.load(path(), { secret: 1 } as never),
      ],
      ['to save in a missing folder', 'ENOENT', (each) => each.save(path('none/cert'))],
      ['to save in place of a folder', 'EISDIR', (each) => each.save(path('sub'))],
      ['to save the secret in place of a folder', 'EISDIR', (each) => each.save(path('folder'))],
      [
        'to save under a path that is too long',
        'ERR_INVALID_ARG_VALUE',
        (each) => each.save('x'.repeat(249)),
      ],
      ['to save without a path', 'ERR_INVALID_ARG_TYPE', (each) => Reflect.apply(each.save, each, [])],
    ]
    for (const [what, code, call] of failures) {
      it(`rejects ${what} with ${code}`, async () => {
        for (const each of ['sub', 'folder_secret']) mkdirSync(path(each))
        writeFileSync(path('other'), 'no certificate')
        const before = readdirSync(folder())
        await assert.rejects(call(Certificate.generate()), { code })
        assert.deepEqual(readdirSync(folder()), before)
      })
    }

    it('names the certificate, not a temporary file, if its directory is a file', async () => {
      writeFileSync(path('file'), '')
      await assert.rejects(Certificate.generate().save(path('file/cert')), {
        name: 'CzmqError',
        message: /cert_secret' cannot be written: /,
      })
    })

    it('says that the directory of a new certificate does not exist', async () => {
      const expected = {
        code: 'ENOENT',
        message: /cert_secret' cannot be written: its directory does not exist$/,
      }
      await assert.rejects(Certificate.generate().save(path('none/cert')), expected)
      using cert = zcert.new()
      assert.throws(() => zcert.save(cert, path('none/cert')), expected)
    })

    itOnLinux('leaves no file when the disk is full', async function () {
      skipUnlessMounting(this)
      mkdirSync(path('disk'))
      const { stdout, stderr } = await runCode(
        `import { spawnSync } from 'node:child_process'
        const inner = \`import { Certificate } from '$src/index.ts'
          import { readdirSync, writeFileSync } from 'node:fs'
          try { writeFileSync('${path('disk')}/filler', Buffer.alloc(1e6)) } catch {}
          await Certificate.generate().save('${path('disk')}/cert').catch((error) => console.log(error.code))
          console.log(readdirSync('${path('disk')}').join())\`
        const mount = 'mount -t tmpfs -o size=64k none ${path('disk')} && exec "$@"'
        const args = ['-rm', 'sh', '-c', mount, 'sh', process.execPath, '--input-type=module', '--eval', inner]
        const { stdout, stderr } = spawnSync('unshare', args, { encoding: 'utf8' })
        console.log(stdout + stderr)`,
      )
      assert.equal(stdout.trim(), 'ENOSPC\nfiller', stderr)
    })

    for (const [what, old] of [
      ['there was no secret file', ''],
      ['there was a secret file', 'old'],
    ] as const) {
      itOnLinux(`rolls back if the public file cannot be replaced and ${what}`, async function () {
        skipUnlessMounting(this)
        const { stdout, stderr } = await runCode(
          `import { spawnSync } from 'node:child_process'
          import { writeFileSync } from 'node:fs'
          for (const each of ['other', 'cert']) writeFileSync('${folder()}/' + each, 'public')
          if ('${old}') writeFileSync('${path()}_secret', '${old}', { mode: 0o600 })
          const inner = \`import { Certificate, zcert } from '$src/index.ts'
            import { existsSync, readdirSync, readFileSync } from 'node:fs'
            await Certificate.generate().save('${path()}').catch((error) => console.log(error.code))
            const certificate = zcert.new()
            try { zcert.save(certificate, '${path()}') } catch (error) { console.log(error.code) }
            zcert.destroy(certificate)
            console.log(readdirSync('${folder()}').join())
            if (existsSync('${path()}_secret')) console.log(readFileSync('${path()}_secret', 'utf8'))\`
          const mount = 'mount --bind ${path('other')} ${path()} && exec "$@"'
          const args = ['-rm', 'sh', '-c', mount, 'sh', process.execPath, '--input-type=module', '--eval', inner]
          const { stdout, stderr } = spawnSync('unshare', args, { encoding: 'utf8' })
          console.log(stdout + stderr)`,
        )
        const expected = old === '' ? 'EBUSY\nEBUSY\ncert,other' : 'EBUSY\nEBUSY\ncert,cert_secret,other\nold'
        assert.equal(stdout.trim(), expected, stderr)
      })
    }

    it('stays intact after concurrent saves to the same path', async () => {
      const certificates = Array.from({ length: 20 }, () => Certificate.generate({ metadata }))
      await Promise.all(certificates.map((each) => each.toPublic().save(path())))
      const found = await Certificate.load(path())
      assert.ok(certificates.some((each) => each.publicKey === found.publicKey))
      assert.deepEqual(readdirSync(folder()), ['cert'])
      assert.ok(existsSync(path()))
    })
  })
})

describe('a deep comparison of certificates', () => {
  const ada = Certificate.generate({ metadata: { name: 'Ada', role: 'admin' } })

  it('notices another key, other metadata, and a missing secret key', () => {
    const others = [
      Certificate.generate({ metadata: ada.metadata }),
      ada.withMetadata({ name: 'Ada', role: 'guest' }),
      ada.toPublic(),
    ]
    for (const each of others) assert.notDeepEqual(each, ada)
  })

  it('finds a loaded copy equal, whatever the order of its metadata', async () => {
    const path = join(temporaryFolder(), 'ada')
    await ada.withMetadata({ role: 'admin', name: 'Ada' }).save(path)
    assert.deepEqual(await Certificate.load(path), ada)
    assert.deepEqual(await Certificate.load(path, { secret: false }), ada.toPublic())
  })

  it('cannot reveal the secret key', () => {
    const shown = inspect(ada, { customInspect: false, showHidden: true, depth: null })
    assert.ok(shown.includes(ada.publicKey) && !shown.includes(String(ada.secretKey)), shown)
  })
})
