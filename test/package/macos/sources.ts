import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { constants } from 'node:os'
import { join } from 'node:path'
import { targetOf } from '../../../scripts/prebuild/targets.mjs'
import { MACOS } from '../../../src/common/platform.ts'
import { freshFolder } from '../../helpers/folder.ts'
import { findInSources, machine, readSystemSymbols } from './sdk.ts'

const HEADERS = ['dlfcn', 'errno', 'fcntl', 'poll', 'pthread', 'signal', 'sys/resource', 'sys/socket']
/** Matches the prototype of a C function in a string, and captures its name. */
const PROTOTYPE = /'(?:const )?(?:void|char|u?int\w*|long|s?size_t)[ *]+(\w+)\([^']*\)'/g
const FIXED_PROTOTYPE = new RegExp(`(?!'[^']*\\.\\.\\.\\)')${PROTOTYPE.source}`, 'g')
/** Matches functions that are bound only on Linux or Windows, or that belong to libzmq or libczmq. */
const NON_MACOS_FUNCTIONS =
  /^(sched_[gs]etaffinity|pthread_\w+join_np|closesocket|_[a-z]\w+|[A-Z]\w+|c?z\w+)$/

describe('the sources on macOS', () => {
  const folder = freshFolder()

  /** Lets the compiler check conditions against the headers of macOS. */
  function assertInC(conditions: string[]): void {
    const target = targetOf('darwin-arm64')
    const file = join(folder(), 'conditions.c')
    const includes = HEADERS.map((name) => `#include <${name}.h>`)
    writeFileSync(
      file,
      [...includes, ...conditions.map((each) => `_Static_assert (${each}, "");`)].join('\n'),
    )
    const compiler = target.compiler.tool(machine, target, 'cc')
    const { status, stderr } = spawnSync(compiler, ['-c', '-o', `${file}.o`, file], { encoding: 'utf8' })
    assert(conditions.length > 0)
    assert.equal(status, 0, stderr)
  }

  it('use the same constants as the macOS headers', () => {
    assertInC(Object.entries(MACOS.constants).map(([name, value]) => `${name} == ${value}`))
  })

  it('lock the folders of ipc:// paths with the flag of the macOS headers', () => {
    const source = readFileSync(join(machine.project, 'packages/remote/src/transport/ipc-lock.ts'), 'utf8')
    assertInC(
      [...source.matchAll(/^const (O_\w+) = (\w+)$/gm)].map(([, name, value]) => `${name} == ${value}`),
    )
  })

  it('hard-code only errno values that are the same on macOS', () => {
    const numbers = findInSources(/\berrno: (\d+)/g)
    const named = findInSources(/const (E[A-Z]+) = \d+$/gm)
    const used = Object.entries(constants.errno).filter(
      ([name, value]) => named.includes(name) || numbers.includes(String(value)),
    )
    assertInC(used.map(([name, value]) => `${name} == ${value}`))
  })

  it('bind only functions that libSystem has', () => {
    const bound = findInSources(PROTOTYPE).filter((name) => !NON_MACOS_FUNCTIONS.test(name))
    const known = readSystemSymbols()
    assert(bound.includes('pthread_create'))
    assert.deepEqual(
      bound.filter((name) => !known.has(name)),
      [],
    )
  })

  it('declare variadic C functions as variadic, as the arm64 calling convention requires', () => {
    const variadic = findInSources(/(\w+)\([^()]*, \.\.\.\)'/g)
    const fixed = findInSources(FIXED_PROTOTYPE)
    assert(variadic.includes('zsock_bind'))
    assert.deepEqual(
      fixed.filter((name) => variadic.includes(name) || /^(fcntl|ioctl|open|syscall|\w*printf)$/.test(name)),
      [],
    )
  })
})
