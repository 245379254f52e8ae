import { readdirSync, statSync } from 'node:fs'
import { extname, join } from 'node:path'
import { InvalidInventory } from '../../target/errors.ts'
import { readInventoryFile } from '../file-text.ts'
import { messageOf, type Warn } from '../source.ts'
import { parseYaml } from '../yaml.ts'
import type { Vault } from './vault.ts'
import { readAnsibleContent } from './yaml.ts'

/** File extensions, in the order in which Ansible tries them. It reads only the first that exists. */
const EXTENSIONS = ['', '.yml', '.yaml', '.json']
const MAX_FOLDER_DEPTH = 16

/**
 * The variables of a group or host, or the error from reading them. The error affects only the hosts that
 * need the file.
 */
export type Vars = ReadonlyMap<string, unknown> | InvalidInventory

/** Reads a `group_vars` or `host_vars` folder. Returns the variables by group or host name. */
export async function readVarsFolder(
  folder: string,
  names: Iterable<string>,
  { vault, warn }: { vault: Vault; warn: Warn },
): Promise<Map<string, Vars>> {
  const found = new Map<string, Vars>()
  const present = new Set(isFolder(folder) ? listFolder(folder) : [])
  for (const name of present.size > 0 ? names : []) {
    const [first, second] = EXTENSIONS.map((ending) => name + ending).filter((each) => present.has(each))
    if (first === undefined) continue
    if (second !== undefined)
      warn({ file: join(folder, second), line: 1 }, `the file is ignored, because ${first} exists`)
    const vars = new Map<string, unknown>()
    try {
      for (const file of listFiles(join(folder, first), isVarsFile)) {
        const yaml = await parseYaml({ file, text: vault.open(file, readInventoryFile(file)) })
        for (const variable of Object.entries(readAnsibleContent(yaml, warn))) vars.set(...variable)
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
  return !/^\.|~$/.test(name) && (isFolder(path) ? extname(name) === '' : EXTENSIONS.includes(extname(name)))
}

/**
 * Lists the wanted files under a folder recursively, sorted by name. If `path` is not a folder, returns only
 * `path`.
 */
export function listFiles(
  path: string,
  isWanted: (name: string, path: string) => boolean,
  depth = 0,
): string[] {
  if (!isFolder(path)) return [path]
  if (depth > MAX_FOLDER_DEPTH)
    throw new InvalidInventory(
      `${path} cannot be read: folders are nested more than ${MAX_FOLDER_DEPTH} deep`,
    )
  return listFolder(path)
    .filter((name) => isWanted(name, join(path, name)))
    .flatMap((name) => listFiles(join(path, name), isWanted, depth + 1))
}

export function isFolder(path: string): boolean {
  try {
    return statSync(path).isDirectory()
  } catch {
    return false
  }
}

function listFolder(folder: string): string[] {
  try {
    return readdirSync(folder).sort()
  } catch (error) {
    throw new InvalidInventory(`${folder} cannot be read: ${messageOf(error)}`)
  }
}
