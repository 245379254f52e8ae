import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { constants } from 'node:os'
import { join } from 'node:path'
import { C } from '../../src/raw/index.ts'
import { cast } from '../../src/raw/types.ts'
import * as zmsg from '../../src/zmsg/index.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { itOnLinux } from '../helpers/linux.ts'
import { skipWithout } from '../helpers/skip.ts'
import { isWindows } from '../helpers/system.ts'
import { messageOf, textsOf } from './texts.ts'

describe('zmsg.save and zmsg.load', () => {
  let folder: string
  let path: string

  beforeEach(() => {
    folder = temporaryFolder()
    path = join(folder, isWindows ? 'message %s%n' : 'message %s%n ü')
  })

  it('round-trip a message through a file', () => {
    using message = messageOf('a', 'bc', 'x'.repeat(100_000))
    zmsg.save(message, path)
    using loaded = zmsg.load(path)
    assert.equal(zmsg.eq(message, loaded), true)
  })

  it('preserve empty frames and empty messages, unlike CZMQ', () => {
    for (const texts of [[], [''], ['a', '', 'b', '']]) {
      using message = messageOf(...texts)
      zmsg.save(message, path)
      using loaded = zmsg.load(path)
      assert.deepEqual(textsOf(loaded), texts)
    }
  })

  it("replace the file's content", () => {
    using long = messageOf('x'.repeat(1_000))
    using short = messageOf('a')
    zmsg.save(long, path)
    zmsg.save(short, path)
    using loaded = zmsg.load(path)
    assert.deepEqual(textsOf(loaded), ['a'])
  })

  it('write files that C.zmsg_load can read', () => {
    using message = messageOf('a', 'bc', 'def')
    zmsg.save(message, path)
    const file = C.fopen(path, 'rb')
    assert.ok(file)
    const loaded = C.zmsg_load(file)
    C.fclose(file)
    assert.ok(loaded)
    assert.equal(C.zmsg_eq(cast<'zmsg_t'>(message.pointer), loaded), true)
    C.zmsg_destroy([loaded])
  })

  it('read the files of C.zmsg_save, and write identical bytes', () => {
    using message = messageOf('a', 'bc', 'def')
    const file = C.fopen(path, 'wb')
    assert.ok(file)
    assert.equal(C.zmsg_save(cast<'zmsg_t'>(message.pointer), file), 0)
    C.fclose(file)
    const bytes = readFileSync(path)
    using loaded = zmsg.load(path)
    assert.equal(zmsg.eq(message, loaded), true)
    zmsg.save(message, path)
    assert.deepEqual(readFileSync(path), bytes)
  })

  it('throw the errors of the file system', () => {
    using message = messageOf('a')
    const missing = join(folder, 'no', 'such')
    assert.throws(() => zmsg.save(message, missing), {
      name: 'CzmqError',
      code: 'ENOENT',
      errno: constants.errno.ENOENT,
      syscall: 'zmsg_save',
    })
    assert.throws(() => zmsg.load(missing), { name: 'CzmqError', code: 'ENOENT', syscall: 'zmsg_load' })
    assert.throws(() => zmsg.save(message, folder), { code: 'EISDIR' })
    assert.throws(() => zmsg.load(folder), { code: 'EISDIR' })
    assert.throws(() => zmsg.load(''), { code: 'ENOENT' })
    if (process.platform !== 'win32')
      assert.throws(() => zmsg.load('x'.repeat(10_000)), { code: 'ENAMETOOLONG' })
  })

  itOnLinux('throw ENOSPC when the disk is full', () => {
    using message = messageOf('a')
    assert.throws(() => zmsg.save(message, '/dev/full'), { code: 'ENOSPC' })
  })

  it('do not block on a FIFO', function () {
    if (process.platform === 'win32') skipWithout(this, 'a POSIX system')
    execFileSync('mkfifo', [path])
    using message = messageOf('a')
    assert.throws(() => zmsg.save(message, path), { code: 'ENXIO' })
    assert.throws(() => zmsg.load(path), { code: 'EINVAL', syscall: 'zmsg_load' })
  })

  it('throw EINVAL for /dev/zero', function () {
    if (!existsSync('/dev/zero')) skipWithout(this, '/dev/zero')
    assert.throws(() => zmsg.load('/dev/zero'), { code: 'EINVAL' })
  })

  it('throw EFBIG for a file of more than 2 GiB', () => {
    writeFileSync(path, '')
    truncateSync(path, 2 ** 31 + 1)
    assert.throws(() => zmsg.load(path), { name: 'CzmqError', code: 'EFBIG' })
  })

  it('throw EMSGSIZE quickly for a file with millions of frames', () => {
    writeFileSync(path, new Uint8Array(8 * 2 ** 20))
    const start = process.cpuUsage()
    assert.throws(() => zmsg.load(path), { name: 'CzmqError', code: 'EMSGSIZE', syscall: 'zmsg_load' })
    assert.ok(process.cpuUsage(start).user < 1_000_000)
  })

  it('load at most 100 000 frames', () => {
    writeFileSync(path, new Uint8Array(8 * 100_000))
    using loaded = zmsg.load(path)
    assert.equal(zmsg.size(loaded), 100_000)
    writeFileSync(path, new Uint8Array(8 * 100_001))
    assert.throws(() => zmsg.load(path), { code: 'EMSGSIZE' })
  })

  const broken = {
    'a frame that is cut off': [5, 0, 0, 0, 0, 0, 0, 0, 65],
    'a length that is cut off': [1, 0, 0, 0, 0, 0, 0, 0, 65, 5, 0],
    'a length that exceeds any memory': [255, 255, 255, 255, 255, 255, 255, 255, 65],
    'a length of 2^63': [0, 0, 0, 0, 0, 0, 0, 128, 65],
    'a file in another format': [...Buffer.from('this is text and no message')],
  }
  for (const [what, bytes] of Object.entries(broken)) {
    it(`throw EBADMSG for ${what}`, () => {
      writeFileSync(path, Buffer.from(bytes))
      assert.throws(() => zmsg.load(path), { name: 'CzmqError', code: 'EBADMSG' })
    })
  }

  it('refuse invalid paths', () => {
    using message = messageOf('a')
    assert.throws(() => zmsg.save(message, `${path}\0`), { code: 'ERR_INVALID_ARG_VALUE' })
    assert.throws(() => zmsg.load(`${path}\0`), { code: 'ERR_INVALID_ARG_VALUE' })
    assert.throws(() => Reflect.apply(zmsg.load, null, [1]), { code: 'ERR_INVALID_ARG_TYPE' })
  })
})
