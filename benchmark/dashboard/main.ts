// Measures the dashboard in Chromium with many instances: `npm run benchmark -- dashboard [INSTANCES] [--curve] [--heartbeat MS]`.

import { loadavg } from 'node:os'
import { setTimeout } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { launchBrowser, openPage } from '../../test/helpers/browser.ts'
import { formatInteger, formatTable } from '../method/tables.ts'
import { type Program, sendAll, start } from './programs.ts'
import { step } from './steps.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { curve: { type: 'boolean' }, heartbeat: { type: 'string', default: '1000' } },
})
const count = Number(positionals[0] ?? 1000)
if (!Number.isInteger(count) || count < 2)
  throw new RangeError('The number of instances must be an integer of at least 2')
/** The delay before CPU time is measured, and the duration of the measurement. */
const [SETTLE_MS, MEASURE_MS] = [10_000, 20_000]
/** The time within which the gateway closes its connections after the last viewer has left. */
const DISCONNECT_MS = 6000
/** How long the page is watched after the killed instances are marked. */
const WATCH_AFTER_KILL_MS = 4000
const DAEMONS_PER_PROCESS = Math.min(125, Math.floor(count / 2))
/** Must match the value in `peer.ts`. */
const FAILING_EVERY_NTH = 50

/** The start-up time allowed for each daemon, on top of one minute. */
const START_MS_PER_DAEMON = 200

const names = await step('Start the nameserver', () => start('nameserver', values.curve ? 'curve' : ''))
const [gateway, ...services] = await step('Start the gateway and the processes of the daemons', () =>
  Promise.all([
    start('gateway', names.address),
    ...Array.from({ length: Math.ceil(count / DAEMONS_PER_PROCESS) }, (_, index) => {
      const [first, last] = [
        index * DAEMONS_PER_PROCESS + 1,
        Math.min(count, (index + 1) * DAEMONS_PER_PROCESS),
      ]
      return start('services', names.address, String(first), String(last), values.heartbeat)
    }),
  ]),
)

/** Returns the programs' share of a CPU core during the next `period` milliseconds. */
async function measureLoad(programs: readonly Program[], period: number): Promise<string> {
  const [before, begin] = [await sendAll(programs), performance.now()]
  await setTimeout(period)
  const after = await sendAll(programs)
  return `${((100 * (after.cpu - before.cpu)) / (performance.now() - begin)).toFixed(1)}% of a core`
}

async function describeLoads(): Promise<string> {
  const all = await Promise.all([[gateway], [names], [...services]].map((each) => measureLoad(each, 1000)))
  return `gateway ${all[0]}, nameserver ${all[1]}, daemons ${all[2]}`
}

await step(
  `Register ${formatInteger(count)} daemons`,
  async () => {
    await sendAll(services, 'start')
    while ((await sendAll(services)).daemons < count) await setTimeout(500)
  },
  {
    limit: 60_000 + count * START_MS_PER_DAEMON,
    progress: async () =>
      `${formatInteger((await sendAll(services)).daemons)} registered; ${await describeLoads()}`,
  },
)
const browser = await step('Start Chromium', launchBrowser)
const { page } = await openPage(browser)
// Each step has its own timeout
page.setDefaultTimeout(0)

/** Runs a step while the page is open, and reports the first tile as progress. */
function stepWithPage<Result>(name: string, run: () => Promise<Result>): Promise<Result> {
  const tile = `document.querySelector('.tile')?.innerText.replace(/\\s+/g, ' ') ?? 'No table'`
  return step(name, run, { progress: async () => `${await page.evaluate(tile)}; ${await describeLoads()}` })
}

/** Waits until a condition is true in the page, and returns the page's clock. */
const waitInPage = async (condition: string): Promise<number> =>
  Number(
    await (
      await page.waitForFunction(`(${condition}) && performance.now()`, { polling: 'mutation' })
    ).jsonValue(),
  )

const HEALTHY = `document.querySelector('.tile .value').textContent === '${formatInteger(count)} of ${formatInteger(count)}'`

/**
 * Returns the gateway's load. Checks that the page polls and the instances reply, or a low load would mean
 * nothing.
 */
