import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { median, type Sample } from '../method/compare.ts'
import { selectRows, settings } from '../method/settings.ts'
import { formatTable, formatValue, pick } from '../method/tables.ts'

const PROGRAM = join(import.meta.dirname, 'program.ts')
const TURN_MS = 25
const MAX_MEGABYTES = 60

function runProgram(...args: string[]): unknown {
  return JSON.parse(execFileSync(process.execPath, [PROGRAM, ...args], { encoding: 'utf8' }))
}

/** The goal is at most twice the time of `C` plus 1 µs, and little growth. */
function meetsGoal(samples: Sample[]): boolean {
  const typical = (key: string) => median(pick(samples, key))
  return typical('namespace') <= 2 * typical('c') + 1 && typical('megabytes') < MAX_MEGABYTES
}

/**
 * Compares the functions that a program may call for each message with their twins in `C`. Each run of a row is
 * a blocking loop in a new process.
 */
export function measureNamespaces(): string {
  const titles = runProgram() as string[]
  const rows = selectRows(Object.fromEntries(titles.map((title) => [title, null]))).map(([title]) => {
    const run = () => runProgram(title, String(settings.smoke ? 0 : TURN_MS)) as Sample
    const samples = Array.from({ length: settings.runs }, run)
    const values = ['namespace', 'c', 'megabytes'].map((key) => formatValue(pick(samples, key)))
    return [title, ...values, meetsGoal(samples) ? '' : 'missed']
  })
  return formatTable(['calls', 'namespace, CPU µs', '`C`, CPU µs', 'growth, MB', 'goal'], rows)
}
