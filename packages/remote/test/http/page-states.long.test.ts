import assert from 'node:assert/strict'
import { join } from 'node:path'
import { Certificate } from 'czmq'
import type { Page } from 'puppeteer-core'
import { hasBrowser } from '../../../../test/helpers/browser.ts'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { checkAccessible, textsOf, waitForText } from '../../../../test/helpers/tab.ts'
import { until } from '../../../../test/helpers/until.ts'
import { Nameserver, TABLES } from '../../src/index.ts'
import { freeAddress } from '../helpers/address.ts'
import { type Program, startTypeScript } from '../helpers/programs.ts'
import { useDashboard } from './page.ts'

describeWith('chromium', hasBrowser, "the dashboard's states", function () {
  this.timeout(180_000)
  const { also, bed, context, open, start, submit } = useDashboard()
  let page: Page
  beforeEach(() => {
    page = bed().page
  })

  /** Starts a process with the service `/killed`, which offers the table Engines. */
  async function startProcess(lease = 600_000): Promise<Program> {
    const args = [await freeAddress(), bed().nameserver, '/killed', String(lease)]
    const program = also(startTypeScript(join(import.meta.dirname, 'killed-service.ts'), args))
    await program.readLine()
    return program
  }

  /** Hides the tab, and runs `action` once the gateway has stopped polling. */
  async function whileUnwatched(action: () => Promise<unknown>): Promise<void> {
    const witness = await start('/witness', { run: () => 1 })
    await until(() => witness.statistics.sessions > 0)
    await also(await page.browser().newPage()).bringToFront()
    await until(() => witness.statistics.sessions === 0)
    await action()
  }

  /** Returns a function that reports whether a condition has held after any later change of the page. */
  async function watchFor(condition: string): Promise<() => Promise<unknown>> {
    await page.evaluate(`{
      const has = (selector, pattern) => [...document.querySelectorAll(selector)].some((each) => pattern.test(each.textContent))
      window.hasHeld = false
      new MutationObserver(() => { hasHeld ||= ${condition} })
        .observe(document.body, { subtree: true, childList: true, characterData: true })
    }`)
    return () => page.evaluate('hasHeld')
  }

  it('stay as they were when the traffic pauses, and say that their figures are old', async () => {
    const service = { run: (isGood: boolean) => assert(isGood) }
    const healthy = context().connect<typeof service>((await start('/healthy', service)).address, 'com.foo.x')
    const broken = context().connect<typeof service>((await start('/broken', service)).address, 'com.foo.x')
    await open()
    await waitForText(page, '.tile', /2 of 2/)

    await Promise.allSettled(Array.from({ length: 96 }, () => [healthy.run(true), broken.run(false)]).flat())
    await waitForText(page, 'tbody', /^Failing\/broken.*96 of 96/)
    await Promise.allSettled([healthy.run(false), broken.run(true)])
    await waitForText(page, 'tbody', /(Figures from its last calls, \d+ s ago.*){2}/)

    const [rows] = await textsOf(page, 'tbody')
    assert.match(String(rows), /^Failing\/broken.*96 of 97 calls failed.*AssertionError.*Up\/healthy.*1\.0%/)
    await checkAccessible(page)
  })

  it('leave out the rows of an instance as soon as it is down', async () => {
    const program = await startProcess()
    await open('#/instance?name=/killed')
    await waitForText(page, 'td', /^busy$/)
    const hasShownBoth = await watchFor(`has('.title .badge', /Down/) && has('td', /busy/)`)
    await program.close()
    await waitForText(page, '[role=alert]', /^The rows of \/killed are missing\. It is down\.$/)
    assert.equal(await hasShownBoth(), false)
  })

  it('show no rows from before a time without polls as live', async () => {
    const program = await startProcess()
    await open('#/table?title=Engines')
    await waitForText(page, 'td', /^busy$/)
    await whileUnwatched(() => program.close())
    await waitForText(page, '.live', /Waiting/)

    const hasShownBoth = await watchFor(`has('.live', /^Live/) && has('td', /busy/)`)
    await page.bringToFront()
    await waitForText(page, '[role=alert]', /^The rows of \/killed are missing\. It is down\.$/)
    assert.equal(await hasShownBoth(), false)
  })

  it('do not take a crash that was not watched for a clean stop', async () => {
    const program = await startProcess(3000)
    await open()
    await waitForText(page, 'tbody', /^Up\/killed/)
    const names = context({ nameserver: bed().nameserver })
    await whileUnwatched(async () => {
      await program.close()
      await until(async () => (await names.list()).every(({ service }) => service !== '/killed'))
    })

    await page.bringToFront()
    await waitForText(page, 'tbody', /^Unknown\/killed.*may have stopped or crashed.*Up\/witness/)
    await waitForText(page, '.tile', /1 of 21\sunknown/)
    await waitForText(page, 'nav a', /^Overview1 with problems$/)
  })

  it('keep the tabs of a crashed instance after its record has expired, but not after the clean stop of one of several', async () => {
    const program = await startProcess(3000)
    const tables = () => [{ title: 'Jobs', rows: [] }]
    const stopping = await start('/stopping', { tables }, { data: { [TABLES]: 'com.foo.x' } })
    await start('/staying', { run: () => 1 })
    await open()
    await waitForText(page, 'nav', /^OverviewEnginesJobsCalls$/)
    await Promise.all([program.close(), stopping.close()])
    await waitForText(page, 'tbody', /^Down\/killed.*no longer registered.*Gone\/stopping/)
    await waitForText(page, 'nav', /Engines1 with problemsCalls$/)
    await page.locator('nav a[href*=Engines]').click()
    await waitForText(page, '[role=alert]', /^The rows of \/killed are missing\. It is down\.$/)
  })

  it('show the uptime, and tell a restart after a crash from one after a clean stop', async () => {
    const [program, stopping] = [await startProcess(), await start('/stopping', { run: () => 1 })]
    await open()
    await waitForText(page, 'tbody', /^Up\/killed.*up for \d+ s.*Up\/stopping/)
    assert.deepEqual(await textsOf(page, '.restart'), [])

    await Promise.all([program.close(), stopping.close()])
    const [next] = await Promise.all([startProcess(), start('/stopping', { run: () => 1 })])
    await waitForText(page, 'tr', /^Up\/killed.*up for \d+ s.*It restarted \d+ s ago, and may have crashed/)
    await waitForText(page, 'tr', /^Up\/stopping.*It restarted \d+ s ago, after a clean stop/)
    await checkAccessible(page)

    await whileUnwatched(() => next.close().then(() => startProcess()))
    await page.bringToFront()
    await page.locator('tbody a[href*=killed]').click()
    await waitForText(page, '.notice', /^It restarted 2 times, last \d+ s ago, and may have crashed$/)
    await waitForText(page, '.facts', /Up for\d+ s/)
  })

  it('explain the calls of an instance that is down', async () => {
    await (await startProcess()).close()
    for (const query of ['', '&instance=/killed']) {
      await open(`#/calls?interface=com.foo.killed${query}`)
      await waitForText(page, '[role=alert]', /^\/killed is down\. Since [\d:]+ or earlier/)
    }
  })

  it('cover services with CURVE, and name one that rejects the gateway', async () => {
    const [own, certificate] = [Certificate.generate(), Certificate.generate()]
    const secured = { certificate, clients: [own, certificate] }
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 0, ...secured }))
    const nameserver = `${names.address}#${certificate.publicKey}`
    const service = { answer: () => 42, tables: () => [{ title: 'Jobs', rows: [{ name: 'secret job' }] }] }
    await start('/open', service, { nameserver, ...secured, data: { [TABLES]: 'com.foo.x' } })
    await start('/closed', service, { nameserver, certificate, clients: [certificate] })
    const key = 'a key of sufficient length'
    await open('', { context: context({ nameserver, certificate: own }), key })
    await page.locator('[name=key]').fill(key)
    await submit()

    await waitForText(page, 'tr', /^Up\/open/)
    await waitForText(page, 'tr', /\/closed.*reject.*key/)
    await page.locator('nav a[href*=Jobs]').click()
    await waitForText(page, 'td', /^secret job$/)
    await page.evaluate(`location.hash = '#/calls?interface=com.foo.x&instance=/open&method=answer'`)
    await waitForText(page, 'form h2', /^answer/)
    await submit()
    await waitForText(page, '.result pre', /^42$/)
  })
})
