import assert from 'node:assert/strict'
import { mock } from 'node:test'
import type { Page } from 'puppeteer-core'
import { hasBrowser } from '../../../../test/helpers/browser.ts'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { checkAccessible, textsOf, waitForText } from '../../../../test/helpers/tab.ts'
import { until } from '../../../../test/helpers/until.ts'
import { METRICS, type WorkMetrics } from '../../src/index.ts'
import { useDashboard } from './page.ts'

describeWith('chromium', hasBrowser, "the dashboard's state Failing", function () {
  this.timeout(180_000)
  const { bed, daemon, open, start } = useDashboard()
  let page: Page
  beforeEach(() => {
    page = bed().page
  })

  const startWork = async (service: string): Promise<WorkMetrics> =>
    (await start(service, { run: () => 1 })).workMetrics('com.foo.x', 'job')

  /** Counts ten calls in each second of a past time, of which `failed` fail. */
  function countPast(work: WorkMetrics, [from, to]: [number, number], failed: number): void {
    const now = performance.now()
    const clock = mock.method(performance, 'now')
    for (let secondsAgo = from; secondsAgo > to; secondsAgo--) {
      clock.mock.mockImplementation(() => now - 1000 * secondsAgo)
      count(work, failed)
    }
    clock.mock.restore()
  }

  function count(work: WorkMetrics, failed: number): void {
    work.succeeded(0.001, 10 - failed)
    for (let index = 0; index < failed; index++) work.failed(0.001, new TypeError('no'))
  }

  it('depends on the last calls, even if no page was open then, and shows their age', async () => {
    const [broken, recovered] = [await startWork('/broken'), await startWork('/recovered')]
    countPast(broken, [420, 190], 0)
    countPast(broken, [190, 180], 10)
    countPast(recovered, [35, 30], 10)
    countPast(recovered, [30, 0], 0)
    await open()
    await waitForText(
      page,
      'tr',
      /^Failing\/broken.*100 of 100 calls failed.*TypeError.*last calls, \d min ago/,
    )
    await waitForText(page, 'tr', /^Up\/recovered.*[^.]0%/)
    await checkAccessible(page)

    await page.locator('tbody a').click()
    await waitForText(page, '.tile', /^Errors100%100 of 100, from its last calls, \d min ago$/)
    await waitForText(page, '.tile', /^95th percentile.*since it started$/)
  })

  it('does not depend on the few calls after the page has opened', async () => {
    const work = await startWork('/healthy')
    countPast(work, [100, 60], 0)
    await open()
    await waitForText(page, 'tbody', /^Up\/healthy/)
    count(work, 1)
    await waitForText(page, 'tbody', /^Up\/healthy.*1 of 10 calls failed, which may be chance/)
    assert.deepEqual(await textsOf(page, 'nav .count'), [])
    count(work, 10)
    await waitForText(page, 'tbody', /^Failing\/healthy/)
  })

  it('is not guessed from the totals of a daemon that is too old to report its last calls', async () => {
    const source = await daemon({ metrics: true, grace: 0 })
    count(source.workMetrics('com.foo.x', 'job'), 10)
    const service = await start('/totals', { run: () => 1 }, { metrics: false })
    service.provide(METRICS, { read: (_onFailures: unknown) => source.metrics() })
    await service.registered
    await open()
    await waitForText(page, 'tbody', /^Up\/totals.*too old. Update its @czmq\/remote to 0.6.0 or later/)
  })

  it('names the period of a percentile whose calls were made while no page was open', async () => {
    const service = await start('/1', { run: () => 1 })
    await open('#/instance?name=/1')
    await waitForText(page, '.title .badge', /^Up$/)
    await page.locator('.live button').click()
    await until(() => service.statistics.sessions === 0)
    count(service.workMetrics('com.foo.x', 'job'), 0)
    await page.locator('.live button').click()
    await waitForText(page, '.tile', /^95th percentile.*over the last \d+ (s|min)$/)
  })
})
