import { existsSync, readdirSync } from 'node:fs'
import { join, parse, sep } from 'node:path'

/**
 * Returns the files that match an absolute glob(7) pattern, in lexical order. Node.js has `fs.glob` only
 * since version 22.
 */
export function filesLike(path: string): string[] {
  const { root } = parse(path)
  const parts = path
    .slice(root.length)
    .split(sep)
    .filter((part) => part !== '')
  const found = parts.reduce(
    (folders, part) => folders.flatMap((folder) => namesLike(folder, part).map((name) => join(folder, name))),
    [root],
  )
  return found.filter((file) => existsSync(file)).sort()
}

function namesLike(folder: string, pattern: string): string[] {
  if (!/[*?[]/.test(pattern)) return [pattern]
  const expression = matcherOf(pattern)
  return namesIn(folder).filter(
    (name) => expression.test(name) && (!name.startsWith('.') || pattern.startsWith('.')),
  )
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder)
  } catch {
    return []
  }
}

function matcherOf(pattern: string): RegExp {
  const source = pattern.replace(/\[([!^]?)(\]?[^\]]*)\]|[\s\S]/g, (all, not?: string, set?: string) => {
    if (set !== undefined) return `[${not ? '^' : ''}${set.replace(/[\\[\]^]/g, '\\$&')}]`
    if (all === '*') return '[^]*'
    return all === '?' ? '[^]' : all.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&')
  })
  return new RegExp(`^${source}$`, 'u')
}
