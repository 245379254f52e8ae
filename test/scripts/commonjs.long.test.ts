import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire, Module } from 'node:module'
import { dirname, join } from 'node:path'
import { Script } from 'node:vm'
import ts from 'typescript'

const PROJECT = join(import.meta.dirname, '../..')
const ENTRIES = [
  'czmq',
  'czmq/direct',
  'czmq/draft',
  'czmq/v5-compat',
  '@czmq/remote',
  '@czmq/remote/http',
  '@czmq/remote/pyro',
  '@czmq/remote/testing',
  '@czmq/engine',
  '@czmq/device',
]
const require = createRequire(import.meta.url)

/** Compares the exports that `require` and `import` return for a module, in one Node process. */
function compareExports(name: string): unknown {
  const code = `const all = require('${name}')
    import('${name}').then((same) => {
      const names = Object.keys(same)
      const differ = names.filter((each) => all[each] !== same[each])
      console.log(JSON.stringify([names.length > 0, Object.keys(all).length === names.length, differ]))
    })`
  const args = ['--input-type=commonjs', '--eval', code]
  return JSON.parse(execFileSync(process.execPath, args, { cwd: PROJECT, encoding: 'utf8' }))
}

/** Mimics `process` under jest, where `createRequire` returns a `require` that cannot load ES modules. */
const jestProcess = {
  getBuiltinModule: (name: string) =>
    name === 'node:module'
      ? { Module: class extends Module {}, createRequire: (file: string) => requireAsJest(file) }
      : process.getBuiltinModule(name),
}

function requireAsJest(file: string): (name: string) => unknown {
  return (name) => loadAsJest(createRequire(file).resolve(name))
}

/** Loads a file as jest does: it compiles every required file as CommonJS, in a separate realm. */
function loadAsJest(file: string): Record<string, unknown> {
  const module = { exports: {} }
  const text = `(function (module, exports, require, __filename, __dirname) {${readFileSync(file, 'utf8')}\n})`
  const run = new Script(text, { filename: file }).runInNewContext({ process: jestProcess }) as (
    ...args: unknown[]
  ) => void
  run(module, module.exports, requireAsJest(file), file, dirname(file))
  return module.exports
}

describe('CommonJS programs', function () {
  this.timeout(180_000)
  for (const name of ENTRIES)
    it(`get the same exports from ${name} as ES modules do`, () => {
      assert.deepEqual(compareExports(name), [true, true, []])
    })

  it('print nothing to stderr when they require the packages', () => {
    const code = `require('czmq'); require('@czmq/remote'); require('@czmq/engine'); require('@czmq/device')`
    const args = ['--input-type=commonjs', '--eval', `process.stderr.write = () => process.exit(9); ${code}`]
    execFileSync(process.execPath, args, { cwd: PROJECT })
  })

  it('share the same classes when jest reloads modules for each test file', () => {
    for (const name of ENTRIES) {
      const [one, other] = [loadAsJest(require.resolve(name)), loadAsJest(require.resolve(name))]
      assert.notEqual(one, other)
      assert.deepEqual(Object.entries(one), Object.entries(other))
    }
  })
})

describe('the type declarations', () => {
  const program = `import { Push } from 'czmq'
${ENTRIES.map((name, index) => `import * as all${index} from '${name}'`).join('\n')}
export const socket: Push = new Push()
export const same: all0.Push = socket
// @ts-expect-error because it has types at all
export const wrong: number = socket
export const all = [${ENTRIES.map((_, index) => `all${index}`).join(', ')}]
`
  const { ModuleKind, ModuleResolutionKind } = ts
  /** The module settings of TypeScript, each with the type of the package that uses it. */
  const settings: Record<string, [string, ts.CompilerOptions]> = {
    'commonjs and node10': [
      'commonjs',
      {
        module: ModuleKind.CommonJS,
        moduleResolution: ModuleResolutionKind.Node10,
        ignoreDeprecations: '6.0',
      },
    ],
    'commonjs and bundler': [
      'commonjs',
      { module: ModuleKind.CommonJS, moduleResolution: ModuleResolutionKind.Bundler },
    ],
    'node16 in a CommonJS package': ['commonjs', { module: ModuleKind.Node16 }],
    'nodenext in an ES package': ['module', { module: ModuleKind.NodeNext }],
    'esnext and bundler': [
      'module',
      { module: ModuleKind.ESNext, moduleResolution: ModuleResolutionKind.Bundler },
    ],
  }
  let folder = ''

  before(() => {
    mkdirSync(join(PROJECT, 'build'), { recursive: true })
    folder = mkdtempSync(join(PROJECT, 'build/types-'))
    for (const type of ['commonjs', 'module']) {
      mkdirSync(join(folder, type))
      writeFileSync(join(folder, type, 'package.json'), JSON.stringify({ type }))
      writeFileSync(join(folder, type, 'program.ts'), program)
    }
  })

  after(() => rmSync(folder, { recursive: true }))

  for (const [name, [type, options]] of Object.entries(settings))
    it(`are found with ${name}`, function () {
      this.timeout(300_000)
      const all: ts.CompilerOptions = {
        ...options,
        ...{
          noEmit: true,
          strict: true,
          skipDefaultLibCheck: true,
          target: ts.ScriptTarget.ES2022,
          types: ['node'],
        },
        lib: ['lib.es2023.d.ts', 'lib.esnext.disposable.d.ts'],
      }
      const compiled = ts.createProgram([join(folder, type, 'program.ts')], all)
      const problems = ts.getPreEmitDiagnostics(compiled)
      assert.deepEqual(
        problems.map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, '\n')),
        [],
      )
    })
})
