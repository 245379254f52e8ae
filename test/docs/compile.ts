import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import ts from 'typescript'
import type { Program } from './blocks.ts'
import type { Example } from './examples-of-reference.ts'

const ROOT = join(import.meta.dirname, '../..')

/** Options as in a user's tsconfig. Unused declarations are allowed, because the next page may use them. */
const options: ts.CompilerOptions = {
  target: ts.ScriptTarget.ES2022,
  lib: ['lib.es2023.d.ts', 'lib.esnext.disposable.d.ts'],
  module: ts.ModuleKind.NodeNext,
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

/** TypeScript's error codes for an undeclared name. */
const UNKNOWN_NAMES = [2304, 2552, 18004]

/**
 * Type-checks programs, and compiles them to JavaScript that imports the built package. Examples are checked
 * in the same pass, which is cheaper. They may use undeclared variables such as `socket` or `order`.
 */
export function compilePrograms(programs: Program[], examples: Example[] = []): Compiled {
  mkdirSync(join(ROOT, 'build'), { recursive: true })
  const folder = mkdtempSync(join(ROOT, 'build', 'guide-'))
  const files = new Map(programs.map((each) => [each, join(folder, `${each.name}.mjs`)]))
  const sources = [...files].map(([{ language, text }, file]) => {
    const source = language === 'ts' ? file.replace(/mjs$/, 'mts') : file
    writeFileSync(source, `${text}export {}\n`)
    return source
  })
  for (const { name, text } of examples) {
    const source = join(folder, `${name}.mts`)
    writeFileSync(source, `${text}export {}\n`)
    sources.push(source)
  }
  const checked = ts.createProgram(
    sources.filter((each) => each.endsWith('.mts')),
    options,
    { ...ts.createCompilerHost(options), jsDocParsingMode: ts.JSDocParsingMode.ParseForTypeErrors },
  )
  checked.emit()
  const ofExamples = new Set(examples.map(({ name }) => join(folder, `${name}.mts`)))
  const problems = ts
    .getPreEmitDiagnostics(checked)
    .filter((each) => !(ofExamples.has(each.file?.fileName ?? '') && isAboutPlaceholder(each)))
  return { folder, files, problems: problems.map(formatDiagnostic) }
}

/**
 * Returns whether an error is about a variable that an example leaves to its reader. An unknown class name is
 * a real error.
 */
function isAboutPlaceholder({ code, messageText }: ts.Diagnostic): boolean {
  return UNKNOWN_NAMES.includes(code) && /'[a-z]\w*'/.test(ts.flattenDiagnosticMessageText(messageText, ' '))
}

function formatDiagnostic({ file, start, messageText }: ts.Diagnostic): string {
  const line = file && start !== undefined ? file.getLineAndCharacterOfPosition(start).line + 1 : 0
  return `${file?.fileName ?? ''}:${line} ${ts.flattenDiagnosticMessageText(messageText, ' ')}`
}
