import assert from 'node:assert/strict'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { detectPackageManager } from '../../scripts/release/project/detection.mjs'
import { findWorkspaceRoot } from '../../scripts/release/project/workspace.mjs'
import { installTarballs } from '../../scripts/release/project.mjs'
import { thisMachine } from '../../scripts/setup/machine.mjs'
import { createFolder } from './files.ts'

type Files = Record<string, string>

const NPM = { 'package-lock.json': '{}' }
const NPM_MODULES = { 'node_modules/.package-lock.json': '' }
const PNPM = { 'pnpm-lock.yaml': "lockfileVersion: '9.0'\n" }
const YARN_1 = { 'yarn.lock': '# yarn lockfile v1\n' }
const DECLARED_YARN_1 = { ...YARN_1, 'package.json': '{ "packageManager": "yarn@1.22.22" }' }
const YARN_4 = { 'yarn.lock': '__metadata:\n  version: 10\n' }

/** The programs in PATH only print their version; other commands fail. `npm test -- installer` uses the real ones. */
function createMachine(files: Files, versions: Record<string, number> = {}, path = '.') {
  const scripts = Object.entries(versions).map(([name, major]) => [
    name,
    `#!/bin/sh\n[ "$1" = --version ] && echo ${major}.0.0`,
  ])
  const env = { PATH: createFolder(Object.fromEntries(scripts)) }
  return { ...thisMachine(), project: join(createFolder(files), path), env, say: () => undefined }
}

describe("the detection of a project's package manager", () => {
  const member = { 'app/package.json': '{}' }
  const cases: [string, string, Files, string?][] = [
    ['npm', 'an empty folder', {}],
    ['npm', 'a project with a forgotten yarn.lock', { ...NPM, ...YARN_4 }],
    ['npm', 'a project that npm has installed', { ...PNPM, ...NPM, ...NPM_MODULES }],
    ['npm', 'a project that npm has installed without a lock file', { ...YARN_1, ...NPM_MODULES }],
    [
      'npm',
      'a project that declares an unused Yarn',
      { ...NPM, 'package.json': '{ "packageManager": "yarn@1.22.22" }' },
    ],
    ['npm', 'a project that npm has installed after Yarn 1', { ...DECLARED_YARN_1, ...NPM, ...NPM_MODULES }],
    ['yarn', 'a checkout that declares Yarn 1, and has both lock files', { ...DECLARED_YARN_1, ...NPM }],
    ['pnpm', 'a project that has changed from npm', { ...PNPM, ...NPM_MODULES }],
    ['npm', 'a folder below an unrelated project', { ...PNPM, ...member, 'package.json': '{' }, 'app'],
    ['pnpm', 'a project with a forgotten package-lock.json', { ...NPM, ...PNPM }],
    ['pnpm', 'a project that only declares it', { 'package.json': '{ "packageManager": "pnpm@12.0.0" }' }],
    [
      'yarn',
      'a project that Yarn 1 has installed',
      { ...NPM, ...YARN_1, 'node_modules/.yarn-integrity': '' },
    ],
    [
      'yarn',
      'a workspace',
      { ...YARN_1, ...member, 'package.json': '{ "workspaces": { "packages": ["*"] } }' },
      'app',
    ],
    ['bun', 'a project with bun.lock', { 'bun.lock': '' }],
  ]
  for (const [name, title, files, path] of cases)
    it(`chooses ${name} for ${title}`, () => {
      assert.equal(detectPackageManager(createMachine(files, { yarn: 1 }, path)).name, name)
    })

  it("chooses npm if only Yarn 1's lock file exists, and PATH has no Yarn 1", () => {
    for (const versions of [{}, { yarn: 4 }])
      assert.equal(detectPackageManager(createMachine(YARN_1, versions)).name, 'npm')
  })

  it('chooses npm if the project declares Yarn 1 or was installed by it, and PATH has no Yarn 1', () => {
    for (const files of [DECLARED_YARN_1, { ...YARN_1, 'node_modules/.yarn-integrity': '' }])
      assert.equal(detectPackageManager(createMachine(files)).name, 'npm')
  })

  it('does not choose npm if the project declares a later Yarn, and PATH has none', () => {
    const files = { ...YARN_1, 'package.json': '{ "packageManager": "yarn@4.0.0" }' }
    assert.equal(detectPackageManager(createMachine(files)).name, 'yarn')
  })

  it('chooses npm for the lock files of both npm and Bun, unless PATH has Bun', () => {
    for (const lock of ['bun.lock', 'bun.lockb']) {
      const files = { ...NPM, [lock]: '' }
      assert.equal(detectPackageManager(createMachine(files)).name, 'npm')
      assert.equal(detectPackageManager(createMachine(files, { bun: 1 })).name, 'bun')
    }
  })

  it('reads the patterns of a workspace', () => {
    const lists = {
      '\n- apps/* # comment\n': true,
      "\r\n  # comment\r\n\r\n  - './apps/**'\r\n": true,
      ' [docs, "{apps,libs}/w?b/"]': true,
      '\n  - "@(apps|libs)/[a-z]*"': true,
      '\n  - "*"\nother:\n  - apps/*': false,
      '\n  - "**"\n  - "!**/web/**"': false,
    }
    for (const [list, isMember] of Object.entries(lists)) {
      const root = createFolder({ 'pnpm-workspace.yaml': `packages:${list}` })
      assert.equal(findWorkspaceRoot(join(root, 'apps/web')) === root, isMember, list)
    }
  })
})

