// Random programs whose modules import each other, in both languages.

import { execFileSync } from 'node:child_process'
import type { Random } from '../../../../test/helpers/random.ts'

/** A module imports only those with a higher index. */
export interface Source {
  readonly text: string
  readonly imports: readonly number[]
}

/** Each module has `compute`, which lists the versions of all its code and data, and `identify`, which changes at each load. */
export interface Dialect {
  getFile(index: number): string
  getSpecifier(index: number): string
  format(index: number, label: string, imports: readonly number[], random: Random): string
  /** Returns what a fresh process in the folder computes for each module. */
  computeAfresh(folder: string): string[]
}

export const INDEXES: readonly number[] = [0, 1, 2, 3, 4, 5, 6]

export function generateSource(dialect: Dialect, index: number, version: number, random: Random): Source {
  const imports = INDEXES.filter((other) => other > index && random.chance(35))
  return { text: dialect.format(index, `${index}.${version}`, imports, random), imports }
}

export const getDataFile = (index: number): string => `m${index}.txt`

const isCommonJs = (index: number) => index % 3 === 2 || index === 4
const getNodeFile = (index: number) => `m${index}.${isCommonJs(index) ? 'cjs' : 'mjs'}`

export const NODE: Dialect = {
  getFile: getNodeFile,
  getSpecifier: (index) => `./${getNodeFile(index)}`,

  format(index, label, imports, random) {
    const folder = isCommonJs(index) ? '__dirname' : 'import.meta.dirname'
    const data = `process.getBuiltinModule('fs').readFileSync(${folder} + '/${getDataFile(index)}', 'utf8')`
    const lines = ['const id = Math.random()', `const data = ${data}`]
    const calls = imports.map((other) => {
      const specifier = `'./${getNodeFile(other)}'`
      const canRequire = isCommonJs(index) && isCommonJs(other)
      if (random.chance(30) || (isCommonJs(index) && !canRequire))
        return canRequire ? `require(${specifier}).compute()` : `(await import(${specifier})).compute()`
      lines.push(
        canRequire
          ? `const c${other} = require(${specifier}).compute`
          : `import { compute as c${other} } from ${specifier}`,
      )
      return `c${other}()`
    })

    const prefix = isCommonJs(index) ? 'exports.' : 'export const '
    lines.push(
      `${prefix}compute = async () => data + '${label}(' + [${calls.map((call) => `await ${call}`)}] + ')'`,
    )
    return [...lines, `${prefix}identify = () => id`].join('\n')
  },

  computeAfresh(folder) {
    const code = `for (const file of ${JSON.stringify(INDEXES.map(getNodeFile))}) console.log(await (await import('./' + file)).compute())`
    return runLines(process.execPath, ['--input-type=module', '-e', code], folder)
  },
}

export const PYTHON: Dialect = {
  getFile: (index) => `m${index}.py`,
  getSpecifier: (index) => `m${index}`,

  format(index, label, imports, random) {
    const top = ['import importlib, pathlib, random', 'ID = random.random()']
    top.push(`DATA = pathlib.Path(__file__).with_name('${getDataFile(index)}').read_text()`)
    const inner: string[] = []
    for (const other of imports) {
      const statement = random.pick(
        `from m${other} import compute as c${other}`,
        `import m${other}; c${other} = m${other}.compute`,
        `c${other} = importlib.import_module('m${other}').compute`,
        `c${other} = __import__('m${other}').compute`,
      )
      if (random.chance(30)) inner.push(`    ${statement}`)
      else top.push(statement)
    }

    const result = `    return DATA + '${label}(' + ','.join([${imports.map((other) => `c${other}()`)}]) + ')'`
    return [...top, 'def compute():', ...inner, result, 'def identify(): return ID', ''].join('\n')
  },

  computeAfresh: (folder) =>
    runLines('python3', ['-BSc', `for i in [${INDEXES}]: print(__import__(f'm{i}').compute())`], folder),
}

function runLines(command: string, args: string[], cwd: string): string[] {
  return execFileSync(command, args, { cwd, encoding: 'utf8' }).trim().split(/\r?\n/)
}
