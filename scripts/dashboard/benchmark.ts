// Measures the dashboard in Chromium with many instances: `npm run benchmark:dashboard -- [INSTANCES] [--curve] [--heartbeat MS]`.

import { spawn } from 'node:child_process'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { table, whole } from '../../benchmark/measure.ts'
import { launchBrowser, openPage } from '../../test/helpers/browser.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { curve: { type: 'boolean' }, heartbeat: { type: 'string', default: '1000' } },
})
const count = Number(positionals[0] ?? 1000)
if (!Number.isInteger(count) || count < 2)
  throw new RangeError('The number of instances must be an integer of at least 2')
/** Milliseconds before CPU time is measured, and for which it is. */
const [SETTLING, PERIOD] = [10_000, 20_000]
/** Milliseconds within which the gateway closes its connections after the last viewer. */
const LEAVING = 6000
const PER_PROCESS = Math.min(125, Math.floor(count / 2))
/** As in `benchmark-peer.ts`. */
const FAILING = 50

interface Peer extends Disposable {
  readonly address: string
  /** Its share of a CPU core in the next milliseconds, with all of its threads. */
  load(period: number): Promise<string>
  /** Resolves to its CPU time in milliseconds. */
  send(command: string): Promise<number>
  kill(): void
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
  const send = async (command: string): Promise<number> => {
    child.stdin.write(`${command}\n`)
    return Number(await line())
  }
  const load = async (period: number): Promise<string> => {
    const before = await send('')
    await setTimeout(period)
    return `${((100 * ((await send('')) - before)) / period).toFixed(1)}% of a core`
  }
  const kill = (): void => void child.kill('SIGKILL')
  return { address: await line(), load, send, kill, [Symbol.dispose]: kill }
}

console.error(`Starting ${whole(count)} daemons; the measurements take about 80 s`)
using names = await start('nameserver', values.curve ? 'curve' : '')
const starting = Array.from({ length: Math.ceil(count / PER_PROCESS) }, (_, index) => {
  const [first, last] = [index * PER_PROCESS + 1, Math.min(count, (index + 1) * PER_PROCESS)]
  return start('services', names.address, String(first), String(last), values.heartbeat)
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

const HEALTHY = `document.querySelector('.tile .value').textContent === '${whole(count)} of ${whole(count)}'`

/** The gateway's load. It would be low, too, if the page did not ask or the instances did not reply. */
async function viewed(): Promise<string> {
  await page.evaluate('performance.clearResourceTimings()')
  const load = await gateway.load(PERIOD)
  const requests = Number(await page.evaluate(`performance.getEntriesByType('resource').length`))
  if (requests < (0.9 * PERIOD) / 1000) throw new Error(`The page has made only ${requests} requests`)
  if (!(await page.evaluate(HEALTHY))) throw new Error('Not all instances are healthy')
  return load
}

/** The time from the start of an action until the first tile has a text. */
async function marked(text: string, action: () => unknown): Promise<string> {
  const begin = await when('true')
  await action()
  return `${whole((await when(`document.querySelector('.tile').textContent.includes('${text}')`)) - begin)} ms`
}

await page.goto(gateway.address)
const first = await when(`document.querySelector('tbody tr')`)
const all = await when(HEALTHY)
await page.evaluate(`
  window.longest = 0
  new PerformanceObserver((tasks) => (longest = Math.max(longest, ...tasks.getEntries().map((each) => each.duration))))
    .observe({ type: 'longtask' })`)
await setTimeout(SETTLING)
const idle = await viewed()
await Promise.all(services.map((each) => each.send('call')))
const busy = await viewed()
const failing = await marked(`${whole(Math.ceil(count / FAILING))}\u00a0failing`, () =>
  Promise.all(services.map((each) => each.send('fail'))),
)
const killed = await marked(`${whole(PER_PROCESS)}\u00a0down`, () => services[0]?.kill())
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
  ['the gateway with one viewer, idle instances', idle],
  ['the same while each instance is called once a second', busy],
  [`until ${whole(Math.ceil(count / FAILING))} instances that begin to fail are all marked`, failing],
  [`until ${whole(PER_PROCESS)} killed instances are all marked`, killed],
  ['the gateway without viewers', await gateway.load(PERIOD / 4)],
]
for (const each of services) each[Symbol.dispose]()
console.log(table([`${whole(count)} instances${values.curve ? ' with CURVE' : ''}`, 'Result'], rows))
console.log(`\nLoad average: ${loadavg()[0]?.toFixed(1)}`)
