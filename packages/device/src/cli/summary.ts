import { printable } from './printable.ts'
import type { Result } from './result.ts'
import { list, table } from './table.ts'

/** What is longer than this has a block of its own. */
const SHORT = 120

/**
 * Outputs for people: that of a single device as it is; otherwise a table with a line for each device, then longer outputs below the names of the
 * devices that have them.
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

/** Equal outputs are printed once. */
function blocks(results: readonly Result[]): string[] {
  const names = new Map<string, string[]>()
  for (const { device, text } of results) names.set(text, [...(names.get(text) ?? []), device])
  return [...names].map(([text, devices]) => block(devices.join(', '), text))
}

/** A text below a heading. */
export function block(heading: string, text: string): string {
  return `==> ${printable(heading)} <==\n${lineEnded(text)}`
}

function lineEnded(text: string): string {
  return text === '' ? '' : `${printable(text)}\n`
}

/** Failures, with what refused commands have printed. */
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
