import { statSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'

/** The command-line options. */
export interface Options {
  /** The folder whose files are hashed, as an absolute path. */
  folder: string
  /** The names of files and folders to skip, at any depth. */
  excluded: ReadonlySet<string>
  /** The number of worker processes. */
  workers: number
}

export const USAGE = `Usage: npm start [-- FOLDER] [--workers N]

Hashes all files of FOLDER (SHA-256) and counts their lines, in N worker processes.

  FOLDER       default: this repository, without installed and built files
  --workers N  1 to 64; default: one per CPU core

Exit code: 0 for success, 1 if a file was unreadable or a worker was lost, 2 for a usage error or a missing folder.`

/** An invalid command line. */
export class UsageError extends Error {}

const MAX_WORKERS = 64
const REPOSITORY = resolve(import.meta.dirname, '../..')
/** Installed and built files are skipped, so that the repository's digest is the same on every machine. */
const GENERATED_FOLDERS = new Set(['.git', 'node_modules', 'dist', 'build', 'coverage'])

/** Parses the arguments. Throws a {@link UsageError} if they are invalid. */
export function readCommandLine(args: string[]): Options | 'help' {
  const { values, positionals } = parse(args)
  if (values.help) return 'help'
  if (positionals.length > 1) throw new UsageError(`One folder only, please\n\n${USAGE}`)
  const [folder] = positionals
  return {
    folder: folder === undefined ? REPOSITORY : resolveFolder(folder),
    excluded: folder === undefined ? GENERATED_FOLDERS : new Set(),
    workers: values.workers === undefined ? availableParallelism() : parseWorkers(values.workers),
  }
}

function parse(args: string[]) {
  const options = { workers: { type: 'string' }, help: { type: 'boolean', short: 'h' } } as const
  try {
    return parseArgs({ args, options, allowPositionals: true })
  } catch (error) {
    throw new UsageError(`${error instanceof Error ? error.message : error}\n\n${USAGE}`)
  }
}

function parseWorkers(text: string): number {
  const value = /^\d+$/.test(text) ? Number(text) : 0
  if (value >= 1 && value <= MAX_WORKERS) return value
  throw new UsageError(
    `--workers must be a whole number from 1 to ${MAX_WORKERS}, not ${JSON.stringify(text)}`,
  )
}

function resolveFolder(name: string): string {
  // `npm start` always runs in the repository's root
  const calledIn = process.env.npm_lifecycle_event === 'start' ? process.env.INIT_CWD : undefined
  const folder = resolve(calledIn ?? '', name)
  try {
    if (statSync(folder).isDirectory()) return folder
  } catch (error) {
    throw new UsageError(`Cannot read the folder: ${error instanceof Error ? error.message : error}`)
  }
  throw new UsageError(`Not a folder: ${folder}`)
}
