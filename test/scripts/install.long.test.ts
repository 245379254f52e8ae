import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '../helpers/folder.ts'
import { describeWithC } from '../helpers/tools.ts'

const ROOT = realpathSync(join(import.meta.dirname, '../..'))
const SCRIPT = join(ROOT, 'scripts/install.mjs')
const NPM_OPTIONS = ['--no-audit', '--no-fund', '--ignore-scripts']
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
function createProject(library: string, ...options: string[]): string {
  env.CZMQ_LIBRARY = library
  project = realpathSync(temporaryFolder())
  const messages = install(...options)
  rmSync(join(project, 'node_modules'), { recursive: true })
  run('npm', ['ci', ...NPM_OPTIONS])
  return messages
}

const readInfo = () => JSON.parse(run('node_modules/.bin/czmq', ['info', '--json']))

describe('scripts/install.mjs', function () {
  this.timeout(600_000)
  let messages = ''
  before(() => {
    messages = createProject('')
  })

  it('gives a new project the native package', () => {
    assert.match(messages, /has czmq's patches/)
    const file = { path: join(project, 'node_modules/@czmq', NATIVE, 'czmq.node'), origin: 'package' }
    const { library, addon, patched } = readInfo()
    assert.deepEqual({ library, addon, patched }, { library: file, addon: file, patched: true })
  })

  it('refuses --library and --native-only, whose values npm would install', () => {
    for (const args of [['--library', 'system'], ['--library=system'], ['--native-only']])
      assert.throws(
        () => run(process.execPath, [SCRIPT, ...args]),
        /unknown option .* Leave it out\.\n.*CZMQ_LIBRARY=system/,
      )
  })

  it('installs the four packages from tarballs inside the project', () => {
    const { dependencies } = JSON.parse(readFileSync(join(project, 'package.json'), 'utf8'))
    assert.deepEqual(Object.keys(dependencies), ['@czmq/device', '@czmq/engine', '@czmq/remote', 'czmq'])
    for (const source of Object.values(dependencies))
      assert.match(String(source), /^file:czmq-tarballs\/.+\.tgz$/)
  })

  it('installs the four commands', () => {
    assert.match(run('node_modules/.bin/czmq', ['info']), /^patched +yes$/m)
    for (const name of ['czmq-remote', 'czmq-engine', 'czmq-device'])
      assert.match(run(`node_modules/.bin/${name}`, ['--help']), new RegExp(`Usage: ${name}`))
  })

  it('refuses to install in the clone itself', () => {
    const { status, stderr } = spawnSync(process.execPath, [SCRIPT], { cwd: ROOT, encoding: 'utf8' })
    assert.equal(status, 1)
    assert.match(stderr, /Run it in your own project/)
  })
})

describe('scripts/install.mjs --czmq-only', function () {
  this.timeout(600_000)
  const readDependencies = () => JSON.parse(readFileSync(join(project, 'package.json'), 'utf8')).dependencies
  before(() => void createProject('', '--czmq-only'))

  it('installs only czmq and its native package', () => {
    assert.deepEqual(Object.keys(readDependencies()), ['czmq'])
    assert.deepEqual(readdirSync(join(project, 'node_modules/@czmq')), [NATIVE])
    assert.equal(readInfo().patched, true)
  })

  it('updates the other packages that the project already has', () => {
    run('npm', ['pkg', 'set', 'dependencies.@czmq/remote=file:czmq-tarballs/old.tgz'])
    install('--czmq-only')
    assert.deepEqual(Object.keys(readDependencies()), ['@czmq/remote', 'czmq'])
    assert.match(run('node_modules/.bin/czmq-remote', ['--help']), /Usage: czmq-remote/)
  })
})

describeWithC('scripts/install.mjs with CZMQ_LIBRARY=system', function () {
  this.timeout(600_000)

  it('installs the addon that the clone uses, and no native package', () => {
    assert.match(createProject('system'), /lacks czmq's patches.*Set CZMQ_LIBRARY whenever czmq runs/s)
    assert.doesNotMatch(readFileSync(join(project, 'package-lock.json'), 'utf8'), /@czmq\/native/)
    const { library, addon } = readInfo()
    assert.equal(library.origin, 'system')
    assert.equal(
      addon.path,
      run(process.execPath, ['-p', PRINT_ADDON], ROOT).replace(ROOT, `${project}/node_modules/czmq`),
    )
    assert.equal(existsSync(join(addon.path, '../LICENSES')), addon.path.includes('/prebuilds/'))
    assert.match(run('node_modules/.bin/czmq', ['info']), /^patched +no; .*system-libzmq\.md/m)
  })
})