async function measureViewedLoad(): Promise<string> {
  await page.evaluate('performance.clearResourceTimings()')
  const share = await measureLoad([gateway], MEASURE_MS)
  const requests = Number(await page.evaluate(`performance.getEntriesByType('resource').length`))
  if (requests < (0.9 * MEASURE_MS) / 1000) throw new Error(`The page has made only ${requests} requests`)
  if (!(await page.evaluate(HEALTHY))) throw new Error('Not all instances are healthy')
  return share
}

/** Returns the time from the start of `action` until the first tile shows enough instances in `state`. */
async function timeUntilMarked(minCount: number, state: string, action: () => unknown): Promise<string> {
  const begin = await waitInPage('true')
  await action()
  return `${formatInteger((await waitInPage(`countOf('${state}') >= ${minCount}`)) - begin)} ms`
}

await page.evaluateOnNewDocument(`
  window.countOf = (state) => {
    const text = document.querySelector('.tile')?.innerText ?? ''
    return Number(text.replaceAll(',', '').match(new RegExp('([0-9]+)\u00a0' + state))?.[1] ?? 0)
  }
  window.mostDown = 0
  setInterval(() => (mostDown = Math.max(mostDown, countOf('down'))), 250)`)
const first = await stepWithPage('Open the page', async () => {
  await page.goto(gateway.address)
  return waitInPage(`document.querySelector('tbody tr')`)
})
const all = await stepWithPage('Wait until all instances have replied', () => waitInPage(HEALTHY))
await page.evaluate(`
  window.longest = 0
  new PerformanceObserver((tasks) => (longest = Math.max(longest, ...tasks.getEntries().map((each) => each.duration))))
    .observe({ type: 'longtask' })`)
const idle = await stepWithPage('Measure with idle instances', () =>
  setTimeout(SETTLE_MS).then(measureViewedLoad),
)
const busy = await stepWithPage('Measure with calls', () => sendAll(services, 'call').then(measureViewedLoad))
const failing = await stepWithPage('Let instances fail', () =>
  timeUntilMarked(Math.ceil(count / FAILING_EVERY_NTH), 'failing', () => sendAll(services, 'fail')),
)
const downBefore = Number(await page.evaluate('mostDown'))
await page.evaluate('mostDown = 0')
const killed = await stepWithPage('Kill instances', () =>
  timeUntilMarked(DAEMONS_PER_PROCESS, 'down', () => services.shift()?.kill()),
)
await setTimeout(WATCH_AFTER_KILL_MS)
const downAfter = Number(await page.evaluate('mostDown')) - DAEMONS_PER_PROCESS
const filtering = await step('Type a filter', async () => {
  await page.focus('.filter')
  const typed = await waitInPage('true')
  await page.keyboard.sendCharacter(`/worker/${count}`)
  return (await waitInPage(`document.querySelectorAll('tbody tr').length === 1`)) - typed
})
const longest = Number(await page.evaluate('longest'))
const unviewed = await step('Measure without viewers', async () => {
  await browser.close()
  await setTimeout(DISCONNECT_MS)
  return measureLoad([gateway], MEASURE_MS / 4)
})
const rows = [
  ['from opening the page to the first table', `${formatInteger(first)} ms`],
  ['until all instances have replied', `${formatInteger(all)} ms`],
  ['from typing a filter to its result', `${formatInteger(filtering)} ms`],
  ["the page's longest task afterwards", longest === 0 ? 'below 50 ms' : `${formatInteger(longest)} ms`],
  ['the gateway with one viewer, idle instances', idle],
  ['the same while each instance is called once a second', busy],
  [`until ${formatInteger(Math.ceil(count / FAILING_EVERY_NTH))} failing instances are all marked`, failing],
  [`until ${formatInteger(DAEMONS_PER_PROCESS)} killed instances are all marked`, killed],
  ['running instances that were shown as Down, at most', formatInteger(Math.max(downBefore, downAfter))],
  ['the gateway without viewers', unviewed],
]
for (const each of [names, gateway, ...services]) each.kill()
console.log(
  formatTable([`${formatInteger(count)} instances${values.curve ? ' with CURVE' : ''}`, 'Result'], rows),
)
console.log(`\nLoad average: ${loadavg()[0]?.toFixed(1)}`)
