import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { C, type Zcert, zcert, zmq, zsock } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { freshFolder } from '../helpers/folder.ts'
import { itOnLinux, skipUnlessLinux, skipUnlessMounting } from '../helpers/linux.ts'
import { isWindows } from '../helpers/system.ts'
import { itWithC } from '../helpers/tools.ts'
import { loadInC, saveInC } from './peer.ts'

/** Reads a file without its timestamp, which is the only permitted difference. */
const withoutTime = (path: string) =>
  readFileSync(path, 'utf8').replace(/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d/, 'TIME')
const mode = (path: string) => statSync(path).mode & 0o777

describe('the files of a zcert', () => {
  const folder = freshFolder()
  let path: string
  let cert: Zcert

  beforeEach(() => {
    path = join(folder(), 'cert.txt')
    cert = zcert.new()
    zcert.setMeta(cert, 'name', 'Joe')
    zcert.setMeta(cert, 'email', "joe's@example.org #1")
    zcert.setMeta(cert, 'organization/unit', '')
  })

  afterEach(() => zcert.destroy(cert))

  it('match those that C writes, byte for byte', () => {
    const other = join(folder(), 'other.txt')
    zcert.save(cert, path)
    assert.equal(C.zcert_save(cert.pointer as Parameters<typeof C.zcert_save>[0], other), 0)
    for (const suffix of ['', '_secret']) {
      assert.match(withoutTime(path + suffix), /TIME/)
      assert.equal(withoutTime(path + suffix), withoutTime(other + suffix))
      assert.equal(mode(path + suffix), mode(other + suffix))
    }
  })

  itWithC('match those that C writes without metadata', () => {
    const { publicKey, secretKey } = saveInC(path)
    using bare = zcert.newFromTxt(publicKey, secretKey)
    zcert.save(bare, join(folder(), 'ours'))
    for (const suffix of ['', '_secret'])
      assert.equal(withoutTime(join(folder(), `ours${suffix}`)), withoutTime(path + suffix))
  })

  itWithC('are read by C', () => {
    zcert.save(cert, path)
    const told = loadInC(path)
    assert.deepEqual([told.publicKey, told.secretKey], [zcert.publicTxt(cert), zcert.secretTxt(cert)])
    rmSync(`${path}_secret`)
    assert.equal(loadInC(path).secretKey, '0'.repeat(40))
  })

  it('can be written separately with savePublic and saveSecret', () => {
    zcert.savePublic(cert, path)
    assert.deepEqual(readdirSync(folder()), ['cert.txt'])
    using publicOnly = zcert.load(path)
    assert.equal(zcert.secretTxt(publicOnly), null)
    zcert.saveSecret(cert, `${path}_secret`)
    using both = zcert.load(path)
    assert.ok(zcert.eq(both, cert))
    using direct = zcert.load(`${path}_secret`)
    assert.ok(zcert.eq(direct, cert))
  })

  it('are loaded without the secret key if the secret option is false', () => {
    zcert.save(cert, path)
    for (const each of [path, `${path}_secret`]) {
      using loaded = zcert.load(each, { secret: false })
      assert.equal(zcert.secretKey(loaded), null)
      assert.equal(zcert.publicTxt(loaded), zcert.publicTxt(cert))
    }
  })

  it('are loaded if the secret file is missing, but cannot be applied', () => {
    zcert.savePublic(cert, path)
    using loaded = zcert.load(path)
    using socket = zsock.new(zmq.PULL)
    assert.throws(() => zcert.apply(loaded, socket), { code: 'ERR_INVALID_ARG_VALUE' })
  })

  it('replace existing files, and leave no temporary files', () => {
    writeFileSync(path, 'before')
    writeFileSync(`${path}_secret`, 'before', { mode: 0o644 })
    zcert.save(cert, path)
    if (!isWindows) assert.equal(mode(`${path}_secret`), 0o600)
    using loaded = zcert.load(path)
    assert.ok(zcert.eq(loaded, cert))
    assert.deepEqual(readdirSync(folder()).sort(), ['cert.txt', 'cert.txt_secret'])
  })

  it('are not written through a planted symbolic link', () => {
    const victim = join(folder(), 'victim')
    writeFileSync(victim, 'before', { mode: 0o666 })
    symlinkSync(victim, `${path}_secret`)
    zcert.save(cert, path)
    assert.equal(readFileSync(victim, 'utf8'), 'before')
    if (!isWindows) assert.equal(mode(`${path}_secret`), 0o600)
  })

  it('are not overwritten by save or saveSecret if the certificate has no secret key', () => {
    zcert.save(cert, path)
    using publicOnly = zcert.load(path, { secret: false })
    for (const save of [zcert.save, zcert.saveSecret])
      assert.throws(() => save(publicOnly, path), { code: 'ERR_INVALID_ARG_VALUE', message: /no secret key/ })
    using loaded = zcert.load(path)
    assert.ok(zcert.eq(loaded, cert))
  })

  itWithC("must have paths that fit into CZMQ's 256-byte buffer", () => {
    const longest = `${folder()}/${'x'.repeat(248 - folder().length - 1)}`
    zcert.save(cert, longest)
    using loaded = zcert.load(longest)
    assert.ok(zcert.eq(loaded, cert))
    assert.equal(loadInC(longest).secretKey, zcert.secretTxt(cert))
    for (const call of [zcert.save, zcert.savePublic, zcert.saveSecret])
      assert.throws(() => call(cert, `${longest}x`), { code: 'ERR_INVALID_ARG_VALUE' })
    assert.throws(() => zcert.load(`${longest}x`), { code: 'ERR_INVALID_ARG_VALUE' })
  })

  describe('that cannot be written', () => {
    const failures: [string, string, () => string][] = [
      ['in a folder that does not exist', 'ENOENT', () => join(folder(), 'none/cert')],
      ['below a file', 'ENOTDIR', () => join(path, 'cert')],
      ['in place of a folder', 'EISDIR', () => join(folder(), 'sub')],
      ['with the secret file in place of a folder', 'EISDIR', () => join(folder(), 'other')],
    ]
    for (const [situation, code, where] of failures) {
      it(`${situation} throw ${code} and leave nothing behind`, () => {
        mkdirSync(join(folder(), 'sub'))
        mkdirSync(join(folder(), 'other_secret'))
        writeFileSync(path, 'a file')
        const before = readdirSync(folder())
        const isHidden = (error: Error) => !inspect(error).includes(zcert.secretTxt(cert) ?? '')
        assert.throws(() => zcert.save(cert, where()), { name: 'CzmqError', code })
        assert.throws(() => zcert.save(cert, where()), isHidden)
        assert.deepEqual(readdirSync(folder()), before)
      })
    }
  })

  describe('passed to zcert.load:', () => {
    const cases: [string, string, (path: string) => void][] = [
      ['does not exist', 'ENOENT', () => {}],
      ['is a folder', 'EISDIR', (each) => mkdirSync(each)],
      ['is a pipe', 'EINVAL', (each) => void execFileSync('mkfifo', [each])],
      ['is a device', 'EINVAL', (each) => symlinkSync('/dev/zero', each)],
      ['is empty', 'EBADMSG', (each) => writeFileSync(each, '')],
      [
        'is not a certificate',
        'EBADMSG',
        (each) => writeFileSync(each, '-----BEGIN PRIVATE KEY-----\nabc\n'),
      ],
      ['is binary', 'EBADMSG', (each) => writeFileSync(each, Buffer.alloc(1000, 0xff))],
      ['is too large', 'EFBIG', (each) => writeFileSync(each, '#'.repeat(65_537))],
      ['is a loop of links', 'ELOOP', (each) => symlinkSync(each, each)],
    ]
    for (const [situation, code, make] of cases) {
      it(`the path causes ${code} when it ${situation}`, () => {
        make(path)
        assert.throws(() => zcert.load(path), {
          name: 'CzmqError',
          code,
          message: new RegExp(`^${code}: .*cert.txt`),
        })
      })
    }

    it('a damaged secret file causes EBADMSG, even if the public file is intact', () => {
      zcert.save(cert, path)
      writeFileSync(`${path}_secret`, 'damaged!')
      assert.throws(() => zcert.load(path), { code: 'EBADMSG', message: /cert.txt_secret/ })
      zcert.destroy(zcert.load(path, { secret: false }))
    })

    it('a secret file without a public key causes EBADMSG', () => {
      zcert.save(cert, path)
      const secret = readFileSync(`${path}_secret`, 'utf8')
      writeFileSync(`${path}_secret`, secret.replace(/ {4}public-key.*\n/, ''))
      assert.throws(() => zcert.load(path), { code: 'EBADMSG', message: /no public key/ })
    })

    it('the error names the invalid line without revealing a key', () => {
      zcert.save(cert, path)
      const secret = readFileSync(`${path}_secret`, 'utf8')
      const cut = secret.slice(0, -5)
      const unquoted = secret.replace('secret-key =', 'secret-key')
      for (const text of [cut, `${cut}~~~"\n`, `${cut}"\n`, unquoted]) {
        writeFileSync(`${path}_secret`, text)
        const isHidden = (error: Error) => !inspect(error).includes((zcert.secretTxt(cert) ?? '').slice(0, 8))
        assert.throws(() => zcert.load(path), isHidden)
        assert.throws(() => zcert.load(path), { code: 'EBADMSG', message: /line \d+|secret-key/ })
      }
    })
  })

  it('are refused with refuseExposed if the secret file is world-readable', () => {
    zcert.save(cert, path)
    const refuse = () => zcert.load(path, { refuseExposed: true })
    for (const allowed of [0o600, 0o400, 0o640]) {
      chmodSync(`${path}_secret`, allowed)
      zcert.destroy(refuse())
    }
    for (const exposed of [0o644, 0o604, 0o602, 0o666]) {
      chmodSync(`${path}_secret`, exposed)
      assert.throws(refuse, { code: 'ERR_CZMQ_EXPOSED', message: /cert.txt_secret/ })
      zcert.destroy(zcert.load(path))
      zcert.destroy(zcert.load(path, { refuseExposed: true, secret: false }))
    }
  })

  it('are not loaded if zcert.load gets an unknown or mistyped option', () => {
    zcert.save(cert, path)
    const misspelt = { refuseExpsed: true } as object
    assert.throws(() => zcert.load(path, misspelt), { code: 'ERR_INVALID_ARG_VALUE' })
    const wrong = { secret: 'no' } as object
    assert.throws(() => zcert.load(path, wrong), { code: 'ERR_INVALID_ARG_TYPE' })
    zcert.destroy(zcert.load(path, { secret: undefined } as object))
  })

  itWithC('have owner-only permissions from the moment of creation', async function () {
    skipUnlessLinux(this)
    const shim = join(folder(), 'shim.so')
    writeFileSync(`${shim}.c`, SHIM)
    execFileSync('cc', ['-shared', '-fPIC', '-o', shim, `${shim}.c`, '-ldl'])
    const log = join(folder(), 'log')
    const { code, stderr } = await runCode(
      `import { zcert } from '$src/index.ts'
      process.umask(0)
      const cert = zcert.new()
      zcert.save(cert, '${path}')
      zcert.destroy(cert)`,
      { env: { LD_PRELOAD: shim, OPEN_LOG: log, OPEN_FOLDER: folder() } },
    )
    assert.equal(code, 0, stderr)
    const modes = readFileSync(log, 'utf8').trim().split('\n')
    assert.deepEqual(modes, ['600 excl', '666 excl'])
    if (!isWindows) assert.equal(mode(`${path}_secret`), 0o600)
  })

  itOnLinux('are not created when the disk is full', async function () {
    skipUnlessMounting(this)
    const disk = join(folder(), 'disk')
    mkdirSync(disk)
    const { stdout, stderr } = await runCode(
      `import { execFileSync, spawnSync } from 'node:child_process'
      const inner = \`import { zcert } from '$src/index.ts'
        import { readdirSync, writeFileSync } from 'node:fs'
        const cert = zcert.new()
        zcert.save(cert, '${disk}/good')
        try { writeFileSync('${disk}/filler', Buffer.alloc(1e6)) } catch {}
        try { zcert.save(cert, '${disk}/cert') } catch (error) { console.log(error.code) }
        console.log(readdirSync('${disk}').sort().join())
        zcert.destroy(cert)\`
      const mount = 'mount -t tmpfs -o size=64k none ${disk} && exec "$@"'
      const args = ['-rm', 'sh', '-c', mount, 'sh', process.execPath, '--input-type=module', '--eval', inner]
      const { stdout, stderr } = spawnSync('unshare', args, { encoding: 'utf8' })
      console.log(stdout + stderr)`,
    )
    assert.equal(stdout.trim(), 'ENOSPC\nfiller,good,good_secret', stderr)
  })

  it('throw EACCES without read or write permission', async () => {
    zcert.save(cert, path)
    chmodSync(folder(), 0o755)
    const { stdout, stderr } = await runCode(
      `import { zcert } from '$src/index.ts'
      import { readdirSync, chmodSync } from 'node:fs'
      const attempt = (call) => { try { call(); return 'done' } catch (error) { return error.code } }
      const cert = zcert.new()
      if (process.getuid() === 0) process.setuid(65534)
      else for (const each of ['${path}_secret', '${folder()}']) chmodSync(each, each === '${folder()}' ? 0o555 : 0)
      console.log(attempt(() => zcert.save(cert, '${folder()}/new')))
      console.log(attempt(() => zcert.load('${path}')))
      console.log(attempt(() => zcert.load('${path}', { secret: false })))
      console.log(readdirSync('${folder()}').sort().join())`,
    )
    assert.equal(stdout.trim(), 'EACCES\nEACCES\ndone\ncert.txt,cert.txt_secret', stderr)
    chmodSync(folder(), 0o755)
    assert.ok(existsSync(path))
  })
})

/** A preloaded library that logs the permissions with which files are created in a folder. */
const SHIM = `
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void note (const char *path, int flags, int mode)
{
    const char *folder = getenv ("OPEN_FOLDER");
    if (!folder || strncmp (path, folder, strlen (folder)) || !(flags & O_CREAT) || strstr (path, "/log"))
        return;
    FILE *log = fopen (getenv ("OPEN_LOG"), "a");
    fprintf (log, "%o %s\\n", mode, flags & O_EXCL? "excl": "");
    fclose (log);
}

#define SHIM_OPEN(name) \\
int name (const char *path, int flags, ...) \\
{ \\
    static int (*real) (const char *, int, ...); \\
    if (!real) \\
        real = (int (*) (const char *, int, ...)) dlsym (RTLD_NEXT, #name); \\
    va_list args; \\
    va_start (args, flags); \\
    int mode = va_arg (args, int); \\
    va_end (args); \\
    note (path, flags, mode); \\
    return real (path, flags, mode); \\
}
SHIM_OPEN (open)
SHIM_OPEN (open64)
`
