// The command that starts an engine.

import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, isAbsolute, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { inheritedFlags } from './node-flags.ts'
import type { EngineOptions } from './options.ts'

export interface Command {
  program: string
  args: string[]
}

/** @param files folder for source files that the program sends */
export function commandFor(options: EngineOptions, files: string): Command {
  const { language, command, args, cwd, concurrency, watchesMemory, spin } = options
  const own = [
    '--concurrency',
    String(concurrency),
    '--files',
    files,
    ...(watchesMemory ? ['--watch-memory'] : []),
    ...(spin ? ['--spin', String(spin)] : []),
  ]
  if (language === 'python')
    return { program: command ?? 'python3', args: [...(args ?? []), runtime('engine.py'), ...own] }
  return {
    program: command ?? process.execPath,
    args: [...(args ?? inheritedFlags(process.execArgv, cwd)), nodeRuntime(), ...own],
  }
}

/**
 * The path of a program that engines run.
 *
 * @throws Error in a program that was bundled together with this package
 */
export function runtime(name: string): string {
  const here: string | undefined = import.meta.url
  // Bundles in the form of CommonJS do not know where they are. Of `new URL(…)`, bundlers would make a copy of some file
  const path = here?.startsWith('file:') ? join(dirname(fileURLToPath(here)), '..', 'runtime', name) : name
  if (path !== name && existsSync(path)) return path
  throw new Error(
    `The program of engines, ${path}, is missing. If your program is bundled, leave this package out of the bundle. ` +
      "With esbuild, use --external:@czmq/engine. With Next.js, add '@czmq/engine' to serverExternalPackages",
  )
}

/** One file, which the build makes. In the repository the sources run, by whatever loads TypeScript for this process. */
function nodeRuntime(): string {
  return runtime(import.meta.url?.endsWith('.ts') ? 'node.ts' : 'node.cjs')
}

/** The options with `~` in their paths replaced by the home folder, as a shell would. */
export function withHome(options: EngineOptions): EngineOptions {
  const expanded = (path: string | undefined) =>
    path !== undefined && /^~(?:\/|$)/.test(path) ? join(homedir(), path.slice(1)) : path
  return { ...options, command: expanded(options.command), cwd: expanded(options.cwd) }
}

/** Why an interpreter did not start, and what helps. */
export function startProblem(
  error: NodeJS.ErrnoException,
  { program }: Command,
  options: EngineOptions,
): Error {
  if (options.cwd !== undefined && !existsSync(options.cwd))
    return new Error(`The working folder of the engines, ${options.cwd}, does not exist`, { cause: error })
  if (error.code === 'EMFILE' || error.code === 'ENFILE')
    return new Error(
      `${program} could not be started: ${error.message}. Each engine needs five file descriptors: raise their limit with ulimit -n, or lower count`,
      { cause: error },
    )
  if (error.code === 'ENOENT' && options.cwd !== undefined && program.includes('/') && !isAbsolute(program))
    return new Error(
      `There is no interpreter ${resolve(options.cwd, program)}. A relative command begins in cwd, so give it relative to that folder, or as an absolute path`,
      { cause: error },
    )
  if (error.code !== 'ENOENT')
    return new Error(`${program} could not be started: ${error.message}`, { cause: error })
  const advice =
    options.language === 'python'
      ? 'Install Python 3.8 or later (Debian: apt-get install python3; macOS: brew install python), or set command to the interpreter of your virtual environment, such as .venv/bin/python'
      : 'Set command to the path of Node.js'
  return new Error(`There is no interpreter ${program}. ${advice}`, { cause: error })
}
