/**
 * Returns the media type that the client prefers (RFC 9110, 12.5.1).
 *
 * @param accept - The Accept header; undefined if the client accepts any type.
 * @param types - The available types. On a tie, a type that the client names explicitly wins, then the first
 *   type.
 */
export function negotiateType(accept: string | undefined, types: readonly [string, ...string[]]): string {
  const ranges = (accept ?? '').toLowerCase().split(',').map(parseRange)
  const ratings = types.map((type) => ({ type, ...rateType(type, ranges) }))
  const [best] = ratings.sort((one, other) => other.quality - one.quality || other.precision - one.precision)
  return best?.type ?? types[0]
}

interface MediaRange {
  readonly type: string
  readonly quality: number
}

function parseRange(text: string): MediaRange {
  const [type = '', ...parameters] = text.split(';').map((each) => each.trim())
  const weight = parameters.find((each) => each.startsWith('q='))?.slice(2)
  return { type, quality: weight === undefined ? 1 : Number(weight) || 0 }
}

/**
 * Rates a type by the most specific range that matches it. An exact match takes precedence over a range such
 * as `text/*`, which takes precedence over the range for all types.
 */
function rateType(type: string, ranges: readonly MediaRange[]): { quality: number; precision: number } {
  const rangesByPrecision = ['*/*', type.replace(/\/.*/, '/*'), type]
  for (let precision = rangesByPrecision.length - 1; precision >= 0; precision--) {
    const range = ranges.find((each) => each.type === rangesByPrecision[precision])
    if (range) return { quality: range.quality, precision: range.quality > 0 ? precision : 0 }
  }
  return { quality: 0, precision: 0 }
}
