import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { checkPatches } from '../../scripts/prebuild/fork/check.mjs'
import { editPatches, exportPatches, rebasePatches } from '../../scripts/prebuild/fork/series.mjs'
import { readPatches } from '../../scripts/prebuild/patches.mjs'
import { unpackSources } from '../../scripts/prebuild/sources.mjs'
import { findProgram, thisMachine } from '../../scripts/setup/machine.mjs'
import { describeWith } from '../helpers/describe-with.ts'
import { freshFolder } from '../helpers/folder.ts'

const hasTools = ['git', 'patch'].every((name) => findProgram(thisMachine(), name) !== null)
const FIRST =
  'Fixes the first line.\n\nIts reason.\n\n--- a/a.c\n+++ b/a.c\n@@ -1,4 +1,4 @@\n-one\n+ONE\n two\n three\n four\n'
const SECOND = 'Adds a file.\n\n--- /dev/null\n+++ b/b.c\n@@ -0,0 +1 @@\n+new\n'

describeWith('git and patch', hasTools, 'the fork of a library', () => {
  const folder = freshFolder()
  const machine = () => ({
    ...thisMachine(),
    project: folder(),
    env: { ...process.env, XDG_CACHE_HOME: folder() },
    say: () => {},
  })
  const readTexts = (): string[] => readPatches(machine()).map(({ text }) => text)

  function write(path: string, text: string): void {
    mkdirSync(dirname(join(folder(), path)), { recursive: true })
    writeFileSync(join(folder(), path), text)
  }

  function commit(text: string, message: string): void {
    write('build/fork/lib/b.c', text)
    const identity = ['-c', 'user.name=test', '-c', 'user.email=test@example.com']
    const env = { PATH: process.env.PATH }
    execFileSync('git', [...identity, 'commit', '-qam', message], {
      cwd: join(folder(), 'build/fork/lib'),
      env,
    })
  }

  /** Pins a release whose only file has this text. */
  function release(text: string): void {
    write('czmq/sources/lib/a.c', text)
    const cwd = join(folder(), 'czmq/sources')
    execFileSync('tar', ['-czf', 'lib.tar.gz', 'lib'], { cwd })
    const sha256 = createHash('sha256')
      .update(readFileSync(join(cwd, 'lib.tar.gz')))
      .digest('hex')
    const packages = { lib: { debian: 'lib.tar.gz', sha256 } }
    write('packages/native/sources.json', JSON.stringify({ archives: [], packages }))
  }

  beforeEach(() => {
    release('one\ntwo\nthree\nfour\n')
    write('packages/native/patches/lib/1-first.patch', FIRST)
    write('packages/native/patches/lib/2-second.patch', SECOND)
    editPatches(machine())
  })

  it('exports a new commit as a patch, and the others as they were', () => {
    commit('newer\n', 'Changes the file.\n\nPatch: 3-third')
    exportPatches(machine())
    const third = 'Changes the file.\n\n--- a/b.c\n+++ b/b.c\n@@ -1 +1 @@\n-new\n+newer\n'
    assert.deepEqual(readTexts(), [FIRST, SECOND, third])
    assert.equal(readPatches(machine())[2]?.path, 'packages/native/patches/lib/3-third.patch')
  })

  it('moves its patches onto a new release', () => {
    release('one\ntwo\nthree\n4\n')
    rebasePatches(machine())
    exportPatches(machine())
    mkdirSync(join(folder(), 'out'))
    unpackSources(machine(), join(folder(), 'out'))
    assert.equal(readFileSync(join(folder(), 'out/lib/a.c'), 'utf8'), 'ONE\ntwo\nthree\n4\n')
  })

  it('is not replaced while it has changes that were not exported', () => {
    write('build/fork/lib/b.c', 'edited\n')
    assert.throws(() => editPatches(machine()), /has changes\. Export them/)
    assert.throws(() => exportPatches(machine()), /commit the changes/)
    commit('edited\n', 'Changes the file.\n\nPatch: 3-third')
    assert.throws(() => editPatches(machine()), /has changes\. Export them/)
    exportPatches(machine())
    editPatches(machine())
  })

  it('does not overwrite a patch that has changed meanwhile', () => {
    commit('newer\n', 'Changes the file.\n\nPatch: 3-third')
    write('packages/native/patches/lib/1-first.patch', `Pulled. ${FIRST}`)
    assert.throws(() => exportPatches(machine()), /have changed since fork\.mjs edit/)
    assert.deepEqual(readTexts(), [`Pulled. ${FIRST}`, SECOND])
  })

  for (const [message, error] of [
    ['Has no name.', /with a line such as "Patch: /],
    ['fixup! Adds a file.', /run: git rebase -i --autosquash upstream$/],
    ['Is misplaced.\n\nPatch: 0-early', /0-early\.patch does not sort after/],
  ] as const)
    it(`exports nothing if a commit says "${message.split('\n')[0]}"`, () => {
      commit('newer\n', message)
      assert.throws(() => exportPatches(machine()), error)
      assert.deepEqual(readTexts(), [FIRST, SECOND])
    })
})

const hasCompiler = hasTools && findProgram(thisMachine(), 'c++') !== null

describeWith('git, patch and c++', hasCompiler, 'the check of the patches', () => {
  const folder = freshFolder()
  const machine = () => ({ ...thisMachine(), project: folder(), say: () => {} })

  function addFile(patch: string, file: string, line: string): void {
    const text = `Adds a file.\n\n--- /dev/null\n+++ b/src/${file}\n@@ -0,0 +1 @@\n+${line}\n`
    writeFileSync(join(folder(), `packages/native/patches/libzmq/${patch}.patch`), text)
  }

  it('names a patch that needs a later one', function () {
    this.timeout(120_000)
    mkdirSync(join(folder(), 'packages/native/patches/libzmq'), { recursive: true })
    for (const path of ['packages/native/sources.json', 'native/zmq_czmq.h'])
      cpSync(join(thisMachine().project, path), join(folder(), path))
    addFile('1-uses', 'uses.cpp', 'int copy = defined_later;')
    addFile('2-defines', 'defines.cpp', 'int defined_later = 1;')

    assert.throws(() => checkPatches(machine(), []), /1-uses\.patch does not compile.*defined_later/s)
    checkPatches(machine(), ['defines'])
    assert.throws(() => checkPatches(machine(), ['third']), /no patch has "third"/)
  })
})
