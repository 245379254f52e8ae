import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '../helpers/folder.ts'
import { describeIf } from '../helpers/skip.ts'

const ROOT = realpathSync(join(import.meta.dirname, '../..'))
const SCRIPT = join(ROOT, 'scripts/install.mjs')
const NPM_OPTIONS = ['--prefer-offline', '--no-audit', '--no-fund', '--ignore-scripts']
const PRINT_ADDON = "require('czmq').library.addon?.path"
const NATIVE = `native-${process.platform}-${process.arch}`

const env = { ...process.env, CZMQ_LIBRARY: '' }
let project = ''

const run = (program: string, args: string[], cwd = project): string =>
  execFileSync(program, args, { cwd, env, encoding: 'utf8', stdio: 'pipe' }).trim()

/** Runs the script in the project, and returns its stderr. */
function install(...options: string[]): string {
  const args = [SCRIPT, ...options, ...NPM_OPTIONS]
  const { status, stderr } = spawnSync(process.execPath, args, { cwd: project, env, encoding: 'utf8' })
  assert.equal(status, 0, stderr)
  return stderr
}

/**
 * Creates a project, runs the script in it, and then reinstalls from only the lock file and the tarballs.
 * Returns the script's stderr.
 */
function createProject(...options: string[]): string {
  project = realpathSync(temporaryFolder())
  const messages = install(...options)
  rmSync(join(project, 'node_modules'), { recursive: true })
  run('npm', ['ci', ...NPM_OPTIONS])
  return messages
}

const isBuilt = existsSync(join(ROOT, 'packages', NATIVE, 'czmq.node'))

describeIf('npm run build:prebuilt', isBuilt)('scripts/install.mjs', function () {
  this.timeout(600_000)
  const readInfo = () => JSON.parse(run('node_modules/.bin/czmq', ['info', '--json']))

  it('gives a new project the native package, and changes the library only on request', () => {
    assert.match(createProject(), /has czmq's patches/)
    const file = { path: join(project, 'node_modules/@czmq', NATIVE, 'czmq.node'), origin: 'package' }
    const { library, addon, patched } = readInfo()
    assert.deepEqual({ library, addon, patched }, { library: file, addon: file, patched: true })

    assert.match(install('--library', 'system'), /lacks czmq's patches/)
    assert.equal(readInfo().library.origin, 'system')
    assert.doesNotMatch(readFileSync(join(project, 'package-lock.json'), 'utf8'), /@czmq\/native/)

    assert.match(install('--native-only'), new RegExp(`^Installed @czmq/${NATIVE}$`, 'm'))
    assert.match(run('node_modules/.bin/czmq', ['info']), /^patched +yes$/m)
  })
})

describe('scripts/install.mjs --library=system', function () {
  this.timeout(600_000)
  before(() => void createProject('--library=system'))

  it('installs a czmq whose info says how to get the patches', () => {
    assert.match(
      run('node_modules/.bin/czmq', ['info']),
      /^patched +no; .*system-libzmq\.md.*--library=native$/m,
    )
  })

  it('refuses an unknown library, and --native-only', () => {
    assert.throws(() => install('--library=sytem'), /--library must be native or system, not "sytem"/)
    assert.throws(() => install('--library=system', '--native-only'), /contradicts/)
  })

  it('warns of a mistyped option, and refuses it only if npm would install its value', () => {
    // The invalid last option ends the command before the slow installation
    for (const option of ['--libary=system', '--system', '--native'])
      assert.throws(() => install(option, '--library='), /Warning: unknown option.*--library must be/s)
    assert.throws(() => install('--libary', 'system', '--library='), /czmq: unknown option.*Usage:/s)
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
