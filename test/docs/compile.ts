import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Program } from './blocks.ts'
import type { Example } from './examples-of-reference.ts'

const ROOT = join(import.meta.dirname, '../..')
export const TSC: string = join(ROOT, 'node_modules/typescript-7/bin/tsc')

/** Options as in a user's tsconfig. Unused declarations are allowed, because the next page may use them. */
const compilerOptions = {
  target: 'es2025',
  lib: ['esnext'],
  module: 'nodenext',
  types: ['node'],
  strict: true,
  noUncheckedIndexedAccess: true,
  exactOptionalPropertyTypes: true,
  skipLibCheck: true,
}

/** The programs of the pages, compiled to files that Node runs. */
export interface Compiled {
  /** The output folder, which the caller must remove. */
  folder: string
  /** The compiled file of each program. */
  files: Map<Program, string>
  /** TypeScript's errors. */
  problems: string[]
}

/**
 * Matches an error about a variable that an example leaves to its reader, and captures the file name. An
 * unknown class name is a real error.
 */
const PLACEHOLDER_ERROR = /^(.+)\.mts\(\d+,\d+\): error TS(?:2304|2552|18004): .*'[a-z]\w*'/

/**
 * Type-checks programs, and compiles them to JavaScript that imports the built package. Examples are checked
 * in the same pass, which is cheaper. They may use undeclared variables such as `socket` or `order`.
 */
export function compilePrograms(programs: Program[], examples: Example[] = []): Compiled {
  mkdirSync(join(ROOT, 'build'), { recursive: true })
  const folder = mkdtempSync(join(ROOT, 'build', 'guide-'))
  const files = new Map(programs.map((each) => [each, join(folder, `${each.name}.mjs`)]))
  for (const [{ language, text }, file] of files)
    writeFileSync(language === 'ts' ? file.replace(/mjs$/, 'mts') : file, `${text}export {}\n`)
  for (const { name, text } of examples) writeFileSync(join(folder, `${name}.mts`), `${text}export {}\n`)
  const exampleNames = new Set(examples.map(({ name }) => name))
  const problems = runCompiler(folder).filter(
    (each) => !exampleNames.has(PLACEHOLDER_ERROR.exec(each)?.[1] ?? ''),
  )
  return { folder, files, problems }
}

/** Compiles the TypeScript files of a folder, and returns the lines of the error output. */
function runCompiler(cwd: string): string[] {
  writeFileSync(join(cwd, 'tsconfig.json'), JSON.stringify({ compilerOptions }))
  const args = [TSC, '--singleThreaded', '--pretty', 'false']
  const { status, signal, stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' })
  if (signal !== null || (status !== 0 && stdout === '')) throw new Error(`tsc failed: ${signal ?? stderr}`)
  return stdout.split('\n').filter((line) => line !== '')
}
