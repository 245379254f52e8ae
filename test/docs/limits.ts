const UNITS: Readonly<Record<string, number>> = { KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30 }

/**
 * Returns the number in the second column of a page's table of limits, from the row whose first column is
 * `what`.
 */
export function limitIn(page: string, what: string): number {
  const row = page.split('\n').find((line) => line.startsWith(`| ${what} |`))
  const [, number = '', unit = ''] = /^([\d,]+) ?(\w*)/.exec(row?.split(' | ')[1] ?? '') ?? []
  if (number === '') throw new Error(`There is no limit for ${what}`)
  return Number(number.replaceAll(',', '')) * (UNITS[unit] ?? 1)
}
