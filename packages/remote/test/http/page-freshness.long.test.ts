import assert from 'node:assert/strict'
import type { Page } from 'puppeteer-core'
import { hasBrowser } from '../../../../test/helpers/browser.ts'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { checkAccessible, isInView, textsOf, waitForText } from '../../../../test/helpers/tab.ts'
import { until } from '../../../../test/helpers/until.ts'
import { HttpGateway } from '../../src/http.ts'
import { TABLES } from '../../src/index.ts'
import { freeAddress } from '../helpers/address.ts'
import { useDashboard } from './page.ts'

describeWith('chromium', hasBrowser, "the dashboard's figures", function () {
  this.timeout(180_000)
  const { also, bed, context, open, start } = useDashboard()
  let page: Page
  beforeEach(() => {
    page = bed().page
  })
  const run = { run: () => 1 }

  it('show what has left while the tab was hidden, and keep the start of an outage', async () => {
    const [leaving, staying] = [await start('/leaving', run), await start('/staying', run)]
    ;(await start('/silent', run)).use(() => new Promise(() => {}))
    await open()
    await waitForText(page, 'tbody', /^Down\/silent.*Since.*Up\/leaving.*Up\/staying/)
    const readStart = async () => /Since [\d:]+/.exec(String(await textsOf(page, '.note')))?.[0]
    const outageStart = await readStart()

    const other = also(await page.browser().newPage())
    await other.bringToFront()
    assert.equal(await page.evaluate('document.visibilityState'), 'hidden')
    await until(() => staying.statistics.sessions === 0)
    await leaving.close()
    await waitForText(page, '.live', /^As of [\d:]+Waiting/)

    await page.bringToFront()
    await waitForText(page, 'tbody', /^Down\/silent.*Up\/staying.*Gone\/leaving/)
    await waitForText(page, '.live', /^Live/)
    assert.equal(await readStart(), outageStart)

    await other.bringToFront()
    await until(() => staying.statistics.sessions === 0)
    await staying.close()
    await page.bringToFront()
    await waitForText(page, 'tbody', /Gone\/leaving.*Gone\/staying/)
  })

  it('say in view that they are out of date, and since when, if the gateway stops', async () => {
    for (const index of [1, 2, 3, 4, 5, 6]) await start(`/${index}`, run)
    await page.setViewport({ width: 1280, height: 300 })
    const gateway = await open()
    await waitForText(page, '.tile', /6 of 6/)
    await page.evaluate('scrollTo(0, 1e6)')
    await gateway.close()

    await waitForText(page, '[role=alert]', /^The gateway does not respond, so this page is out of date\.$/)
    await waitForText(page, '.live', /^As of [\d:]+Offline/)
    assert.deepEqual([await isInView(page, '[role=alert]'), await isInView(page, 'h1')], [true, false])
    assert.equal(
      await page.evaluate('getComputedStyle(document.querySelector("tbody .badge")).filter'),
      'grayscale(1)',
    )
    await checkAccessible(page)

    await page.type('.filter', '3')
    await waitForText(page, '[role=alert]', /out of date\. Your last choice, such as a filter, applies once/)
    await page.locator('tbody a').click()
    await waitForText(page, 'main', /^This view cannot be loaded at present\.$/)
  })

  it('stay as they were at Pause, in every view and after the gateway has stopped polling', async () => {
    const [first] = [await start('/first', run), await start('/second', run)]
    const proxy = context().connect<typeof run>(first.address, 'com.foo.x')
    await proxy.run()
    await open()
    await waitForText(page, '.tile', /2 of 2/)
    await Promise.all([
      page.waitForResponse((response) => /snapshot=[\da-f]{8}/.test(response.url())),
      page.click('.live button', { count: 2 }),
    ])
    const [status] = await textsOf(page, '.live')
    assert.match(String(status), /^As of [\d:]+PausedResume$/)
    await proxy.run()
    await until(() => first.statistics.sessions === 1)

    await page.type('.filter', 'first')
    await waitForText(page, 'tbody', /^Up\/first(?!.*second)/)
    await waitForText(page, '.tile', /2 of 2/)
    await page.locator('tbody a').click()
    await waitForText(page, '[data-label="Since start"]', /^1$/)
    assert.deepEqual(await textsOf(page, '.live'), [status])

    await page.locator('.live button').click()
    await waitForText(page, '[data-label="Since start"]', /^2$/)
  })

  it('stay as they were at a Pause without a gateway, even if the gateway returns', async () => {
    await start('/first', run)
    const port = Number(new URL(await freeAddress()).port)
    const gateway = await open('', { port })
    await waitForText(page, '.tile', /1 of 1/)
    await gateway.close()
    await waitForText(page, '.live', /Offline/)
    await page.locator('.live button').click()
    await waitForText(page, '.live', /^As of [\d:]+PausedResume$/)
    const shown = await textsOf(page, '.live, main')

    await start('/second', run)
    also(await HttpGateway.start({ context: context({ nameserver: bed().nameserver }), grace: 0, port }))
    await page.type('.filter', 'second')
    await waitForText(page, '[role=alert]', /only the rows shown then are kept\. Resume/)
    assert.deepEqual(await textsOf(page, '.live, main'), shown)

    await page.locator('.live button').click()
    await waitForText(page, 'tbody', /^Up\/second/)
    await waitForText(page, '.live', /^Live/)
  })

  it('have headings that begin with a capital', async () => {
    const tables = () => [{ title: 'Jobs', rows: [{ name: 'a', iOS: true, problem: 'stuck' }] }]
    await start('/1', { tables }, { data: { [TABLES]: 'com.foo.x' } })
    await open('#/table?title=Jobs')
    await waitForText(page, '[data-label=Name]', /^a$/)
    assert.deepEqual(await textsOf(page, 'th'), ['Instance', 'Name', 'iOS', 'Problem'])
  })

  it('keep their order, filter, place and focus while the user moves around', async () => {
    for (const index of [1, 2, 3, 4, 5, 6]) await start(`/row/${index}`, run)
    await page.setViewport({ width: 400, height: 500 })
    await open()
    await waitForText(page, '.tile', /6 of 6/)
    await page.select('[name=sort]', 'rate')
    await page.type('.filter', 'row')
    await waitForText(page, '.tile', /^Calls a second0on/)
    const link = 'tbody a[href$="6"]'
    await page.focus(link)
    const scrollY = Number(await page.evaluate('scrollY'))
    assert.ok(scrollY > 0)
    await page.keyboard.press('Enter')
    await waitForText(page, 'h1', /\/row\/6/)
    assert.equal(await page.evaluate('scrollY'), 0)

    await page.goBack()
    await page.waitForFunction(`document.activeElement.matches('${link}')`)
    assert.equal(await page.evaluate('scrollY'), scrollY)
    await page.reload()
    await page.waitForFunction(`document.activeElement.matches('${link}')`)
    assert.equal(await page.evaluate('scrollY'), scrollY)

    await page.locator('nav a:last-child').click()
    await waitForText(page, 'h1', /Calls/)
    await page.reload()
    await page.locator('nav a').click()
    await waitForText(page, 'h1', /Overview/)
    assert.match(page.url(), /#\/\?sort=rate&filter=row$/)
  })

  it('turn a page for each click, even in quick succession', async () => {
    const rows = Array.from({ length: 160 }, (_, number) => ({ number }))
    await start('/1', { tables: () => [{ title: 'Jobs', rows }] }, { data: { [TABLES]: 'com.foo.x' } })
    await open('#/table?title=Jobs')
    await waitForText(page, '.pager', /^1 to 50 /)
    const session = await page.createCDPSession()
    for (const clickCount of [1, 2, 3]) {
      await page.focus('.pager button:last-child')
      const { x = 0, y = 0 } = (await (await page.$('.pager button:last-child'))?.clickablePoint()) ?? {}
      for (const type of ['mousePressed', 'mouseReleased'] as const)
        await session.send('Input.dispatchMouseEvent', { type, x, y, button: 'left', clickCount })
      await waitForText(page, '.pager', new RegExp(`^${50 * clickCount + 1} to `))
    }
  })

  it('show the next page from its beginning, with the pager still in view', async () => {
    const rows = Array.from({ length: 160 }, (_, number) => ({ number }))
    await start('/1', { tables: () => [{ title: 'Jobs', rows }] }, { data: { [TABLES]: 'com.foo.x' } })
    await open('#/table?title=Jobs')
    await waitForText(page, '.pager', /^1 to 50 /)
    await page.evaluate('scrollTo(0, 1e6)')
    await page.click('.pager button:last-child')
    await waitForText(page, '.pager', /^51 to /)
    assert.deepEqual([await isInView(page, 'tbody tr'), await isInView(page, '.pager')], [true, true])
  })

  it('are filtered by the text that a table shows', async () => {
    const rows = [
      { name: 'large', size: 3 * 2 ** 20, age: 0.25, done: false },
      { name: 'small', size: 300, age: 600, done: true },
    ]
    const tables = () => [{ title: 'Jobs', rows, units: { size: 'bytes', age: 'seconds' } }]
    await start('/1', { tables }, { data: { [TABLES]: 'com.foo.x' } })
    await open('#/table?title=Jobs')
    for (const [filter, name] of Object.entries({
      MiB: 'large',
      yes: 'small',
      '250 ms': 'large',
      '10 min': 'small',
    })) {
      await page.locator('.filter').fill(filter)
      await waitForText(page, '.offered:not(:has(tr + tr)) tbody', new RegExp(name))
    }
  })

  it('keep all columns of a table in view beside a long name, and explain an empty result', async () => {
    const tables = () => [{ title: 'Jobs', rows: [{ name: 'long'.repeat(100), count: 7 }] }]
    await start(`/${'long'.repeat(50)}`, { tables }, { data: { [TABLES]: 'com.foo.x' } })
    await open('#/table?title=Jobs')
    await waitForText(page, 'td.number', /^7$/)
    assert.equal(await isInView(page, 'td.number'), true)
    await checkAccessible(page)
    await page.type('.filter', 'absent')
    await waitForText(page, '.empty', /^No row matches the filter\.$/)
  })
})
