import { existsSync, readFileSync } from 'node:fs'

/** The numbers and texts of the lines in a Markdown file's code blocks of one kind, without empty lines and comments (#). */
export function blockLines(path: string, kind: string): [number, string][] {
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
