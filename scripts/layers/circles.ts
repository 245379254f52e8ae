import { posix } from 'node:path'
import type { Source, Violation } from './source.ts'

/** Returns for each file the files that it imports, even if only for types. */
export function listImports(sources: readonly Source[]): Map<string, Set<string>> {
  return new Map(sources.map((source) => [source.path, resolveImports(source)]))
}

export function findCircles(imports: ReadonlyMap<string, ReadonlySet<string>>): Violation[] {
  const done = new Set<string>()
  const found: Violation[] = []
  const visit = (path: string, importChain: readonly string[]): void => {
    const start = importChain.indexOf(path)
    if (start >= 0) found.push(describeCircle(importChain.slice(start)))
    if (start >= 0 || done.has(path)) return
    for (const target of imports.get(path) ?? []) visit(target, [...importChain, path])
    done.add(path)
  }
  for (const path of imports.keys()) visit(path, [])
  return found
}

function describeCircle(circle: readonly string[]): Violation {
  const [file = ''] = circle
  return { file, line: 1, message: `imports itself by way of ${circle.slice(1).join(', ')}` }
}

function resolveImports({ path, imports }: Source): Set<string> {
  const relative = imports.filter(({ specifier }) => specifier.startsWith('.'))
  return new Set(relative.map(({ specifier }) => posix.join(posix.dirname(path), specifier)))
}
