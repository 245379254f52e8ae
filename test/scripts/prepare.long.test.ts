import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setUp } from '../../scripts/setup/main.mjs'
import { copySetup, installPackages, makeSandbox, type Sandbox } from './sandbox.ts'

const NPM_SETTINGS = ['install-links=false', 'offline=true', 'audit=false', 'update-notifier=false']

/** Stands for the bundler. Its result reports a library that needs no further build. */
const BUNDLER = `
  import { writeFileSync } from 'node:fs'
  writeFileSync(process.argv[2] + '/index.cjs', "exports.library = { origin: 'package' }")`

/** Runs the real npm in a project like ours, whose dependencies are local tarballs. */
describe('the prepare script', function () {
  this.timeout(300_000)
  let sandbox: Sandbox

  beforeEach(() => {
    sandbox = makeSandbox()
    Object.assign(sandbox.machine.env, { PATH: process.env.PATH, HOME: dirname(sandbox.machine.project) })
    sandbox.write('.npmrc', NPM_SETTINGS.join('\n'))
    installPackages(sandbox)
    copySetup(sandbox)
    sandbox.write('scripts/compile/bundle/main.mjs', BUNDLER)

    pack('tool', '1.0.0')
    pack('tool', '2.0.0')
    sandbox.write('package/bin/tsc', sandbox.read('node_modules/typescript-7/bin/tsc'))
    pack('typescript-7', '7.0.0')
    remove('node_modules', 'package-lock.json')

    writeManifest({ tool: 'file:tool-1.0.0.tgz' })
    runNpm('install')
    remove('dist')
  })
  afterEach(() => sandbox.remove())

  function pack(name: string, version: string): void {
    sandbox.write('package/package.json', JSON.stringify({ name, version }))
    execFileSync('tar', ['-czf', `${name}-${version}.tgz`, 'package'], { cwd: sandbox.machine.project })
  }

  function remove(...paths: string[]): void {
    for (const path of paths) rmSync(join(sandbox.machine.project, path), { recursive: true })
  }

  function writeManifest(dependencies: Record<string, string>): void {
    const manifest = {
      ...JSON.parse(sandbox.read('package.json')),
      name: 'czmq',
      version: '1.0.0',
      scripts: { prepare: 'node scripts/setup.mjs install' },
      devDependencies: { czmq: 'file:.', 'typescript-7': 'file:typescript-7-7.0.0.tgz', ...dependencies },
    }
    sandbox.write('package.json', JSON.stringify(manifest))
  }

  function runNpm(...args: string[]): void {
    const { project, env } = sandbox.machine
    const { status, stderr } = spawnSync('npm', args, { cwd: project, env, encoding: 'utf8' })
    assert.equal(status, 0, stderr)
  }

  /** Asserts that czmq is built, and that this version of the tool is both installed and locked. */
  function assertBuiltWith(version: string | undefined): void {
    const manifest = 'node_modules/tool/package.json'
    const installed = sandbox.has(manifest) ? JSON.parse(sandbox.read(manifest)) : undefined
    const locked = JSON.parse(sandbox.read('package-lock.json')).packages['node_modules/tool']
    assert.deepEqual([sandbox.has('dist'), installed?.version, locked?.version], [true, version, version])
  }

  it('lets npm install a version that was changed in package.json', () => {
    writeManifest({ tool: 'file:tool-2.0.0.tgz' })
    runNpm('install')
    assertBuiltWith('2.0.0')
  })

  it('lets npm remove a dependency that was deleted from package.json', () => {
    writeManifest({})
    runNpm('install')
    assertBuiltWith(undefined)
  })

  it('does not undo a change that an npm command makes', () => {
    runNpm('install', '--save-dev', './tool-2.0.0.tgz')
    assertBuiltWith('2.0.0')
    runNpm('uninstall', 'tool')
    assertBuiltWith(undefined)
  })

  it('installs the compiler after --omit=dev', () => {
    runNpm('install', '--omit=dev')
    assertBuiltWith('1.0.0')
  })

  it('replaces stale packages in npm run prepare', () => {
    sandbox.write('node_modules/tool/package.json', '{ "version": "0.1.0" }')
    runNpm('run', 'prepare')
    assertBuiltWith('1.0.0')
  })

  // npm 12 blocks the scripts of another project's dependency, so its variables are set here
  it('replaces stale packages if another project installs the clone', () => {
    sandbox.write('node_modules/tool/package.json', '{ "version": "0.1.0" }')
    Object.assign(sandbox.machine.env, {
      npm_command: 'install',
      npm_config_local_prefix: join(sandbox.machine.root, 'other'),
      npm_lifecycle_event: 'prepare',
    })
    assert.equal(setUp('install', sandbox.machine), 0, sandbox.said.join('\n'))
    assertBuiltWith('1.0.0')
  })
})
