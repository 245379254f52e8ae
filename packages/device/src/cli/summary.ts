import { escapeUnprintable } from '../../../shared/src/terminal.ts'
import type { Result } from './result.ts'
import { formatList, formatTable } from './table.ts'

/** Longer output is printed as a block instead of a table row. */
const MAX_INLINE_LENGTH = 120

/**
 * Formats results for reading. A single device's output is printed unchanged. For several devices, short
 * outputs form a table, and longer ones follow under their devices' names.
 */
export function formatSummary(results: readonly Result[], isSingle: boolean): string {
  const succeeded = results.filter(({ failure }) => failure === null)
  const rows = succeeded.flatMap(({ device, rows: all }) =>
    (all ?? []).map((row) => (isSingle ? row : { device, ...row })),
  )
  const texts = succeeded.filter(({ rows: all }) => all === null)
  const parsed = rows.length > 0 ? [formatTable(rows)] : []
  if (isSingle) return [...parsed, ...texts.map(({ text }) => withNewline(text))].join('')
  const isShort = ({ text }: Result) => !text.includes('\n') && text.length <= MAX_INLINE_LENGTH
  const short = texts.filter(isShort).map(({ device, text }) => [device, text].map(escapeUnprintable))
  const long = texts.filter((each) => !isShort(each))
  return [
    ...parsed,
    ...(short.length > 0 ? [formatList(['DEVICE', 'RESULT'], short)] : []),
    ...formatBlocks(long),
  ].join('\n')
}

/** Formats long outputs as blocks. Identical outputs are printed once. */
function formatBlocks(results: readonly Result[]): string[] {
  const groups = Map.groupBy(results, ({ text }) => text)
  return [...groups].map(([text, group]) => formatBlock(group.map(({ device }) => device).join(', '), text))
}

/** Formats text under a heading. */
export function formatBlock(heading: string, text: string): string {
  return `==> ${escapeUnprintable(heading)} <==\n${withNewline(text)}`
}

function withNewline(text: string): string {
  return text === '' ? '' : `${escapeUnprintable(text)}\n`
}

/** Formats the failures, including the output of refused commands. */
export function formatFailures(results: readonly Result[]): string {
  return results
    .filter(({ failure }) => failure !== null)
    .map(({ device, failure, text }) =>
      [`${device}: ${failure}`, ...(text === '' ? [] : text.split('\n').map((line) => `  ${line}`))].join(
        '\n',
      ),
    )
    .join('\n')
}
