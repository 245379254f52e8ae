import type { Kind } from '../common/options.ts'

/** A size or a count; `Infinity` means no limit. */
export const LIMIT: Kind = {
  is: 'a number from 1',
  accepts: (value) => typeof value === 'number' && value >= 1,
}
