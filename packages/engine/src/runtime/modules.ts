// Modules that tasks use: of packages, looked for from the working folder; of files; and of source files that the program has sent.

import { existsSync } from 'node:fs'
import { hostname } from 'node:os'
import { basename } from 'node:path'
import { CODE_FILE, importThere } from './code.ts'
import { installedFile } from './installed.ts'

type Exports = Record<string, unknown>

/**
 * @returns what it exports
 * @throws Error that says how to install a package that is missing
 */
export async function importModule(specifier: string): Promise<Exports> {
  try {
    return await importThere(installedFile(specifier) ?? existingFile(specifier))
  } catch (error) {
    throw withAdvice(error, specifier)
  }
}

/** A program names `work.js` or `work.ts`, but which of them exists depends on whether it was compiled. */
function existingFile(specifier: string): string {
  if (!specifier.startsWith('file:') || existsSync(new URL(specifier))) return specifier
  const other = specifier.replace(
    /\.([cm]?)([jt])s$/,
    (_, kind: string, letter: string) => `.${kind}${letter === 'j' ? 't' : 'j'}s`,
  )
  return existsSync(new URL(other)) ? other : specifier
}

/**
 * A module as a variable: what `require` gives of CommonJS modules, which is their default export. Some of it has names of its own besides.
 */
export function asVariable(exported: Exports): unknown {
  const whole = exported.default as Exports | null | undefined
  if (whole === null || (typeof whole !== 'object' && typeof whole !== 'function')) return exported
  const names = Object.keys(exported).filter(
    (name) => !['default', 'module.exports', '__esModule'].includes(name),
  )
  return names.every((name) => exported[name] === whole[name]) ? whole : exported
}

/**
 * Makes the error for a module that code cannot import say what helps.
 *
 * @param specifier how the code names the module, if that is known
 */
export function withAdvice(error: unknown, specifier?: string): unknown {
  if ((error as { code?: unknown } | null)?.code !== 'ERR_MODULE_NOT_FOUND') return error
  const { message } = error as Error
  const [, kind, name = ''] = /^Cannot find (package|module) '([^']+)' imported from /.exec(message) ?? []
  if (kind === undefined || !message.includes(CODE_FILE)) return error
  return reworded(
    error as Error,
    kind === 'package'
      ? `${process.execPath} cannot find the package ${name} from ${process.cwd()}. Run: npm install ${name}`
      : `There is no file ${name} on ${hostname()}${specifier?.startsWith('.') ? relativeAdvice(specifier) : ''}`,
  )
}

function relativeAdvice(specifier: string): string {
  return `. Relative names begin in the working folder of the engine. For a file beside yours, use new URL('${specifier}', import.meta.url)`
}

/** The same error with another message, which its stack begins with. One that is frozen stays as it is. */
export function reworded<T extends Error>(error: T, message: string): T {
  const stack = String(error.stack).replace(error.message, () => message)
  Reflect.set(error, 'stack', stack)
  Reflect.set(error, 'message', message)
  return error
}

/**
 * The name of a variable for a module: of `node:fs/promises` it is `promises`, of `./my-work.js` `myWork`.
 */
export function variableFor(specifier: string): string {
  const name = basename(specifier.replace(/^node:/, '')).replace(/\.[cm]?[jt]s$/, '')
  return name.replace(/[^\p{ID_Continue}$]+(.?)/gu, (_, next: string) => next.toUpperCase())
}
