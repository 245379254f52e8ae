import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { packageFolder } from '../../../scripts/prebuild/folders.mjs'
import { findLoadCommands } from '../../../scripts/prebuild/formats/mach-o-reader.mjs'
import { inspect } from '../../../scripts/prebuild/inspect.mjs'
import { library } from '../../../src/raw/library/library.ts'
import { freshFolder } from '../../helpers/folder.ts'
import { findInSources, machine, macosTargets } from './sdk.ts'

const LC_CODE_SIGNATURE = 0x1d
const LC_BUILD_VERSION = 0x32

type Damage = [what: string, change: (file: Buffer) => unknown, problem: RegExp]

const damages: Damage[] = [
  ['is in another format', (file) => file.write('\x7fELF'), /not a 64-bit library/],
  ['is for another processor', (file) => file.writeUInt8(18, 4), /is not for/],
  [
    'needs another library',
    (file) => file.write('libSodium', file.indexOf('libSystem')),
    /needs .*libSodium/,
  ],
  [
    'needs a newer macOS',
    (file) => findLoadCommands(file, LC_BUILD_VERSION)[0]?.writeUInt8(14, 14),
    /macOS 14/,
  ],
  [
    'lacks a function',
    (file) => file.write('_xy', file.lastIndexOf('_uv_poll_start')),
    /needs xy_poll_start/,
  ],
]
const signatureDamages: Damage[] = [
  ['is not signed', (file) => findLoadCommands(file, LC_CODE_SIGNATURE)[0]?.writeUInt8(0), /is not signed/],
  ['was changed after signing', (file) => file.write('changed', 100_000), /was changed after/],
]

for (const target of macosTargets)
  describe(`the binary for ${target.name}`, () => {
    const folder = freshFolder()
    const path = join(packageFolder(machine, target), 'czmq.node')

    it('passes all checks, and needs only libSystem of macOS 11', () => {
      const { needs, requires } = inspect(machine, target, path)
      assert.deepEqual([needs, requires], [['/usr/lib/libSystem.B.dylib'], { macOS: '11.0' }])
    })

    it('exports every function that czmq uses on Linux, and the draft functions', () => {
      const used = [...findInSources(/\b(z[a-z]\w+)/g).filter(library().has), 'zmq_poller_fd', 'zmq_join']
      const { exported } = inspect(machine, target, path)
      assert(used.length > 500)
      assert.deepEqual(
        used.filter((name) => !exported.includes(name)),
        [],
      )
    })

    for (const [what, change, problem] of [...damages, ...(target.arch === 'arm64' ? signatureDamages : [])])
      it(`is rejected if it ${what}`, () => {
        const [content, copy] = [readFileSync(path), join(folder(), 'czmq.node')]
        change(content)
        writeFileSync(copy, content)
        assert.throws(() => inspect(machine, target, copy), problem)
      })
  })
