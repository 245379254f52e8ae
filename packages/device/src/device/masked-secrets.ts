// Finds the secrets that a device has replaced by a mask, such as `*****`, in a backup.

import { findBannerLines } from '../common/banners.ts'
import { HIDDEN_SECRET } from '../config/source.ts'
import { FREE_TEXT } from '../drivers/data/not-secrets.ts'
import type { Backup } from '../drivers/types.ts'
import { hideSecrets } from './hide-secrets.ts'

/** Matches the placeholders that some devices show to every user in place of secrets. */
const SECRET_MASK = /(?<=[\s"'=])(\*{3,}|<removed>)(?=[\s"';]|$)/
/** Matches a password that ProCurve shows without its value, unless `include-credentials` is set. */
const EMPTY_PASSWORD = /^password (manager|operator) *$/

/** Returns each line whose secret is masked or missing, cut before the place of that secret. */
export function findMaskedSettings(text: string, data: Backup): string[] {
  const lines = text.split('\n')
  const banners = findBannerLines(lines)
  return lines
    .filter((line, index) => !banners.has(index) && lacksSecret(line, data))
    .map((line) =>
      EMPTY_PASSWORD.test(line) ? `${line.trimEnd()} ` : line.slice(0, line.search(SECRET_MASK)),
    )
}

/** Returns whether the backup `after` masks a secret that the earlier backup `before` shows. */
export function losesSecrets(before: string, after: string, data: Backup): boolean {
  const settings = new Set(findMaskedSettings(after, data))
  if (settings.size === 0) return false
  for (const known of findMaskedSettings(before, data)) settings.delete(known)

  const lengths = new Set(settings.values().map(({ length }) => length))
  const isAffected = (line: string) => lengths.values().some((length) => settings.has(line.slice(0, length)))
  return before.split('\n').some((line) => isAffected(line) && !line.includes(HIDDEN_SECRET))
}

/** Returns whether a line has a mask, or nothing, in the place of a secret. */
function lacksSecret(line: string, data: Backup): boolean {
  if (EMPTY_PASSWORD.test(line)) return true
  if (!SECRET_MASK.test(line)) return false
  const setting = line.replace(FREE_TEXT, '')
  return SECRET_MASK.test(setting) && !SECRET_MASK.test(hideSecrets(setting, data))
}
