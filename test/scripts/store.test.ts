import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { restoreEntry, saveEntry } from '../../scripts/prebuild/store.mjs'
import { makeSandbox, type Sandbox } from './sandbox.ts'

describe('an entry of the build cache', () => {
  let sandbox: Sandbox
  const path = (name: string): string => join(sandbox.machine.project, name)
  const save = (name = 'cache/entry'): void => saveEntry(sandbox.machine, path('built'), path(name))

  /** Returns whether the entry was restored, and the files that were. */
  function restore(name = 'cache/entry'): [boolean, string[]] {
    const folder = mkdtempSync(path('restored-'))
    return [
      restoreEntry(path(name), folder),
      readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort(),
    ]
  }

  beforeEach(() => {
    sandbox = makeSandbox()
    sandbox.write('built/a.o', 'first')
    sandbox.write('built/more/b.o', 'second')
  })
  afterEach(() => sandbox.remove())

  it('has the saved files, and is not replaced by a clone that finishes later', () => {
    assert.deepEqual(restore(), [false, []])
    save()
    sandbox.write('built/a.o', 'later')
    save()
    assert.deepEqual(restore(), [true, ['a.o', 'more', 'more/b.o']])
    assert.deepEqual([sandbox.read('cache/entry/a.o'), sandbox.said], ['first', []])
  })

  for (const [damage, apply] of Object.entries({
    'a file is empty': () => writeFileSync(path('cache/entry/a.o'), ''),
    'a file is missing': () => rmSync(path('cache/entry/more/b.o')),
    'its digest is missing': () => rmSync(path('cache/entry/SHA256')),
  }))
    it(`is removed if ${damage}`, () => {
      save()
      apply()
      assert.deepEqual([restore(), readdirSync(path('cache'))], [[false, []], []])
    })

  it('is removed when 24 others have been used more recently', () => {
    for (let index = 0; index < 24; index++) {
      save(`cache/${index}`)
      utimesSync(path(`cache/${index}`), index, index)
    }
    restore('cache/0')
    save()
    assert.deepEqual(
      [0, 1, 2].map((name) => existsSync(path(`cache/${name}`))),
      [true, false, true],
    )
  })

  it("removes what an interrupted process left a day ago, but not a running process's files", () => {
    for (const name of ['old', 'running']) mkdirSync(path(`cache/partial-${name}`), { recursive: true })
    utimesSync(path('cache/partial-old'), 0, Date.now() / 1000 - 25 * 3600)
    save()
    assert.deepEqual(readdirSync(path('cache')).sort(), ['entry', 'partial-running'])
  })

  it('does not fail the build if it cannot be written', () => {
    sandbox.write('cache', 'a file')
    save()
    assert.match(sandbox.said.join(), /^Not saved in .*cache: ENOTDIR/)
  })
})
