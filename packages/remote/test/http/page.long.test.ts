import assert from 'node:assert/strict'
import { exec } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { build } from 'esbuild'
import type { Page } from 'puppeteer-core'
import { hasBrowser } from '../../../../test/helpers/browser.ts'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { checkAccessible, textsOf, waitForText } from '../../../../test/helpers/tab.ts'
import { until } from '../../../../test/helpers/until.ts'
import { current, METRICS, TABLES } from '../../src/index.ts'
import { freeAddress } from '../helpers/address.ts'
import { startTypeScript } from '../helpers/programs.ts'
import { useDashboard } from './page.ts'

describeWith('chromium', hasBrowser, 'the dashboard in a browser', function () {
  this.timeout(180_000)
  const { also, bed, context, daemon, open, start, submit } = useDashboard()
  const folder = freshFolder()
  let page: Page
  let errors: string[]
  let nameserver: string
  beforeEach(() => {
    ;({ page, errors, nameserver } = bed())
  })

  it('flags a failing instance and a killed instance within 5 s, and reports a lost connection to the gateway', async () => {
    const program = join(import.meta.dirname, 'killed-service.ts')
    const killed = also(startTypeScript(program, [await freeAddress(), nameserver, '/killed']))
    await start('/a-good', { run: () => 1 }, { metrics: false })
    const { address } = await start('/failing', { run: () => Promise.reject(new TypeError('no')) })
    await killed.readLine()
    const gateway = await open()
    await waitForText(page, '.tile', /3 of 3/)
    await waitForText(page, 'tr', /\/a-good.*metrics: true/)
    await killed.close()
    // The page polls once a second. Its polls measure the time, because they pause during a stall
    let polls = 0
    page.on('response', (response) => {
      if (response.url().includes('/dashboard/')) polls++
    })
    const failing = context().connect<{ run(): void }>(address, 'com.foo.x')
    await Promise.allSettled(Array.from({ length: 96 }, () => failing.run()))
    await waitForText(
      page,
      'tbody',
      /^Down\/killed.*Since [\d:]+, for \d+ s.*Failing\/failing.*96 of 96 calls failed.*Up\/a-good/,
    )
    assert(polls <= 5, `${polls} polls`)

    await page.focus('.filter')
    await page.keyboard.type('failing')
    await waitForText(page, 'tbody', /^Failing(?!.*a-good)/)
    assert.match(page.url(), /#\/\?filter=failing$/)
    while (!(await page.evaluate('document.activeElement.matches("tbody a")')))
      await page.keyboard.press('Tab')
    await page.keyboard.press('Enter')
    await waitForText(page, '.errors tr', /run.*TypeError 96100%/)
    assert.deepEqual(errors, [])
    await gateway.close()
    await waitForText(page, '[role=alert]', /The gateway does not respond/)
  })

  it('labels an unnamed instance with its interfaces, groups by interface, and shows the same value in legend and tile', async () => {
    const unnamed = await daemon({ nameserver, metrics: true, grace: 0 })
    const work = unnamed.workMetrics('com.foo.x', 'job')
    unnamed.provide('com.foo.x', { run: () => 1 })
    await open()
    await waitForText(page, '.nameservers tr', /^Uptcp:\/\/127\.0\.0\.1/)
    await page.locator('[name=group]').click()
    await waitForText(page, '.group', /^com\.foo\.x 1 of 1 healthy/)
    await checkAccessible(page)
    await waitForText(page, 'tbody a', /^com\.foo\.x$/)
    await page.locator('tbody a').click()
    await waitForText(page, '.u-legend', /In flight0$/)
    // The page polls only once more after it is paused, so the legend cannot catch up later
    work.addInFlight(5)
    await until(async () =>
      JSON.stringify(await (await fetch(page.url().replace('#/', 'dashboard/'))).json()).includes(
        '"inFlight":5',
      ),
    )
    await page.locator('.live button').click()
    await waitForText(page, '.tile', /^Calls in flight5/)
    await waitForText(page, '.u-legend', /In flight5$/)
  })

  it('renders names, tags, tables and results as text, not HTML', async () => {
    const hostile = '"><img src=x onerror=alert(1)></script>&amp;#?\u2069\u202e'
    const tables = () => [{ title: hostile, rows: [{ [hostile]: { [hostile]: hostile }, problem: hostile }] }]
    await start(`/${hostile}`, { tables }, { metadata: [hostile], data: { [TABLES]: 'com.foo.x' } })
    await open()
    const shown = /"><img src=x onerror=alert\(1\)><\/script>&amp;#\?\\u2069\\u202e/
    const check = async (selector: string): Promise<void> => {
      await waitForText(page, selector, shown)
      assert.deepEqual(await textsOf(page, 'img, #app script'), [])
      assert.doesNotMatch((await textsOf(page, '#app')).join(), /[\u2069\u202e]/)
    }
    await check('.tag')
    await check('nav a')
    await page.locator('nav a:nth-child(2)').click()
    await check('.problem')
    await page.locator('tbody a').click()
    await check('.facts')
    await page.locator('.facts a').click()
    await submit()
    await check('.result pre')
    assert.deepEqual(errors, [])
  })

  it('calls the selected instance with a gateway key and a token, and copies the call as a curl command', async () => {
    const key = 'a key of sufficient length'
    const authentication = { policy: 'required', validate: (name: string) => ({ name, roles: [] }) } as const
    for (const service of ['/1', "/it's 2"])
      await start(
        service,
        { who: (id: unknown) => ({ id, service, user: current().user?.name }) },
        { authentication },
      )
    await open('#/calls', { key })
    await page.locator('[name=key]').fill('wrong')
    await submit()
    await waitForText(page, '[role=alert]', /The key is wrong/)
    await checkAccessible(page)
    await page.locator('[name=key]').fill(key)
    await submit()
    await waitForText(page, '[role=alert]', /needs a token/)
    await page.select('[name=instance]', "/it's 2")
    await page.type('[name=token]', 'ada\n')
    await page.locator('[data-argument=id]').fill("12E3 '$HOME'")
    await submit()
    await waitForText(page, '.result .bar', /Done200 OK[\d.]+ m?s/)
    const result = { id: "12E3 '$HOME'", service: "/it's 2", user: 'ada' }
    assert.deepEqual(await textsOf(page, '.result pre'), [JSON.stringify(result, null, 2)])
    const [command = ''] = await textsOf(page, '.curl pre')
    assert.doesNotMatch(command, /sufficient|ada/)
    assert.deepEqual(await page.evaluate('[sessionStorage, localStorage].map(Object.values)'), [[key], []])
    const env = { PATH: process.env.PATH, CZMQ_KEY: key, CZMQ_TOKEN: 'ada' }
    assert.deepEqual(JSON.parse((await promisify(exec)(command, { env })).stdout), result)
  })

  it('uploads and downloads bytes', async () => {
    await start('/1', { reverse: (bytes: Uint8Array) => bytes.reverse() })
    const [sent, received] = [join(folder(), 'sent'), join(folder(), 'reverse.bin')]
    writeFileSync(sent, Uint8Array.of(0, 255, 13, 10))
    const session = await page.browser().target().createCDPSession()
    await session.send('Browser.setDownloadBehavior', { behavior: 'allow', downloadPath: folder() })
    await open('#/calls')
    await page.locator('[value=File]').click()
    await (await page.$('input[type=file]'))?.uploadFile(sent)
    await submit()
    await page.locator('a[download][href^=blob]').click()
    await until(() => existsSync(received) && readFileSync(received).length > 0)
    assert.deepEqual([...readFileSync(received)], [10, 13, 255, 0])
  })

  it('shows the latest items of an endless stream, and stops it', async () => {
    let hasEnded = false
    await start('/1', {
      async *endless() {
        try {
          for (let index = 0; ; index++) yield index % 50 === 0 ? 'x'.repeat(5000) : index
        } finally {
          hasEnded = true
        }
      },
    })
    await open('#/calls')
    await submit()
    await waitForText(page, '.items', /\d\d,\d{3} items, the last 100 shown/)
    await page.locator('.actions [type=button]').click()
    await waitForText(page, '.result .badge', /Stopped/)
    const lines = (await textsOf(page, '.result pre')).join().split('\n')
    assert.deepEqual([lines.length, Math.max(...lines.map(({ length }) => length))], [100, 2001])
    await until(() => hasEnded)
  })

  it('polls each service about once a second regardless of the number of viewers, and stops without viewers', async () => {
    const watched = await start('/1', { run: () => 1 })
    const reads = (): number => watched.metrics().find((each) => each.interface === METRICS)?.calls ?? 0
    const begin = performance.now()
    const { url } = await open()
    await until(async () => (await fetch(`${url}dashboard/instances`)).json().then(() => reads() >= 2))
    assert(reads() <= 1 + (performance.now() - begin) / 900, 'about once a second')
    await page.goto('about:blank')
    await until(() => watched.statistics.sessions === 0)
    await page.goto(url)
    await waitForText(page, 'tbody', /^Up\/1/)
  })

  it('is included when the gateway is bundled', async () => {
    const entryPoints = [join(import.meta.dirname, '../../dist/http.js')]
    const { outputFiles } = await build({
      entryPoints,
      bundle: true,
      platform: 'node',
      format: 'esm',
      external: ['czmq'],
      write: false,
    })
    assert.match(outputFiles[0]?.text ?? '', /Copy as curl/)
  })

  it("shows the example's busy engines and faulty device without accessibility violations", async () => {
    const example = also(startTypeScript(join(import.meta.dirname, '../../examples/dashboard/main.ts')))
    const url = (await example.readLine()).replace('The dashboard is at ', '')
    const views: [fragment: string, selector: string, pattern: RegExp][] = [
      ['', 'tbody', /^Down\/shop\/mail.*Failing\/shop\/payments\/2.*Warning\/agent/],
      ['table?title=Engines', 'tr', /\/engines\/lab\/1node.*busyrender.*reports.*MiB/],
      ['table?title=Devices', 'tbody', /edge-2.*ended the session.*core-1.*version 17\.9\.4/],
      ['instance?name=/shop/payments/2', '.errors', /charge.*Error ETIMEDOUT/],
      ['calls?interface=com.shop.stock&method=symbols', '.result', /ZMQ/],
    ]
    for (const [fragment, selector, pattern] of views) {
      await page.goto(`${url}#/${fragment}`)
      if (fragment.startsWith('calls')) await submit()
      await waitForText(page, selector, pattern)
      await checkAccessible(page)
    }
    await page.goto(`${url}#/calls?interface=com.shop.files&method=describe`)
    await page.locator('[data-argument=name]').fill('this test')
    await (await page.$('input[type=file]'))?.uploadFile(import.meta.filename)
    await submit()
    await waitForText(page, '.result pre', /"name": "this test".*"digest": "[\da-f]{64}"/s)
    assert.deepEqual(errors, [])
    assert.equal((await fetch(`${url}call/org.czmq.device/open?name=core-1`, { method: 'POST' })).status, 403)
    example.process.kill('SIGTERM')
    assert.equal(await example.waitForExit(), 0)
  })
})
