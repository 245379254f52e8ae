// The tests that need no Electron. Those with a real app are in test/package/electron.

import { deepEqual, doesNotMatch, equal, match, rejects } from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, realpathSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { buildCommand } from '../../src/host/command.ts'
import { findUnpacked } from '../../src/host/electron.ts'
import { buildEnvironment } from '../../src/host/environment.ts'
import type { EngineOptions } from '../../src/host/options.ts'
import { Engines } from '../../src/index.ts'

const PACKAGE = join(import.meta.dirname, '../..')
const NODE: EngineOptions = { language: 'node', concurrency: 1 }

/** Returns what an engine gets for Electron's sake: the variable, and the flag. */
function inspectLaunch(options: EngineOptions): [string | undefined, boolean] {
  const { ELECTRON_RUN_AS_NODE } = buildEnvironment({ ...options, inheritedEnv: {} })
  return [ELECTRON_RUN_AS_NODE, buildCommand(options, '').args.includes('--type=relauncher')]
}

describe('engines outside Electron', () => {
  it('get no variable, flag or advice for it', () => {
    deepEqual(inspectLaunch(NODE), [undefined, false])
    equal(buildCommand(NODE, '').advice, undefined)
  })
})

describe('engines of a process that reports a version of Electron', () => {
  before(() => Reflect.set(process.versions, 'electron', '41.1.0'))
  after(() => Reflect.deleteProperty(process.versions, 'electron'))

  it('run the app as Node.js, whatever their env is', () => {
    for (const options of [{}, { command: process.execPath }, { env: { ELECTRON_RUN_AS_NODE: '' } }])
      deepEqual(inspectLaunch({ ...NODE, ...options }), ['1', true])
  })

  it('do not get the variable if they have another interpreter', () => {
    deepEqual(inspectLaunch({ ...NODE, command: 'node' }), [undefined, true])
    deepEqual(inspectLaunch({ ...NODE, language: 'python' }), [undefined, false])
  })

  it('accept the flag that keeps the app from starting again', async () => {
    await using engines = await Engines.start({ count: 1 })
    equal(await engines.run(() => process.argv.at(-1)), '--type=relauncher')
  })

  it('name the fuse and command after their own output if they cannot start', async () => {
    await rejects(
      Engines.start({ count: 1, args: ['--no-such-option'], output: 'ignore' }),
      /no-such-option\nIf this Electron app's fuse runAsNode is off, set command to the path of Node\.js$/,
    )
  })

  it('do not blame the fuse for the death of an engine that has started', async () => {
    await using engines = await Engines.start({ count: 1 })
    await rejects(
      engines.run(() => process.exit(3)),
      (error: Error & { output: string }) => {
        match(error.message, /exit code 3/)
        doesNotMatch(error.output, /fuse/)
        return true
      },
    )
  })
})

describe('the runtime of engines beside an asar archive', () => {
  const folder = freshFolder()

  for (const [path, unpacked] of [
    ['app.asar/runtime', 'app.asar.unpacked/runtime'],
    ['apps.asar/app.asar/runtime', 'apps.asar/app.asar.unpacked/runtime'],
    ['app.asar/tool.asar/runtime', 'app.asar.unpacked/tool.asar/runtime'],
  ] as const)
    it(`is taken from ${unpacked} only if it exists there`, () => {
      equal(findUnpacked(join(folder(), path)), join(folder(), path))
      mkdirSync(join(folder(), unpacked), { recursive: true })
      equal(findUnpacked(join(folder(), path)), join(folder(), unpacked))
    })

  it('is started from its unpacked copy by the built package', () => {
    const root = realpathSync(folder())
    const runtime = join(root, 'app.asar.unpacked/dist/runtime')
    for (const name of ['package.json', 'dist/index.js', 'dist/bundle', 'dist/runtime/node.cjs'])
      cpSync(join(PACKAGE, name), join(root, 'app.asar', name), { recursive: true })
    cpSync(join(PACKAGE, 'dist/runtime/node.cjs'), join(runtime, 'node.cjs'))
    symlinkSync(join(PACKAGE, '../../node_modules'), join(root, 'node_modules'), 'junction')
    const program = `const { Engines } = await import('./app.asar/dist/index.js')
      const engines = await Engines.start({ count: 1 })
      console.log(await engines.run(() => process.argv[1]))`
    const options = { cwd: root, encoding: 'utf8', timeout: 60_000 } as const
    const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', program], options)
    deepEqual([stdout, stderr], [`${join(runtime, 'node.cjs')}\n`, ''])
  })
})
