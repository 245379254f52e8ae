import { devicesOf } from './devices.ts'
import { interruption, markFailure, note } from './ending.ts'
import { print, printJson } from './output.ts'
import { type Result, resultOf } from './result.ts'
import type { OutputFlags } from './run.ts'
import { block, failuresOf } from './summary.ts'
import { table } from './table.ts'

/** `poll`: runs a command periodically until Ctrl-C. */
export async function poll(words: readonly string[], flags: OutputFlags & { every: number }): Promise<void> {
  const inventory = await devicesOf(flags)
  const hasHeadings = process.stdout.isTTY && !flags.json
  const width = Math.max(hasHeadings ? 'DEVICE'.length : 0, ...[...inventory].map(({ name }) => name.length))
  if (hasHeadings) await print(`TIME     ${'DEVICE'.padEnd(width)}  RESULT\n`)
  const options = {
    every: flags.every,
    signal: interruption,
    ...(flags.limit !== undefined && { limit: flags.limit }),
  }
  for await (const outcome of inventory.poll(words.join(' '), options)) {
    const result = resultOf(outcome, flags)
    const now = new Date()
    if (result.failure !== null) markFailure()
    if (flags.json) await printJson({ time: now.toISOString(), ...result.json })
    else if (result.failure === null) await print(shown(result, now, width))
    else note(`${timeOf(now)} ${failuresOf([result])}`)
  }
}

function shown({ device, text, rows }: Result, now: Date, width: number): string {
  const output = rows === null ? text : table(rows).trimEnd()
  if (!output.includes('\n')) return `${timeOf(now)} ${device.padEnd(width)}  ${output}\n`
  return block(`${device} ${timeOf(now)}`, output)
}

function timeOf(now: Date): string {
  return now.toTimeString().slice(0, 8)
}
