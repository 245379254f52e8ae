import { fail } from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/** Returns the pieces of code in the paragraph of a page that begins with `start`. */
export function listCodeInParagraph(page: string, start: string): string[] {
  const paragraphs = readFileSync(join(import.meta.dirname, '../../docs', page), 'utf8').split('\n\n')
  const paragraph = paragraphs.find((each) => each.startsWith(start)) ?? fail(`${page} lacks "${start}"`)
  return Array.from(paragraph.matchAll(/`([^`]+)`/g), ([, code = '']) => code)
}
