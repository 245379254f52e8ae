import { printable } from './printable.ts'
import type { Result } from './result.ts'
import { list, table } from './table.ts'

/** Longer output is printed as a block instead of a table row. */
const SHORT = 120

/**
 * Formats results for reading. A single device's output is printed unchanged. For several devices, short
 * outputs form a table, and longer ones follow under their devices' names.
 */
export function summaryOf(results: readonly Result[], isSingle: boolean): string {
  const worked = results.filter(({ failure }) => failure === null)
  const rows = worked.flatMap(({ device, rows: all }) =>
    (all ?? []).map((row) => (isSingle ? row : { device, ...row })),
  )
  const texts = worked.filter(({ rows: all }) => all === null)
  const parsed = rows.length > 0 ? [table(rows)] : []
  if (isSingle) return [...parsed, ...texts.map(({ text }) => lineEnded(text))].join('')
  const isShort = ({ text }: Result) => !text.includes('\n') && text.length <= SHORT
  const short = texts.filter(isShort).map(({ device, text }) => [device, text].map(printable))
  const long = texts.filter((each) => !isShort(each))
  return [...parsed, ...(short.length > 0 ? [list(['DEVICE', 'RESULT'], short)] : []), ...blocks(long)].join(
    '\n',
  )
}

/** Formats long outputs as blocks. Identical outputs are printed once. */
function blocks(results: readonly Result[]): string[] {
  const names = new Map<string, string[]>()
  for (const { device, text } of results) names.set(text, [...(names.get(text) ?? []), device])
  return [...names].map(([text, devices]) => block(devices.join(', '), text))
}

/** Formats text under a heading. */
export function block(heading: string, text: string): string {
  return `==> ${printable(heading)} <==\n${lineEnded(text)}`
}

function lineEnded(text: string): string {
  return text === '' ? '' : `${printable(text)}\n`
}

/** Formats the failures, including the output of refused commands. */
export function failuresOf(results: readonly Result[]): string {
  return results
    .filter(({ failure }) => failure !== null)
    .map(({ device, failure, text }) =>
      [`${device}: ${failure}`, ...(text === '' ? [] : text.split('\n').map((line) => `  ${line}`))].join(
        '\n',
      ),
    )
    .join('\n')
}
