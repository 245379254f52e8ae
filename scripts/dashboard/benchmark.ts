// Measures the dashboard in Chromium with many instances: `npm run benchmark:dashboard -- [INSTANCES] [--curve] [--heartbeat MS]`.

import { loadavg } from 'node:os'
import { setTimeout } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { table, whole } from '../../benchmark/measure.ts'
import { launchBrowser, openPage } from '../../test/helpers/browser.ts'
import { type Program, sendAll, start } from './benchmark-programs.ts'
import { step } from './benchmark-steps.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { curve: { type: 'boolean' }, heartbeat: { type: 'string', default: '1000' } },
})
const count = Number(positionals[0] ?? 1000)
if (!Number.isInteger(count) || count < 2)
  throw new RangeError('The number of instances must be an integer of at least 2')
/** The delay before CPU time is measured, and the duration of the measurement. */
const [SETTLING, PERIOD] = [10_000, 20_000]
/** The time within which the gateway closes its connections after the last viewer has left. */
const LEAVING = 6000
/** How long the page is watched after the killed instances are marked. */
const AFTERMATH = 4000
const PER_PROCESS = Math.min(125, Math.floor(count / 2))
/** Must match the value in `peer.ts`. */
const FAILING = 50

/** The start-up time allowed for each daemon, on top of one minute. */
const START_LIMIT = 200

const names = await step('Start the nameserver', () => start('nameserver', values.curve ? 'curve' : ''))
const [gateway, ...services] = await step('Start the gateway and the processes of the daemons', () =>
  Promise.all([
    start('gateway', names.address),
    ...Array.from({ length: Math.ceil(count / PER_PROCESS) }, (_, index) => {
      const [first, last] = [index * PER_PROCESS + 1, Math.min(count, (index + 1) * PER_PROCESS)]
      return start('services', names.address, String(first), String(last), values.heartbeat)
    }),
  ]),
)

/** Returns the programs' share of a CPU core during the next `period` milliseconds. */
async function load(programs: readonly Program[], period: number): Promise<string> {
  const [before, begin] = [await sendAll(programs), performance.now()]
  await setTimeout(period)
  const after = await sendAll(programs)
  return `${((100 * (after.cpu - before.cpu)) / (performance.now() - begin)).toFixed(1)}% of a core`
}

async function loads(): Promise<string> {
  const all = await Promise.all([[gateway], [names], [...services]].map((each) => load(each, 1000)))
  return `gateway ${all[0]}, nameserver ${all[1]}, daemons ${all[2]}`
}

await step(
  `Register ${whole(count)} daemons`,
  async () => {
    await sendAll(services, 'start')
    while ((await sendAll(services)).daemons < count) await setTimeout(500)
  },
  {
    limit: 60_000 + count * START_LIMIT,
    progress: async () => `${whole((await sendAll(services)).daemons)} registered; ${await loads()}`,
  },
)
const browser = await step('Start Chromium', launchBrowser)
const { page } = await openPage(browser)
// Each step has its own timeout
page.setDefaultTimeout(0)

/** Runs a step while the page is open, and reports the first tile as progress. */
function viewing<Result>(name: string, run: () => Promise<Result>): Promise<Result> {
  const tile = `document.querySelector('.tile')?.innerText.replace(/\\s+/g, ' ') ?? 'No table'`
  return step(name, run, { progress: async () => `${await page.evaluate(tile)}; ${await loads()}` })
}

/** Waits until a condition is true in the page, and returns the page's clock. */
const when = async (condition: string): Promise<number> =>
  Number(
    await (
      await page.waitForFunction(`(${condition}) && performance.now()`, { polling: 'mutation' })
    ).jsonValue(),
  )

const HEALTHY = `document.querySelector('.tile .value').textContent === '${whole(count)} of ${whole(count)}'`

/**
 * Returns the gateway's load. Checks that the page polls and the instances reply, or a low load would mean
 * nothing.
 */
async function viewed(): Promise<string> {
  await page.evaluate('performance.clearResourceTimings()')
  const share = await load([gateway], PERIOD)
  const requests = Number(await page.evaluate(`performance.getEntriesByType('resource').length`))
  if (requests < (0.9 * PERIOD) / 1000) throw new Error(`The page has made only ${requests} requests`)
  if (!(await page.evaluate(HEALTHY))) throw new Error('Not all instances are healthy')
  return share
}

/** Returns the time from the start of `action` until the first tile shows enough instances in `state`. */
async function marked(least: number, state: string, action: () => unknown): Promise<string> {
  const begin = await when('true')
  await action()
  return `${whole((await when(`countOf('${state}') >= ${least}`)) - begin)} ms`
}

await page.evaluateOnNewDocument(`
  window.countOf = (state) => {
    const text = document.querySelector('.tile')?.innerText ?? ''
    return Number(text.replaceAll(',', '').match(new RegExp('([0-9]+)\u00a0' + state))?.[1] ?? 0)
  }
  window.mostDown = 0
  setInterval(() => (mostDown = Math.max(mostDown, countOf('down'))), 250)`)
const first = await viewing('Open the page', async () => {
  await page.goto(gateway.address)
  return when(`document.querySelector('tbody tr')`)
})
const all = await viewing('Wait until all instances have replied', () => when(HEALTHY))
await page.evaluate(`
  window.longest = 0
  new PerformanceObserver((tasks) => (longest = Math.max(longest, ...tasks.getEntries().map((each) => each.duration))))
    .observe({ type: 'longtask' })`)
const idle = await viewing('Measure with idle instances', () => setTimeout(SETTLING).then(viewed))
const busy = await viewing('Measure with calls', () => sendAll(services, 'call').then(viewed))
const failing = await viewing('Let instances fail', () =>
  marked(Math.ceil(count / FAILING), 'failing', () => sendAll(services, 'fail')),
)
const downBefore = Number(await page.evaluate('mostDown'))
await page.evaluate('mostDown = 0')
const killed = await viewing('Kill instances', () =>
  marked(PER_PROCESS, 'down', () => services.shift()?.kill()),
)
await setTimeout(AFTERMATH)
const downAfter = Number(await page.evaluate('mostDown')) - PER_PROCESS
const filtering = await step('Type a filter', async () => {
  await page.focus('.filter')
  const typed = await when('true')
  await page.keyboard.sendCharacter(`/worker/${count}`)
  return (await when(`document.querySelectorAll('tbody tr').length === 1`)) - typed
})
const longest = Number(await page.evaluate('longest'))
const unviewed = await step('Measure without viewers', async () => {
  await browser.close()
  await setTimeout(LEAVING)
  return load([gateway], PERIOD / 4)
})
const rows = [
  ['from opening the page to the first table', `${whole(first)} ms`],
  ['until all instances have replied', `${whole(all)} ms`],
  ['from typing a filter to its result', `${whole(filtering)} ms`],
  ["the page's longest task afterwards", longest === 0 ? 'below 50 ms' : `${whole(longest)} ms`],
  ['the gateway with one viewer, idle instances', idle],
  ['the same while each instance is called once a second', busy],
  [`until ${whole(Math.ceil(count / FAILING))} instances that begin to fail are all marked`, failing],
  [`until ${whole(PER_PROCESS)} killed instances are all marked`, killed],
  ['running instances that were shown as Down, at most', whole(Math.max(downBefore, downAfter))],
  ['the gateway without viewers', unviewed],
]
for (const each of [names, gateway, ...services]) each.kill()
console.log(table([`${whole(count)} instances${values.curve ? ' with CURVE' : ''}`, 'Result'], rows))
console.log(`\nLoad average: ${loadavg()[0]?.toFixed(1)}`)
