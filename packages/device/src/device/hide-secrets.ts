import { findBannerLines } from '../common/banners.ts'
import { HIDDEN_SECRET } from '../config/source.ts'
import { FREE_TEXT, NAMES, PHRASES, PROSE_KEY } from '../drivers/data/not-secrets.ts'
import { secrets as everywhere } from '../drivers/data/secrets.ts'
import type { Backup } from '../drivers/types.ts'

/**
 * A Unicode noncharacter. It is temporarily inserted between the letters of harmless words, so that the
 * patterns for secrets do not mistake those words for keywords.
 */
const SEPARATOR = '\ufdd0'

/** Masks the secrets in a configuration, keeping the number of lines. */
export function hideSecrets(text: string, { secrets = [] }: Pick<Backup, 'secrets'>): string {
  const lines = maskAll(text, secrets).split('\n')
  const banners = findBannerLines(lines)
  const marked = lines.map((line, index) =>
    banners.has(index) ? separateLetters(line, PHRASES) : markHarmlessWords(line),
  )
  return maskAll(marked.join('\n'), everywhere).replaceAll(SEPARATOR, '')
}

/**
 * Inserts `SEPARATOR` into the harmless words of a configuration line: names, and everyday phrases in free
 * text such as a description.
 */
function markHarmlessWords(line: string): string {
  const start = line.search(FREE_TEXT)
  if (start === -1) return separateLetters(line, NAMES)
  const rest = line.replace(FREE_TEXT, (text) => separateLetters(text, PHRASES)).slice(start)
  return separateLetters(separateLetters(line.slice(0, start), NAMES) + rest, PROSE_KEY)
}

function separateLetters(text: string, words: RegExp): string {
  return text.replace(words, (word) => word.replace(/[a-z](?=[a-z])/gi, `$&${SEPARATOR}`))
}

function maskAll(text: string, secrets: NonNullable<Backup['secrets']>): string {
  return secrets.reduce<string>(
    (rest, each) =>
      each instanceof RegExp
        ? mask(rest, each)
        : rest.replace(toGlobalPattern(each.within), (part) => mask(part, each.secret)),
    text,
  )
}

function mask(text: string, pattern: RegExp): string {
  return text.replace(toGlobalPattern(pattern), (found: string, group: unknown) => {
    const kept = typeof group === 'string' ? group : ''
    return kept + found.slice(kept.length).replace(/\S.*/g, HIDDEN_SECRET)
  })
}

function toGlobalPattern(pattern: RegExp): RegExp {
  return pattern.global ? pattern : new RegExp(pattern, `${pattern.flags}g`)
}