describe("installing tarballs in another package manager's project", () => {
  const tarballs = ['czmq', '@czmq/native-aix'].map((name, at) => ({
    name,
    file: `czmq-${at}.tgz`,
    content: Buffer.from(name),
  }))
  const install = (machine: ReturnType<typeof createMachine>, ...npmArgs: string[]) =>
    installTarballs(machine, tarballs, { npmArgs })

  const cases: [string, Files, Record<string, number>, RegExp][] = [
    ['is missing', PNPM, {}, /not found in PATH.*\n {2}pnpm install/s],
    ['fails', PNPM, { pnpm: 12 }, /pnpm failed.*\n {2}pnpm install/s],
    ['is too old', YARN_4, { yarn: 1 }, /PATH has yarn 1.*format of yarn 4.*\n {2}yarn install$/s],
    [
      'is too new',
      { 'node_modules/.modules.yaml': 'packageManager: pnpm@9.1.0' },
      { pnpm: 12 },
      /is for pnpm 9/,
    ],
  ]
  for (const [title, files, versions, message] of cases)
    it(`keeps the tarballs and their entries if the package manager ${title}`, () => {
      const manifest = '{\r\n\t"devDependencies": { "czmq": "*" }\r\n}'
      const machine = createMachine({ ...files, 'package.json': manifest }, versions)
      const read = (name: string) => readFileSync(join(machine.project, name.replace('file:', '')), 'utf8')
      assert.throws(() => install(machine), message)
      const { devDependencies, optionalDependencies } = JSON.parse(read('package.json'))
      assert.equal(read(devDependencies.czmq), 'czmq')
      assert.equal(read(optionalDependencies['@czmq/native-aix']), '@czmq/native-aix')
      assert.match(read('package.json'), /^\{\r\n\t"/)
    })

  it("translates npm's arguments, and quotes them in the command", () => {
    const machine = createMachine(YARN_4, { yarn: 4 })
    const args = ['--no-audit', '--save-dev', '--ignore-scripts', 'ms@>2']
    assert.throws(() => install(machine, ...args), /yarn add -D --mode=skip-build 'ms@>2'$/)
  })

  it("tells a package from an option's value", () => {
    const machine = createMachine(YARN_1, { yarn: 1 })
    assert.throws(() => install(machine, '--ignore-scripts', 'ms'), /yarn add --ignore-scripts ms$/)
    assert.throws(() => install(machine, '--cache-folder', 'ms'), /yarn install --cache-folder ms$/)
  })

  it('runs Yarn 1 in the root of a workspace', () => {
    const files = { ...YARN_1, 'package.json': '{ "workspaces": ["*"] }', 'app/package.json': '{}' }
    assert.throws(() => install(createMachine(files, { yarn: 1 }, 'app')), /yarn --cwd \.\. install$/)
  })

  it('lets Yarn 1 change a lock file that .yarnrc freezes', () => {
    const machine = createMachine({ ...YARN_1, '.yarnrc': '--install.frozen-lockfile true\n' }, { yarn: 1 })
    const script = '#!/bin/sh\n[ "$1" = install ] || echo 1.0.0\nprintf %s "$3" > settings'
    writeFileSync(join(machine.env.PATH, 'yarn'), script)
    install(machine)
    const settings = readFileSync(join(machine.project, 'settings'), 'utf8')
    assert.match(readFileSync(settings, 'utf8'), /^--install\.frozen-lockfile false$/m)
  })

  it('deletes the tarball of the previous build', () => {
    const machine = createMachine(YARN_1, { yarn: 1 })
    writeFileSync(join(machine.env.PATH, 'yarn'), '#!/bin/sh\n[ "$1" = install ] || echo 1.0.0')
    const previous = tarballs.map((each) => ({ ...each, content: Buffer.from('previous') }))
    installTarballs(machine, previous, { npmArgs: [] })
    install(machine)
    const folder = join(machine.project, 'czmq-tarballs')
    const names = readdirSync(folder).filter((name) => name.endsWith('.tgz'))
    assert.deepEqual(
      names.map((name) => readFileSync(join(folder, name), 'utf8')),
      ['czmq', '@czmq/native-aix'],
    )
  })

  it('changes nothing with --dry-run or --no-save', () => {
    const machine = createMachine(PNPM, { pnpm: 12 })
    assert.equal(install(machine, '--dry-run'), false)
    assert.throws(() => install(machine, '--no-save'), /only with npm/)
    assert.deepEqual(readdirSync(machine.project), ['pnpm-lock.yaml'])
  })
})
