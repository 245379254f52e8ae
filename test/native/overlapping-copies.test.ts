// Tests the Linux package under Apple's rules for overlapping copies. The macOS packages are built from the
// same sources, but cannot run on Linux.

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { runCode } from '../helpers/child.ts'
import { describePatched } from '../helpers/patched.ts'
import { preload } from '../helpers/preload.ts'

describePatched("the patched library, with Apple's rules for overlapping copies,", () => {
  let env: NodeJS.ProcessEnv

  before(function () {
    env = preload(this, readFileSync(join(import.meta.dirname, 'overlapping-copies.c'), 'utf8'))
  })

  it('would be killed if it copied a string onto itself', async () => {
    const { signal } = await runCode(
      `import koffi from 'koffi'
      const text = Buffer.from('text\\0')
      koffi.load(null).func('void *strcpy(void *, void *)')(text, text)`,
      { env },
    )
    assert.match(String(signal), /^SIG(ILL|TRAP)$/)
  })

  it('loads, and takes its own prefix of thread names back', async () => {
    const outcome = await runCode(
      `import koffi from 'koffi'
      import { library } from '$src/index.ts'
      const czmq = koffi.load(library.path)
      const read = czmq.func('void *zsys_thread_name_prefix_str()')
      czmq.func('void zsys_set_thread_name_prefix_str(void *)')(read())
      console.log('loaded')`,
      { env },
    )
    assert.deepEqual(outcome, { code: 0, signal: null, stdout: 'loaded\n', stderr: '' })
  })

  it("runs the README's programs", async () => {
    const readme = readFileSync(join(import.meta.dirname, '../../README.md'), 'utf8')
    const programs = [...readme.matchAll(/^```ts\n(.*?)^```/gms)].map(([, code = '']) => code)
    assert.equal(programs.length, 4)
    for (const code of programs) {
      const outcome = await runCode(
        code.replace("from 'czmq'", () => "from '$src/index.ts'"),
        { env },
      )
      assert.deepEqual(outcome, { code: 0, signal: null, stdout: 'hello\n', stderr: '' }, code)
    }
  })
})
