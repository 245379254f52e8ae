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

/** What they say, in the README's order. */
const sayings: Record<string, string> = {
  'push-pull/socket': 'hello\n',
  'sockets/request-reply': 'hello Ada\n',
  'sockets/publish-subscribe': 'sky: clear\n',
  'sockets/curve': 'hello\n',
  'push-pull/namespace': 'hello\n',
  'push-pull/raw': 'hello\n',
}

function saying(name: string): Outcome {
  return { code: 0, signal: null, stdout: sayings[name] ?? '', stderr: '' }
}

describe('the README', () => {
  it('shows the asynchronous sockets, then one program at the other API levels, and no other program', () => {
    assert.deepEqual(
      programs.map(({ name }) => name),
      Object.keys(sayings),
    )
    assert.equal(readme.split('```ts').length - 1, programs.length)
  })

  for (const { name, text } of programs) {
    it(`shows examples/${name}.ts as it is`, () => {
      assert.equal(text, readFileSync(join(ROOT, 'examples', `${name}.ts`), 'utf8'))
    })

    it(`shows with ${name} a program that also runs as JavaScript`, () => {
      const options = ['--input-type=module', '--check', '-']
      const { status, stderr } = spawnSync(process.execPath, options, { input: text, encoding: 'utf8' })
      assert.equal(status, 0, stderr)
    })

    it(`shows with ${name} a program that says what it should`, async () => {
      assert.deepEqual(await runExample(`${name}.js`), saying(name))
    })

    it(`shows with ${name} a program that needs no addon`, async () => {
      assert.deepEqual(await runExample(`${name}.js`, [], { env: { CZMQ_EVENT_LOOP: 'poll' } }), saying(name))
    })
  }
})
