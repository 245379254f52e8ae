import { existsSync, readFileSync } from 'node:fs'

/**
 * Returns the line numbers and text of all Markdown code blocks of one kind. Skips empty lines and `#`
 * comments.
 */
export function readBlockLines(path: string, kind: string): [number, string][] {
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n') : []
  let inside = false
  const found: [number, string][] = []
  for (const [index, line] of lines.entries()) {
    const text = line.replace(/#.*/, '').trim()
    if (line.startsWith('```')) inside = line.slice(3).trim() === kind
    else if (inside && text !== '') found.push([index + 1, text])
  }
  return found
}
