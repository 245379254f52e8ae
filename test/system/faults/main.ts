/**
 * `npm test -- faults [--minutes 5] [--only word,word]`: injects each fault in its long form, repeatedly until
 * the time is over, and prints the guarantees and the observations. The exit code is 1 if a guarantee was
 * broken.
 */
import { parseArgs } from 'node:util'
import { faults } from './all.ts'
import { type Fault, UnsupportedFault } from './fault.ts'
import { endPeers } from './peer.ts'

const { values } = parseArgs({
  options: { minutes: { type: 'string', default: '1' }, only: { type: 'string', default: '' } },
})

interface Row {
  readonly fault: Fault
  times: number
  seconds: number
  seen: string
  verdict: 'kept' | 'broken' | 'not made'
}

const words = values.only.split(',').filter((each) => each !== '')
const chosen = faults.filter(({ name }) => words.length === 0 || words.some((each) => name.includes(each)))
const rows = chosen.map((fault): Row => ({ fault, times: 0, seconds: 0, seen: '', verdict: 'kept' }))

async function attempt(row: Row): Promise<void> {
  const start = performance.now()
  try {
    row.seen = await row.fault.run({ long: true })
    row.times++
  } catch (error) {
    row.verdict = error instanceof UnsupportedFault ? 'not made' : 'broken'
    row.seen = error instanceof Error ? error.message : String(error)
  }
  await endPeers()
  row.seconds += (performance.now() - start) / 1000
  print(row)
}

function print({ fault, times, seconds, seen, verdict }: Row): void {
  console.log(`${verdict.padEnd(8)} ${fault.name}
         promised: ${fault.promised}
         seen: ${seen} (${times} times, ${seconds.toFixed(1)} s)`)
}

const until = performance.now() + Number(values.minutes) * 60_000
do {
  for (const row of rows) if (row.verdict === 'kept') await attempt(row)
} while (performance.now() < until && rows.some(({ verdict }) => verdict === 'kept'))

console.log('\n| fault | promised | seen | times | verdict |\n| --- | --- | --- | --- | --- |')
for (const { fault, seen, times, verdict } of rows)
  console.log(`| ${fault.name} | ${fault.promised} | ${seen.split('\n')[0]} | ${times} | ${verdict} |`)
process.exitCode = rows.some(({ verdict }) => verdict === 'broken') ? 1 : 0
