import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Outcome, runExample } from './pipeline-process.ts'

const ROOT = join(import.meta.dirname, '../..')
const readme = readFileSync(join(ROOT, 'README.md'), 'utf8')

/** Name and text of each program in the README. */
const programs = [...readme.matchAll(/<!-- examples\/(\S+)\.ts -->\n```ts\n(.*?)```/gs)].map(
  ([, name = '', text = '']) => ({ name, text }),
)

const README_EXAMPLES = ['push-pull/socket', 'push-pull/namespace', 'push-pull/raw', 'sockets/curve']
/** The expected output of the short examples. */
const expectedOutputs: Record<string, string> = {
  ...Object.fromEntries(README_EXAMPLES.map((name) => [name, 'hello\n'])),
  'sockets/request-reply': 'hello Ada\n',
  'sockets/publish-subscribe': 'sky: clear\n',
}

function getExpectedOutcome(name: string): Outcome {
  return { code: 0, signal: null, stdout: expectedOutputs[name] ?? '', stderr: '' }
}

describe('the README', () => {
  it('shows exactly one program per API level, followed by a CURVE program', () => {
    assert.deepEqual(
      programs.map(({ name }) => name),
      README_EXAMPLES,
    )
    assert.equal(readme.split('```ts').length - 1, programs.length)
  })

  for (const { name, text } of programs) {
    it(`shows examples/${name}.ts verbatim`, () => {
      assert.equal(text, readFileSync(join(ROOT, 'examples', `${name}.ts`), 'utf8'))
    })
  }
})

describe('the short examples', () => {
  for (const name of Object.keys(expectedOutputs)) {
    it(`${name} is valid JavaScript`, () => {
      const text = readFileSync(join(ROOT, 'examples', `${name}.ts`), 'utf8')
      const options = ['--input-type=module', '--check', '-']
      const { status, stderr } = spawnSync(process.execPath, options, { input: text, encoding: 'utf8' })
      assert.equal(status, 0, stderr)
    })

    it(`${name} prints the expected output`, async () => {
      assert.deepEqual(await runExample(`${name}.ts`), getExpectedOutcome(name))
    })

    it(`${name} needs no addon`, async () => {
      assert.deepEqual(
        await runExample(`${name}.ts`, [], { env: { CZMQ_EVENT_LOOP: 'poll' } }),
        getExpectedOutcome(name),
      )
    })
  }
})
