import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { EOL } from 'node:os'
import { join } from 'node:path'
import { C, type Zconfig, zconfig } from '../../src/index.ts'
import { runChild } from '../helpers/child.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { isLinux } from '../helpers/linux.ts'
import { chooseRounds } from '../helpers/rounds.ts'

describe('configuration files', () => {
  let folder: string
  let file: string
  let root: Zconfig

  beforeEach(() => {
    folder = temporaryFolder()
    file = join(folder, 'test.cfg')
    writeFileSync(file, '# comment\nserver\n    port = 5555\n')
    root = zconfig.load(file)
  })
  afterEach(() => {
    zconfig.destroy(root)
  })

  it('are reloaded after they have changed', () => {
    const port = zconfig.locate(root, 'server/port') as Zconfig
    assert.equal(zconfig.hasChanged(root), false)
    writeFileSync(file, 'server\n    port = 6666\n    name = Ada\n')
    assert.equal(zconfig.hasChanged(root), true)
    assert.equal(zconfig.hasChanged(port), true)
    zconfig.reload(root)
    assert.equal(zconfig.hasChanged(root), false)
    assert.equal(zconfig.get(root, 'server/port'), '6666')
    assert.throws(() => zconfig.value(port), { code: 'ERR_CZMQ_DESTROYED' })
    const { atime, mtime } = statSync(file)
    utimesSync(file, atime, new Date(mtime.getTime() + 5000))
    assert.equal(zconfig.hasChanged(root), true)
  })

  it('leave the tree unchanged if reloading fails', () => {
    const port = zconfig.locate(root, 'server/port') as Zconfig
    for (const [content, code] of [
      ['a b', 'EBADMSG'],
      ['a\n'.repeat(20_001), 'EMSGSIZE'],
      [null, 'ENOENT'],
    ] as const) {
      if (content === null) rmSync(file)
      else writeFileSync(file, content)
      assert.equal(zconfig.hasChanged(root), true)
      assert.throws(() => zconfig.reload(root), { code })
      assert.equal(zconfig.value(port), '5555')
    }
    assert.equal(zconfig.filename(root), file)
  })

  it('can be reloaded only through the root of a tree that was loaded from a file', () => {
    const wrong = { code: 'ERR_INVALID_ARG_VALUE' }
    assert.throws(() => zconfig.reload(zconfig.locate(root, 'server') as Zconfig), wrong)
    const made = zconfig.new('root')
    assert.equal(zconfig.filename(made), null)
    assert.equal(zconfig.hasChanged(made), false)
    assert.throws(() => zconfig.reload(made), wrong)
    zconfig.destroy(made)
  })

  it('are compatible with C in both directions', () => {
    zconfig.put(root, 'server/name', 'say "hi"')
    zconfig.setComment(root, ' a comment')
    zconfig.save(root, file)
    const byC = C.zconfig_load(file)
    assert.ok(byC)
    assert.equal(C.zconfig_get(byC, '/server/name', null), 'say "hi"')
    assert.equal(C.zconfig_get(byC, '/server/port', null), '5555')
    C.zconfig_put(byC, 'new/item', 'by C')
    C.zconfig_put(byC, 'server/name', 'Ada')
    assert.equal(C.zconfig_save(byC, file), 0)
    zconfig.reload(root)
    assert.equal(zconfig.get(root, 'new/item'), 'by C')
    assert.deepEqual(zconfig.comments(root), [' comment', ' a comment'])
    assert.equal(zconfig.strSave(root), C.zconfig_str_save(byC).replace('new\n', 'new = ""\n'))
    C.zconfig_set_value(C.zconfig_locate(byC, 'new') as typeof byC, '')
    assert.equal(C.zconfig_save(byC, file), 0)
    zconfig.save(root, join(folder, 'other'))
    // C writes the system's line endings
    assert.equal(
      readFileSync(join(folder, 'other'), 'latin1').replaceAll('\n', EOL),
      readFileSync(file, 'latin1'),
    )
    C.zconfig_destroy([byC])
  })

  it('are read with a byte order mark, CRLF or UTF-16', () => {
    const text = '#comment\nserver\n    city = "Zürich"\n'
    const utf16 = Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le')
    for (const content of [`\ufeff${text}`, utf16, Buffer.from(utf16).swap16()]) {
      writeFileSync(file, content)
      zconfig.reload(root)
      assert.deepEqual([zconfig.get(root, 'server/city'), zconfig.comments(root)], ['Zürich', ['comment']])
    }
  })

  it('report why they cannot be used', () => {
    execFileSync('mkfifo', [join(folder, 'pipe')])
    writeFileSync(join(folder, 'large'), Buffer.alloc((1 << 25) + 1, '#\n'))
    for (const [path, code] of [
      [join(folder, 'none'), 'ENOENT'],
      [folder, 'EISDIR'],
      [join(file, 'below'), 'ENOTDIR'],
      ['x'.repeat(5000), 'ENAMETOOLONG'],
      ['/dev/zero', 'EINVAL'],
      [join(folder, 'pipe'), 'EINVAL'],
      [join(folder, 'large'), 'EFBIG'],
      ['', 'ENOENT'],
    ] as const)
      assert.throws(() => zconfig.load(path), { name: 'CzmqError', code, syscall: 'zconfig_load' }, path)
    assert.throws(() => zconfig.load('a\0b'), { code: 'ERR_INVALID_ARG_VALUE' })
    assert.throws(() => zconfig.save(root, folder), { code: 'EISDIR', syscall: 'zconfig_save' })
    if (isLinux) assert.throws(() => zconfig.save(root, '/dev/full'), { code: 'ENOSPC' })
  })

  it('are parsed as in C for fuzzed input, without an abort', async () => {
    const count = chooseRounds(500, 10_000)
    for (const seed of ['20', '4711']) {
      const { stderr, code, signal } = await runChild('test/zconfig/children/zconfig-fuzz.ts', {
        args: [seed, String(count)],
      })
      assert.deepEqual({ code, signal }, { code: 0, signal: null }, stderr)
      const [agreed, valid] = stderr.split(' ').map(Number)
      assert.ok(Number(agreed) > count * 0.99 && Number(valid) > count * 0.09, stderr)
    }
  })
})
