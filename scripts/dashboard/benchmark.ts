// Measures the dashboard in Chromium with many instances: `npm run benchmark:dashboard -- [INSTANCES]`.

import { spawn } from 'node:child_process'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout } from 'node:timers/promises'
import { table, whole } from '../../benchmark/measure.ts'
import { launchBrowser, openPage } from '../../test/helpers/browser.ts'

const count = Number(process.argv[2] ?? 1000)
if (!Number.isInteger(count) || count < 1)
  throw new RangeError('The number of instances must be a positive integer')
/** Milliseconds before CPU time is measured, and for which it is. */
const [SETTLING, PERIOD] = [10_000, 20_000]
/** Milliseconds within which the gateway closes its connections after the last viewer. */
const LEAVING = 6000
const PER_PROCESS = 125

interface Peer extends Disposable {
  readonly address: string
  /** Its share of a CPU core in the next milliseconds, with all of its threads. */
  load(period: number): Promise<string>
}

async function start(...args: string[]): Promise<Peer> {
  const command = ['--import', 'tsx', join(import.meta.dirname, 'benchmark-peer.ts'), ...args]
  const child = spawn(process.execPath, command, { stdio: ['pipe', 'pipe', 'inherit'] })
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  const line = async (): Promise<string> => {
    const { value, done } = await lines.next()
    if (done) throw new Error(`The program ${args[0]} has ended`)
    return value
  }
  const time = async (): Promise<number> => {
    child.stdin.write('\n')
    return Number(await line())
  }
  const load = async (period: number): Promise<string> => {
    const before = await time()
    await setTimeout(period)
    return `${((100 * ((await time()) - before)) / period).toFixed(1)}% of a core`
  }
  return { address: await line(), load, [Symbol.dispose]: () => void child.stdin.end() }
}

console.error(`Starting ${whole(count)} daemons; the measurements take about a minute`)
using names = await start('nameserver')
const starting = Array.from({ length: Math.ceil(count / PER_PROCESS) }, (_, index) => {
  const [first, last] = [index * PER_PROCESS + 1, Math.min(count, (index + 1) * PER_PROCESS)]
  return start('services', names.address, String(first), String(last))
})
const services = await Promise.all(starting)
console.error(`All are registered after ${whole(performance.now() / 1000)} s`)
using gateway = await start('gateway', names.address)
const browser = await launchBrowser()
const { page } = await openPage(browser)
/** The page's clock when a condition has become true. */
const when = async (condition: string): Promise<number> =>
  Number(
    await (
      await page.waitForFunction(`(${condition}) && performance.now()`, { polling: 'mutation' })
    ).jsonValue(),
  )

await page.goto(gateway.address)
const first = await when(`document.querySelector('tbody tr')`)
const HEALTHY = `document.querySelector('.tile .value').textContent`
const all = await when(`${HEALTHY} === '${whole(count)} of ${whole(count)}'`)
await page.evaluate(`
  window.longest = 0
  new PerformanceObserver((tasks) => (longest = Math.max(longest, ...tasks.getEntries().map((each) => each.duration))))
    .observe({ type: 'longtask' })`)
await setTimeout(SETTLING)
await page.evaluate('performance.clearResourceTimings()')
const viewed = await gateway.load(PERIOD)
// A gateway that was not asked, or did not reach its instances, would take little CPU time, too
const requests = Number(await page.evaluate(`performance.getEntriesByType('resource').length`))
const healthy = String(await page.evaluate(HEALTHY))
await page.focus('.filter')
const typed = await when('true')
await page.keyboard.sendCharacter(`/worker/${count}`)
const filtered = await when(`document.querySelectorAll('tbody tr').length === 1`)
const longest = Number(await page.evaluate('longest'))
await browser.close()
await setTimeout(LEAVING)
const rows = [
  ['from opening the page to the first table', `${whole(first)} ms`],
  ['until all instances have replied', `${whole(all)} ms`],
  ['from typing a filter to its result', `${whole(filtered - typed)} ms`],
  ["the page's longest task afterwards", longest === 0 ? 'below 50 ms' : `${whole(longest)} ms`],
  ['the gateway with one viewer', viewed],
  [`requests of the page in these ${PERIOD / 1000} s`, whole(requests)],
  ['healthy instances after them', healthy],
  ['the gateway without viewers', await gateway.load(PERIOD / 4)],
]
for (const each of services) each[Symbol.dispose]()
console.log(table([`${whole(count)} instances`, 'Result'], rows))
console.log(`\nLoad average: ${loadavg()[0]?.toFixed(1)}`)
