import assert from 'node:assert/strict'
import { checkSameAddon, chooseLibrary } from '../../scripts/release/library-choice.mjs'
import { thisMachine } from '../../scripts/setup/machine.mjs'
import { createFolder } from './files.ts'

describe('the choice of a library, for a user who cannot install the build tools,', () => {
  function choose(files: Record<string, string>, requested?: 'native' | 'system', platform = 'linux') {
    const env = { PATH: createFolder({ 'apt-get': '' }) }
    const machine = { ...thisMachine(), platform, arch: 'x64', nodeHeaders: 'include', uid: 1000, env }
    return chooseLibrary(machine, createFolder(files), requested)
  }
  const installed = (origin: string) => ({
    'node_modules/czmq/index.js': `exports.library = { origin: '${origin}' }`,
  })
  const declared = { 'package.json': '\uFEFF{ "devDependencies": { "@czmq/native-linux-x64": "*" } }\r\n' }

  it("gives a new project the system's library, and names what is missing", () => {
    const { target, note = '' } = choose({})
    assert.equal(target, null)
    assert.match(note, /could not be built.*sudo apt-get install.* g\+\+ .*cmake.*--library=native/s)
    assert.match(String(choose({}, undefined, 'darwin').note), /needs Debian/)
  })

  it("keeps the system's library in a project that has czmq, also before npm ci", () => {
    for (const files of [installed('system'), { 'package.json': '{ "dependencies": { "czmq": "*" } }' }])
      assert.match(String(choose(files).note), /^The project had no native package.*--library=native/)
  })

  it('fails instead of taking the patched library from a project', () => {
    for (const files of [installed('package'), declared])
      assert.throws(() => choose(files), /could not be built.*unchanged.*--library=system/s)
  })

  it('finds the native package in the lock file, before npm ci', () => {
    const files = {
      'package.json': '{ "dependencies": { "czmq": "*" } }',
      'package-lock.json': '{ "packages": { "node_modules/@czmq/native-linux-x64": {} } }',
    }
    assert.throws(() => choose(files), /could not be built.*unchanged/s)
  })

  it('treats a project as new after an interrupted installation, but not after one with --no-save', () => {
    const files = { ...installed('system'), 'czmq-tarballs/czmq.tgz': '' }
    assert.match(String(choose(files).note), /could not be built/)
    const hiddenLock = { 'node_modules/.package-lock.json': '{ "packages": { "node_modules/czmq": {} } }' }
    assert.match(String(choose({ ...files, ...hiddenLock }).note), /had no native package/)
  })

  it('gives the requested library or fails', () => {
    assert.deepEqual(choose(declared, 'system'), { target: null })
    assert.throws(() => choose({}, 'native'), /could not be built/)
  })

  it('names a package.json that is invalid', () => {
    assert.throws(() => choose({ 'package.json': '{' }), /package\.json cannot be read/)
  })
})

describe('the check for --native-only', () => {
  function check(source: string): string {
    const said: string[] = []
    const project = createFolder({ 'native/module.c': 'INTERFACE_VERSION = 2' })
    const files = { 'node_modules/czmq/package.json': '{}', 'node_modules/czmq/native/module.c': source }
    checkSameAddon({ ...thisMachine(), project, say: (line) => void said.push(line) }, createFolder(files))
    return said.join()
  }

  it('accepts the same sources, and warns of other sources or another interface', () => {
    assert.equal(check('INTERFACE_VERSION = 2'), '')
    assert.match(check('INTERFACE_VERSION = 2;'), /^Warning: .*another commit/)
    assert.match(check('INTERFACE_VERSION = 1'), /^Warning: .*cannot load this addon.*--library=native/s)
  })
})
