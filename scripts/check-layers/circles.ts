import { posix } from 'node:path'
import { blockLines } from './blocks.ts'
import type { Source, Violation } from './source.ts'

/** Files and folders that may import each other's types in a circle: a class and its parts. */
type Family = readonly string[]

/** The families in the blocks marked "circles" of a Markdown file, one on each line. */
export function readFamilies(path: string): Family[] {
  return blockLines(path, 'circles').map(([, text]) => text.split(/\s+/))
}

/** Files that import each other in a circle. Imports of types count, except within a family. */
export function circlesOf(sources: readonly Source[], families: readonly Family[]): Violation[] {
  const imports = new Map(sources.map((source) => [source.path, targetsOf(source, families)]))
  const done = new Set<string>()
  const found: Violation[] = []
  const visit = (path: string, way: readonly string[]): void => {
    const start = way.indexOf(path)
    if (start >= 0) found.push(violationOf(way.slice(start)))
    if (start >= 0 || done.has(path)) return
    for (const target of imports.get(path) ?? []) visit(target, [...way, path])
    done.add(path)
  }
  for (const path of imports.keys()) visit(path, [])
  return found
}

function violationOf(circle: readonly string[]): Violation {
  const [file = ''] = circle
  return { file, line: 1, message: `imports itself by way of ${circle.slice(1).join(', ')}` }
}

function targetsOf({ path, imports }: Source, families: readonly Family[]): Set<string> {
  const family = families.find((each) => isMember(path, each)) ?? []
  const counted = imports
    .filter(({ specifier }) => specifier.startsWith('.'))
    .map(({ specifier, isType }) => ({ isType, target: posix.join(posix.dirname(path), specifier) }))
    .filter(({ isType, target }) => !(isType && isMember(target, family)))
  return new Set(counted.map(({ target }) => target))
}

function isMember(path: string, family: Family): boolean {
  return family.some((prefix) => path.startsWith(prefix))
}
