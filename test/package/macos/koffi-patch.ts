import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { findLoadCommands } from '../../../scripts/prebuild/formats/mach-o-reader.mjs'
import { koffi } from '../../../src/raw/library/koffi.ts'
import { freshFolder } from '../../helpers/folder.ts'
import { headers, machine, macosTargets } from './sdk.ts'

const LC_SEGMENT_64 = 0x19
const MARK = 0x1122334455667788n

/** Copies a file's segments to their addresses, as dyld would map them. */
function mapSegments(file: Buffer): Buffer {
  const memory = Buffer.alloc(16 << 20)
  for (const segment of findLoadCommands(file, LC_SEGMENT_64)) {
    const offset = segment.readUInt32LE(40)
    file.copy(memory, segment.readUInt32LE(24), offset, offset + segment.readUInt32LE(48))
  }
  return memory
}

function fetchKoffi(arch: string, folder: string): string {
  const name = `@koromix/koffi-darwin-${arch}`
  const options = ['--force', '--ignore-scripts', '--no-audit', '--loglevel=error']
  execFileSync('npm', ['install', '--prefix', folder, ...options, `${name}@${koffi.version}`])
  return join(folder, 'node_modules', name, `darwin_${arch}/koffi.node`)
}

function compilePatch(folder: string) {
  const output = join(folder, 'dyld.so')
  const options = [
    '-shared',
    '-fPIC',
    '-D__APPLE__',
    '-D__APPLE_CC__',
    '-D__LITTLE_ENDIAN__',
    '-isystem',
    headers,
  ]
  execFileSync('cc', [...options, '-o', output, join(import.meta.dirname, 'dyld.c')])
  return koffi.load(output).func('void replace(void *, str, str, uint64_t)')
}

describe("the patch of koffi's macOS binary", () => {
  const folder = freshFolder()
  const source = readFileSync(join(machine.project, 'native/threads/koffi-patch.c'), 'utf8')
  const names = source.match(/(?<=\{ ")napi_\w+(?=")/g) ?? []

  for (const { arch } of macosTargets)
    it(`replaces the pointers that llvm-objdump lists, and nothing else, on ${arch}`, () => {
      const [path, replace] = [fetchKoffi(arch, folder()), compilePatch(folder())]
      const table = execFileSync('llvm-objdump', ['--macho', '--lazy-bind', path], { encoding: 'utf8' })
      const [actual, expected] = [mapSegments(readFileSync(path)), mapSegments(readFileSync(path))]
      assert(names.length >= 10)
      for (const name of names) {
        const [, address] = new RegExp(`(0x\\w+) +\\S+ +_${name}$`, 'm').exec(table) ?? []
        assert(address, `koffi does not import ${name}`)
        expected.writeBigUInt64LE(MARK, Number(address))
        replace(actual, 'koffi.node', name, MARK)
        replace(actual, 'another.node', name, 0)
        assert(actual.equals(expected), name)
      }
    })
})
