import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { runChild } from '../helpers/child.ts'
import { compiledPath } from '../helpers/compiled.ts'

const page = readFileSync(join(import.meta.dirname, '../../docs/guide/threads.md'), 'utf8')
const programs = [...page.matchAll(/```js\n(.*?)```/gs)].map(([, text = '']) => text)
const EXPECTED_OUTPUTS = ['done by a worker\n', 'echo: hello\n', 'done by a worker\n']

describe('the page about threads', () => {
  EXPECTED_OUTPUTS.forEach((saying, index) => {
    it(`prints ${saying.trim()} from program ${index + 1}`, async () => {
      const name = `test/docs/threads-page-${index}.ts`
      const source = (programs[index] ?? '').replace("'czmq'", "'../../src/index.js'")
      const file = compiledPath(name)
      writeFileSync(file, source)
      const { code, signal, stdout, stderr } = await runChild(name)
      assert.deepEqual(
        { code, signal, stdout, stderr },
        { code: 0, signal: null, stdout: saying, stderr: '' },
      )
    })
  })

  it('has no program without an expected output', () => {
    assert.equal(programs.length, EXPECTED_OUTPUTS.length)
  })
})
