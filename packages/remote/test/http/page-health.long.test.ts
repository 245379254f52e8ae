import assert from 'node:assert/strict'
import type { Page } from 'puppeteer-core'
import { hasBrowser } from '../../../../test/helpers/browser.ts'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { checkAccessible, textsOf, waitForText } from '../../../../test/helpers/tab.ts'
import { until } from '../../../../test/helpers/until.ts'
import { call, TABLES } from '../../src/index.ts'
import { forceTimeout } from '../helpers/fixtures.ts'
import { useDashboard } from './page.ts'

describeWith('chromium', hasBrowser, "the dashboard's view of a service's health", function () {
  this.timeout(180_000)
  const { bed, context, open, start, submit } = useDashboard()
  const run = { run: () => 1 }
  let page: Page
  beforeEach(() => {
    page = bed().page
  })

  it('is Failing if the calls of a method hang, and names that method', async () => {
    const database = Promise.withResolvers<void>()
    let begun = 0
    const service = {
      ...run,
      query() {
        begun++
        return database.promise
      },
    }
    const proxy = context().connect<typeof service>((await start('/stuck', service)).address, 'com.foo.x')
    for (let count = 0; count < 100; count++) await proxy.run()
    await open()
    await waitForText(page, 'tbody', /^Up\/stuck/)

    const query = (timeout: number) =>
      Promise.all(Array.from({ length: 20 }, () => call(proxy, { timeout }).query()))
    await forceTimeout(query, () => begun >= 20)
    await waitForText(
      page,
      'tbody',
      /^Failing\/stuck.*\d+ calls of com.foo.x query have timed out, and still run/,
    )
    await waitForText(page, 'td.bad[data-label="In flight"]', /^[1-9]\d+$/)
    await waitForText(page, 'nav a', /^Overview1 with problems$/)

    database.resolve()
    await waitForText(page, 'td:not(.bad)[data-label="In flight"]', /^0$/)
  })

  it('is a problem if the last provider of an interface stops, until another starts', async () => {
    await start('/a', run)
    const spare = await start('/b', run)
    const only = await start('/only', run, { data: { [TABLES]: 'com.foo.jobs' } })
    const jobs = { tables: () => [{ title: 'Jobs', rows: [{ name: 'first' }] }] }
    only.provide('com.foo.jobs', jobs)
    await only.registered
    await open()
    await waitForText(page, 'nav', /^OverviewJobsCalls$/)

    await spare.close()
    await waitForText(page, '.tile', /2 of 2no problems, 1\sgone$/)
    await only.close()
    await waitForText(page, 'tbody', /^Gone\/only.*no other instance provides com.foo.jobs.*Up\/a.*Gone\/b/)
    await waitForText(page, '.tile', /1 of 22\sgone$/)
    await waitForText(page, 'nav', /^Overview1 with problemsJobs1 with problemsCalls$/)
    await checkAccessible(page)

    ;(await start('/successor', run)).provide('com.foo.jobs', jobs)
    await waitForText(page, 'nav', /^OverviewCalls$/)
  })

  it('stays Up after a call that lacks an argument, in a field or in JSON', async () => {
    let runs = 0
    const daemon = await start('/unused', { price: (symbol: string) => `${symbol} ${++runs}` })
    await open('#/calls?interface=com.foo.x&method=price')
    await submit()
    await waitForText(page, '.result [role=alert]', /requires argument 'symbol'/)

    await page.locator('[value=JSON]').click()
    await page.locator('textarea').fill('[]')
    await submit()
    await waitForText(page, '.result [role=alert]', /lacks the required argument 'symbol'/)
    assert.equal(runs, 0)
    assert.equal(daemon.metrics().find(({ method }) => method === 'price')?.calls, 1)

    await page.evaluate("location.hash = '#/instance?name=/unused'")
    await waitForText(page, '.errors', /BadRequest/)
    await waitForText(page, '.title .badge', /^Up$/)
    assert.deepEqual(await textsOf(page, 'nav .count'), [])
  })

  it('keeps its count of problems while it checks the instances again after Resume', async () => {
    const daemon = await start('/broken', run)
    daemon.workMetrics('com.foo.x', 'job').failed(0.001, new Error('no'))
    await open()
    await waitForText(page, 'nav a', /^Overview1 with problems$/)
    await page.locator('.live button').click()
    await until(() => daemon.statistics.sessions === 0)

    const gate = Promise.withResolvers<void>()
    daemon.use((_, next) => gate.promise.then(next))
    await page.evaluate(`new MutationObserver(() => { window.wasMissing ||= !document.querySelector('nav .count') })
      .observe(document.body, { childList: true, subtree: true })`)
    await page.locator('.live button').click()
    await waitForText(page, 'tbody', /^(Checking|Down)/)
    gate.resolve()
    await waitForText(page, 'tbody', /^Failing/)
    assert.equal(await page.evaluate('wasMissing'), false)
  })

  it('does not mention a clean restart once the instance is down', async () => {
    const first = await start('/1', run)
    await open()
    await waitForText(page, 'tbody', /^Up/)
    await first.close()
    await waitForText(page, 'tbody', /^Gone/)
    const second = await start('/1', run)
    await waitForText(page, 'tbody', /^Up.*after a clean stop/)

    second.use(() => new Promise(() => undefined))
    await waitForText(page, 'tbody', /^Down/)
    assert.deepEqual(await textsOf(page, '.restart'), [])
  })

  it('does not break a tag inside a word if the text is large', async () => {
    await start('/com/foo/with/a/rather/long/name', run, { metadata: ['production', 'frankfurt'] })
    await open()
    await waitForText(page, '.tag', /production/)
    await page.evaluate("document.documentElement.style.fontSize = '200%'")
    const lines = "[...document.querySelectorAll('.tag bdi')].map((each) => each.getClientRects().length)"
    assert.deepEqual(await page.evaluate(lines), [1, 1])
  })
})
