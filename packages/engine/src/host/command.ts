// The command that starts an engine.

import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { EngineOptions } from './options.ts'

/** Options of Node.js for the program alone, some with a value after them. */
const OWN = /^--?(?:inspect|watch|test|check$|c$|interactive$|i$|cpu-prof|heap-prof|build-snapshot)/
const WITH_CODE = /^(?:-e|--eval|-p|--print|-pe)$/

export interface Command {
  program: string
  args: string[]
}

/** @param files folder for source files that the program sends */
export function commandFor({ language, command, args, concurrency }: EngineOptions, files: string): Command {
  const own = ['--concurrency', String(concurrency), '--files', files]
  if (language === 'python')
    return { program: command ?? 'python3', args: [...(args ?? []), runtime('engine.py'), ...own] }
  return { program: command ?? process.execPath, args: [...(args ?? inherited()), nodeRuntime(), ...own] }
}

/**
 * The path of a program that engines run.
 *
 * @throws Error in a program that was bundled together with this package
 */
export function runtime(name: string): string {
  const here: string | undefined = import.meta.url
  // Bundles in the form of CommonJS do not know where they are
  const path = here === undefined ? name : fileURLToPath(new URL(`../runtime/${name}`, here))
  if (here !== undefined && existsSync(path)) return path
  throw new Error(
    `The program of engines, ${path}, is missing. If your program is bundled, leave this package out of the bundle. With esbuild, use --external:@czmq/engine`,
  )
}

/** One file, which the build makes. In the repository the sources run, by whatever loads TypeScript for this process. */
function nodeRuntime(): string {
  return runtime(import.meta.url?.endsWith('.ts') ? 'node.ts' : 'node.cjs')
}

/** What Node.js was given for this process, so a loader for TypeScript goes along. */
function inherited(): string[] {
  let isKept = true
  return process.execArgv.filter((arg) => {
    // A word without a dash is the value of the option before it, or code
    if (arg.startsWith('-')) isKept = !OWN.test(arg) && !WITH_CODE.test(arg)
    return isKept
  })
}

/** Why an interpreter did not start, and what helps. */
export function startProblem(
  error: NodeJS.ErrnoException,
  { program }: Command,
  options: EngineOptions,
): Error {
  if (options.cwd !== undefined && !existsSync(options.cwd))
    return new Error(`The working folder of the engines, ${options.cwd}, does not exist`, { cause: error })
  if (error.code !== 'ENOENT')
    return new Error(`${program} could not be started: ${error.message}`, { cause: error })
  const advice =
    options.language === 'python'
      ? 'Install Python 3.8 or later (Debian: apt-get install python3; macOS: brew install python), or set command to the interpreter of your virtual environment, such as .venv/bin/python'
      : 'Set command to the path of Node.js'
  return new Error(`There is no interpreter ${program}. ${advice}`, { cause: error })
}
