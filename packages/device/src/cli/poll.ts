import { loadInventory } from './devices.ts'
import { interruption, markFailure, printDiagnostic } from './ending.ts'
import { print, printJson } from './output.ts'
import { type Result, toReplyResult } from './result.ts'
import type { OutputFlags } from './run.ts'
import { formatBlock, formatFailures } from './summary.ts'
import { formatTable } from './table.ts'

/** `poll`: runs a command periodically until Ctrl-C. */
export async function poll(words: readonly string[], flags: OutputFlags & { every: number }): Promise<void> {
  const inventory = await loadInventory(flags)
  const hasHeadings = process.stdout.isTTY && !flags.json
  const width = Math.max(hasHeadings ? 'DEVICE'.length : 0, ...[...inventory].map(({ name }) => name.length))
  if (hasHeadings) await print(`TIME     ${'DEVICE'.padEnd(width)}  RESULT\n`)
  const options = {
    every: flags.every,
    signal: interruption,
    ...(flags.limit !== undefined && { limit: flags.limit }),
  }
  for await (const outcome of inventory.poll(words.join(' '), options)) {
    const result = toReplyResult(outcome, flags)
    const now = new Date()
    if (result.failure !== null) markFailure()
    if (flags.json) await printJson({ time: now.toISOString(), ...result.json })
    else if (result.failure === null) await print(formatResult(result, now, width))
    else printDiagnostic(`${formatTime(now)} ${formatFailures([result])}`)
  }
}

function formatResult({ device, text, rows }: Result, now: Date, width: number): string {
  const output = rows === null ? text : formatTable(rows).trimEnd()
  if (!output.includes('\n')) return `${formatTime(now)} ${device.padEnd(width)}  ${output}\n`
  return formatBlock(`${device} ${formatTime(now)}`, output)
}

function formatTime(now: Date): string {
  return now.toTimeString().slice(0, 8)
}
