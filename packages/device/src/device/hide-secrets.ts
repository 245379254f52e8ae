import { HIDDEN_SECRET } from '../config/source.ts'
import { secrets as everywhere } from '../drivers/data/secrets.ts'
import type { Backup } from '../drivers/types.ts'

/** Masks the secrets in a configuration, keeping the number of lines. */
export function hideSecrets(text: string, { secrets = [] }: Pick<Backup, 'secrets'>): string {
  return [...secrets, ...everywhere].reduce<string>(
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
