import { findBannerLines } from '../common/banners.ts'
import { HIDDEN_SECRET } from '../config/source.ts'
import { secrets as everywhere, notKeywords } from '../drivers/data/secrets.ts'
import type { Backup } from '../drivers/types.ts'

/** A noncharacter, which is put between the letters of names and free text so that no keyword matches there. */
const SEPARATOR = '\ufdd0'

/** Masks the secrets in a configuration, keeping the number of lines. */
export function hideSecrets(text: string, { secrets = [] }: Pick<Backup, 'secrets'>): string {
  const lines = maskAll(text, secrets).split('\n')
  const banners = findBannerLines(lines)
  const withoutBanners = lines
    .map((line, index) => (banners.has(index) ? separateLetters(line) : line))
    .join('\n')
  const withoutNames = notKeywords.reduce((rest, each) => rest.replace(each, separateLetters), withoutBanners)
  return maskAll(withoutNames, everywhere).replaceAll(SEPARATOR, '')
}

/** Leaves out a word before ":" or "=", because even a description may say `password: …`. */
function separateLetters(text: string): string {
  return text.replace(/[\w<>-]+[:=]?/g, (word) =>
    /[:=<>]/.test(word) ? word : word.replace(/[a-z](?=[a-z])/gi, `$&${SEPARATOR}`),
  )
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
