import assert from 'node:assert/strict'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { applyPatches, describePatch, readPatches } from '../../scripts/prebuild/patches.mjs'
import { findProgram, thisMachine } from '../../scripts/setup/machine.mjs'
import { describeWith } from '../helpers/describe-with.ts'
import { freshFolder } from '../helpers/folder.ts'

function patch(from: string, to: string): string {
  return `Calls ${to}.\n\nDetails.\n\n--- a/a.c\n+++ b/a.c\n@@ -1,3 +1,3 @@\n {\n-${from}\n+${to}\n }\n`
}

describeWith('library patches', findProgram(thisMachine(), 'patch') !== null, 'library patches', () => {
  const folder = freshFolder()
  const machine = () => ({ ...thisMachine(), project: folder() })

  function write(path: string, text: string): void {
    mkdirSync(dirname(join(folder(), path)), { recursive: true })
    writeFileSync(join(folder(), path), text)
  }

  beforeEach(() => {
    write('packages/native/patches/lib/2.patch', patch('better', 'right'))
    write('packages/native/patches/lib/1.patch', patch('wrong', 'better'))
  })

  it('leave no backup if a hunk is at another line', () => {
    write('lib/a.c', '\n\n{\nwrong\n}\n')
    applyPatches(machine(), folder())
    assert.deepEqual(readdirSync(join(folder(), 'lib')), ['a.c'])
  })

  it('are applied in the order of their names', () => {
    write('lib/a.c', '{\nwrong\n}\n')
    applyPatches(machine(), folder())
    assert.equal(readFileSync(join(folder(), 'lib/a.c'), 'utf8'), '{\nright\n}\n')
  })

  const misfits = { 'has the change already': '{\nbetter\n}\n', 'has other context': '(\nwrong\n)\n' }
  for (const [reason, source] of Object.entries(misfits))
    it(`stop the build if the source ${reason}`, () => {
      write('lib/a.c', source)
      assert.throws(() => applyPatches(machine(), folder()), /lib\/1\.patch does not apply/)
    })

  it('take their description from their first line', () => {
    assert.deepEqual(readPatches(machine()).map(describePatch), [
      { package: 'lib', file: 'a.c', why: 'Calls better.' },
      { package: 'lib', file: 'a.c', why: 'Calls right.' },
    ])
  })
})

describe('the patches of libzmq', () => {
  const patches = readPatches(thisMachine()).filter(({ source }) => source === 'libzmq')

  it("mention czmq only if they are czmq's own", () => {
    for (const { path, text } of patches) assert(path.includes('libzmq/9') || !/czmq/i.test(text), path)
  })

  it('use the options of zmq_czmq.h by name, and each option has its own number', () => {
    const header = readFileSync(join(thisMachine().project, 'native/zmq_czmq.h'), 'utf8')
    const options = [...header.matchAll(/^#define (\w+) (0x637a\w+)$/gm)]
    assert(options.length > 0)
    assert.equal(new Set(options.map(([, , number]) => number)).size, options.length)
    for (const [, name] of options)
      assert(
        patches.some(({ text }) => text.includes(String(name))),
        name,
      )
    for (const { path, text } of patches) assert(!text.includes('0x637a'), path)
  })
})

describe('the table of patches', () => {
  it('has one row for each patch', () => {
    const page = readFileSync(join(thisMachine().project, 'packages/native/patches/README.md'), 'utf8')
    assert.deepEqual(
      [...page.matchAll(/^\| `(.+?)` \| .+ \| .+ \|$/gm)].map(
        ([, name]) => `packages/native/patches/${name}.patch`,
      ),
      readPatches(thisMachine()).map(({ path }) => path),
    )
  })
})
