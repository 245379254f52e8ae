import { deepEqual, ok } from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'

const FOLDER = join(import.meta.dirname, '../../src/runtime/czmq_engine')

/** Lists the package's modules that a file imports, including inside functions and for type checkers. */
function listImports(file: string): string[] {
  const imports = readFileSync(join(FOLDER, file), 'utf8').matchAll(/^ *from \.(\w*) import (.+)/gm)
  return [...imports].flatMap(([, module, names = '']) => module || names.split(', '))
}

describe('the modules of the Python engine', () => {
  it('do not import each other', () => {
    const files = readdirSync(FOLDER).filter((file) => file.endsWith('.py'))
    const imports = new Map(files.map((file) => [basename(file, '.py'), listImports(file)]))
    ok(imports.get('engine')?.includes('streams'))
    const mutual = [...imports].filter(([name, others]) =>
      others.some((each) => imports.get(each)?.includes(name)),
    )
    deepEqual(mutual, [])
  })
})
