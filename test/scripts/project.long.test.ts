import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { installTarballs, listDependencies } from '../../scripts/release/project.mjs'
import { thisMachine } from '../../scripts/setup/machine.mjs'
import { temporaryFolder } from '../helpers/folder.ts'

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
  const install = (tarballs: ReturnType<typeof pack>[], unwanted: string[], ...args: string[]) =>
    installTarballs({ ...thisMachine(), project }, tarballs, { npmArgs: [...NPM_OPTIONS, ...args], unwanted })
  const readFiles = () =>
    readdirSync(project, { recursive: true, encoding: 'utf8' })
      .filter((name) => /^package.*json$|\.tgz$/.test(name))
      .map((name) => [name, readFileSync(join(project, name), 'base64')])

  before(() => {
    project = temporaryFolder()
    install([pack('main'), pack('foreign', { os: ['aix'] })], [], '--force')
  })

  it('restores the files if npm fails', () => {
    const files = readFiles()
    assert.throws(() => install([pack('main', { os: ['aix'] }), pack('added')], []), /failed: npm install/)
    assert.deepEqual(readFiles(), files)
  })

  it('restores the files after a dry run', () => {
    const files = readFiles()
    assert.equal(install([pack('main', { description: 'new' })], ['foreign'], '--dry-run'), false)
    assert.deepEqual(readFiles(), files)
  })

  it('removes that package, and replaces a tarball of the same version', () => {
    assert.equal(install([pack('main', { description: 'new' })], ['foreign']), true)
    assert.deepEqual(listDependencies(project), ['main'])
    assert.match(readFileSync(join(project, 'node_modules/main/package.json'), 'utf8'), /"new"/)
  })
})
