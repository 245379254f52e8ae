import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { tarballName } from '../../scripts/release/person.mjs'
import { installTarballs, listDependencies } from '../../scripts/release/project.mjs'
import { thisMachine } from '../../scripts/setup/machine.mjs'
import { temporaryFolder } from '../helpers/folder.ts'
import { createFolder } from './files.ts'

const NPM_OPTIONS = ['--offline', '--no-audit', '--no-fund', '--silent']

function pack(name: string, fields: object = {}) {
  const cwd = temporaryFolder()
  mkdirSync(join(cwd, 'package'))
  writeFileSync(join(cwd, 'package/package.json'), JSON.stringify({ name, version: '1.0.0', ...fields }))
  execFileSync('tar', ['czf', 'packed.tgz', 'package'], { cwd })
  return { name, file: `${name}.tgz`, content: readFileSync(join(cwd, 'packed.tgz')) }
}

describe('installing tarballs in a project that has a package for another platform', function () {
  this.timeout(120_000)
  let project = ''
  const install = (tarballs: ReturnType<typeof pack>[], ...args: string[]) =>
    installTarballs({ ...thisMachine(), project }, tarballs, { npmArgs: [...NPM_OPTIONS, ...args] })
  const readFiles = () =>
    readdirSync(project, { recursive: true, encoding: 'utf8' })
      .filter((name) => /^package.*json$|\.tgz$/.test(name))
      .map((name) => [name, readFileSync(join(project, name), 'base64')])

  before(() => {
    project = temporaryFolder()
    install([pack('main'), pack('foreign', { os: ['aix'] })], '--force')
  })

  it('restores the files if npm fails', () => {
    const files = readFiles()
    assert.throws(() => install([pack('main', { os: ['aix'] }), pack('added')]), /failed: npm install/)
    assert.deepEqual(readFiles(), files)
  })

  it('restores the files after a dry run', () => {
    const files = readFiles()
    assert.equal(install([pack('main', { description: 'new' })], '--dry-run', '--force'), false)
    assert.deepEqual(readFiles(), files)
  })

  it('replaces a tarball of the same version', () => {
    assert.equal(install([pack('main', { description: 'new' })], '--force'), true)
    assert.deepEqual(listDependencies(project), ['foreign', 'main'])
    assert.match(readFileSync(join(project, 'node_modules/main/package.json'), 'utf8'), /"new"/)
  })
})

describe('updating a project that requires the native packages of two platforms', function () {
  this.timeout(120_000)
  const yarnLock = '__metadata:\n  version: 10\n'
  let project = ''
  const read = (name: string) => readFileSync(join(project, name), 'utf8')
  const packRelease = (version: string) =>
    [
      pack('czmq', { version }),
      pack('@czmq/remote', { version, peerDependencies: { czmq: version } }),
      pack('@czmq/native-own', { version }),
    ].map((each) => ({ ...each, file: tarballName(each.name, version) }))

  before(() => {
    const old = [
      ...packRelease('0.2.0'),
      { ...pack('@czmq/native-aix', { os: ['aix'] }), file: 'czmq-aix.tgz' },
    ]
    const files = Object.fromEntries(old.map(({ file, content }) => [`./czmq-tarballs/${file}`, content]))
    project = createFolder({ ...files, 'package.json': '{}' })
    execFileSync('npm', ['install', '--force', ...NPM_OPTIONS, ...Object.keys(files)], { cwd: project })
    writeFileSync(join(project, 'yarn.lock'), yarnLock)
    installTarballs({ ...thisMachine(), project }, packRelease('0.3.0'), {
      npmArgs: [...NPM_OPTIONS, '--save-dev'],
    })
  })

  it('makes both optional, also with --save-dev', () => {
    const { devDependencies, optionalDependencies } = JSON.parse(read('package.json'))
    assert.deepEqual(Object.keys(devDependencies), ['@czmq/remote', 'czmq'])
    assert.deepEqual(Object.keys(optionalDependencies), ['@czmq/native-aix', '@czmq/native-own'])
    const { packages } = JSON.parse(read('package-lock.json'))
    for (const name of Object.keys(optionalDependencies))
      assert.equal(packages[`node_modules/${name}`].optional, true)
  })

  it('keeps the tarballs of the previous version, and adds a .gitignore', () => {
    const tarballs = [
      'czmq-aix.tgz',
      ...['0.2.0', '0.3.0'].flatMap(packRelease).map(({ file }) => file),
    ].sort()
    assert.deepEqual(readdirSync(join(project, 'czmq-tarballs')).sort(), ['.gitignore', ...tarballs])
  })

  it('keeps a forgotten lock file of Yarn 4', () => {
    assert.equal(read('yarn.lock'), yarnLock)
  })
})
