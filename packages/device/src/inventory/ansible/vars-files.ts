import { readdirSync, statSync } from 'node:fs'
import { extname, join } from 'node:path'
import { InvalidInventory } from '../../target/errors.ts'
import { fileText } from '../file-text.ts'
import { messageOf, type Warn } from '../source.ts'
import { parseYaml } from '../yaml.ts'
import type { Vault } from './vault.ts'
import { ansibleContent } from './yaml.ts'

/** File extensions, in the order in which Ansible tries them. It reads only the first that exists. */
const ENDINGS = ['', '.yml', '.yaml', '.json']
const DEEPEST = 16

/**
 * The variables of a group or host, or the error from reading them. The error affects only the hosts that
 * need the file.
 */
export type Vars = ReadonlyMap<string, unknown> | InvalidInventory

/** Reads a `group_vars` or `host_vars` folder. Returns the variables by group or host name. */
export async function varsIn(
  folder: string,
  names: Iterable<string>,
  { vault, warn }: { vault: Vault; warn: Warn },
): Promise<Map<string, Vars>> {
  const found = new Map<string, Vars>()
  const present = new Set(isFolder(folder) ? namesIn(folder) : [])
  for (const name of present.size > 0 ? names : []) {
    const [first, second] = ENDINGS.map((ending) => name + ending).filter((each) => present.has(each))
    if (first === undefined) continue
    if (second !== undefined)
      warn({ file: join(folder, second), line: 1 }, `the file is left out, because ${first} exists`)
    const vars = new Map<string, unknown>()
    try {
      for (const file of filesAt(join(folder, first), isVarsFile)) {
        const yaml = await parseYaml({ file, text: vault.open(file, fileText(file)) })
        for (const variable of Object.entries(ansibleContent(yaml, warn))) vars.set(...variable)
      }
      found.set(name, vars)
    } catch (error) {
      if (!(error instanceof InvalidInventory)) throw error
      found.set(name, error)
    }
  }
  return found
}

function isVarsFile(name: string, path: string): boolean {
  return !/^\.|~$/.test(name) && (isFolder(path) ? extname(name) === '' : ENDINGS.includes(extname(name)))
}

/**
 * Lists the wanted files under a folder recursively, sorted by name. If `path` is not a folder, returns only
 * `path`.
 */
export function filesAt(
  path: string,
  isWanted: (name: string, path: string) => boolean,
  depth = 0,
): string[] {
  if (!isFolder(path)) return [path]
  if (depth > DEEPEST)
    throw new InvalidInventory(`${path} cannot be read: folders are nested more than ${DEEPEST} deep`)
  return namesIn(path)
    .filter((name) => isWanted(name, join(path, name)))
    .flatMap((name) => filesAt(join(path, name), isWanted, depth + 1))
}

export function isFolder(path: string): boolean {
  try {
    return statSync(path).isDirectory()
  } catch {
    return false
  }
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder).sort()
  } catch (error) {
    throw new InvalidInventory(`${folder} cannot be read: ${messageOf(error)}`)
  }
}
