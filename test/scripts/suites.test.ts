import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { findTests } from '../../scripts/test/files.mjs'
import { SUITES } from '../../scripts/test/suites.mjs'
import { files } from '../docs/files.ts'

const { scripts } = JSON.parse(readFileSync('package.json', 'utf8')) as { scripts: object }

/** Files whose commands are not for today's clone: the history, and other projects. */
const OTHER_COMMANDS = /^(CHANGELOG\.md|test\/package\/packed\/)/
const TEXT_FILE = /\.(md|[cm]?[jt]s|json|ya?ml|txt)$|^\.ci\//

/** Returns the names that follow a command in the repository's files, and that `exists` rejects. */
function findUnknownNames(command: RegExp, exists: (name: string) => boolean): string[] {
  return files
    .filter((file) => TEXT_FILE.test(file) && !OTHER_COMMANDS.test(file))
    .flatMap((file) =>
      [...readFileSync(file, 'utf8').matchAll(command)]
        .filter(([, name = '']) => !exists(name))
        .map(([text]) => `${file}: ${text}`),
    )
}

describe('the table of suites', () => {
  it('gives each suite either files or a program, and all of them exist', () => {
    for (const [name, { files, program }] of SUITES) {
      assert.notEqual(files === undefined, program === undefined, name)
      const places = typeof files === 'function' ? files() : (files ?? [])
      for (const place of places) assert.notDeepEqual(findTests(place), [], `${name}: ${place}`)
      assert.ok(program ? program.some(existsSync) : places.length > 0, name)
    }
  })

  it('is printed by --list', () => {
    const { status, stdout } = spawnSync(process.execPath, ['scripts/test.mjs', '--list'], {
      encoding: 'utf8',
    })
    assert.equal(status, 0)
    for (const [name, { purpose }] of SUITES)
      assert.ok(stdout.replaceAll(/ +/g, ' ').includes(`\n${name} ${purpose}`), name)
  })

  it('has each suite that a page, a message or CI names', () => {
    const command = /(?:npm test --|^ *suite|then suite) ([a-z][a-z-]*)(?=[\s`';]|$)/gm
    assert.deepEqual(
      findUnknownNames(command, (name) => SUITES.has(name)),
      [],
    )
  })
})

describe('the scripts of package.json', () => {
  it('are at most 20', () => {
    assert.ok(Object.keys(scripts).length <= 20)
  })

  it('include each script that a page, a message or CI names', () => {
    assert.deepEqual(
      findUnknownNames(/npm run ([a-z]+(?::[a-z-]+)?)/g, (name) => name in scripts),
      [],
    )
  })
})
