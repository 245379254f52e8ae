import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { readFileSync, realpathSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '../helpers/folder.ts'

const ROOT = realpathSync(join(import.meta.dirname, '../..'))
const SCRIPT = join(ROOT, 'scripts/install.mjs')
const NPM_OPTIONS = ['--prefer-offline', '--no-audit', '--no-fund', '--ignore-scripts']
const PRINT_ADDON = "require('czmq').library.addon?.path"

describe('scripts/install.mjs', function () {
  this.timeout(600_000)
  let project = ''

  const run = (program: string, args: string[], cwd = project): string =>
    execFileSync(program, args, { cwd, encoding: 'utf8', stdio: 'pipe' }).trim()

  before(() => {
    project = realpathSync(temporaryFolder())
    run(process.execPath, [SCRIPT, ...NPM_OPTIONS])
    // The remaining tests use an installation restored from only the lock file and the tarballs
    rmSync(join(project, 'node_modules'), { recursive: true })
    run('npm', ['ci', ...NPM_OPTIONS])
  })

  it('installs the four packages from tarballs inside the project', () => {
    const { dependencies } = JSON.parse(readFileSync(join(project, 'package.json'), 'utf8'))
    assert.deepEqual(Object.keys(dependencies), ['@czmq/device', '@czmq/engine', '@czmq/remote', 'czmq'])
    for (const source of Object.values(dependencies))
      assert.match(String(source), /^file:czmq-tarballs\/.+\.tgz$/)
  })

  it('installs a copy of the addon that the clone uses', () => {
    const expected = run(process.execPath, ['-p', PRINT_ADDON], ROOT).replace(
      ROOT,
      `${project}/node_modules/czmq`,
    )
    assert.equal(run(process.execPath, ['-p', PRINT_ADDON]), expected)
  })

  it('installs the four commands', () => {
    assert.match(run('node_modules/.bin/czmq', ['info']), /libczmq/)
    for (const name of ['czmq-remote', 'czmq-engine', 'czmq-device'])
      assert.match(run(`node_modules/.bin/${name}`, ['--help']), new RegExp(`Usage: ${name}`))
  })

  it('refuses to install in the clone itself', () => {
    const { status, stderr } = spawnSync(process.execPath, [SCRIPT], { cwd: ROOT, encoding: 'utf8' })
    assert.equal(status, 1)
    assert.match(stderr, /Run it in your own project/)
  })
})
