import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'puppeteer-core'
import { z } from 'zod'
import { hasBrowser } from '../../../../test/helpers/browser.ts'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { checkAccessible, isInView, textsOf, waitForText } from '../../../../test/helpers/tab.ts'
import { until } from '../../../../test/helpers/until.ts'
import { useDashboard } from './page.ts'

describeWith('chromium', hasBrowser, "the dashboard's calls", function () {
  this.timeout(180_000)
  const { bed, open, start, submit } = useDashboard()
  const folder = freshFolder()
  let page: Page
  beforeEach(() => {
    page = bed().page
  })

  /** Returns the number of calls that the page has begun. It is counted in the page, so that it is never late. */
  async function countCalls(): Promise<() => Promise<unknown>> {
    await page.evaluate(`{
      const original = fetch
      window.calls = 0
      window.fetch = (url, init) => { if (init.method === 'POST') calls++; return original(url, init) }
    }`)
    return () => page.evaluate('calls')
  }

  it('are made once for a double click or a held Enter key, and not while one is running', async () => {
    const release = Promise.withResolvers<void>()
    await start('/1', { pay: (_amount: string) => release.promise })
    await open('#/calls')
    await page.locator('[data-argument=_amount]').fill('5')
    const calls = await countCalls()
    await page.click('[type=submit]', { count: 2 })
    await submit()
    await page.keyboard.press('Enter')
    assert.equal(await calls(), 1)
    release.resolve()
    await waitForText(page, '.result .badge', /Done/)

    // The call ends between the two clicks, and between the repetitions of the key
    const { x = 0, y = 0 } = (await (await page.$('[type=submit]'))?.clickablePoint()) ?? {}
    await page.mouse.move(x, y)
    const session = await page.createCDPSession()
    for (const clickCount of [1, 2]) {
      for (const type of ['mousePressed', 'mouseReleased'] as const)
        await session.send('Input.dispatchMouseEvent', { type, x, y, button: 'left', clickCount })
      await waitForText(page, '.result .badge', /Done/)
    }
    await page.focus('[data-argument=_amount]')
    for (const _ of [1, 2, 3]) {
      await page.keyboard.down('Enter')
      await waitForText(page, '.result .badge', /Done/)
    }
    assert.equal(await calls(), 3)
  })

  it('show no result under another instance, and keep the arguments', async () => {
    let hasEnded = false
    async function* watch(_topic: string) {
      try {
        for (;;) yield 'news'
      } finally {
        hasEnded = true
      }
    }
    for (const service of ['/1', '/2']) await start(service, { watch })
    await open('#/calls?instance=/1')
    await page.locator('[data-argument=_topic]').fill('news')
    await submit()
    await waitForText(page, '.result .badge', /Streaming/)
    await page.select('[name=instance]', '/2')
    await until(() => hasEnded)
    await waitForText(page, '.curl pre', /x-czmq-service: \/2.*_topic=news/s)
    assert.deepEqual(await textsOf(page, '.result'), [])
  })

  it('name and mark an argument that a schema refuses, until it is changed', async () => {
    const transfer = (from: number, to: number, amount: number) => [from, to, amount]
    const methods = { transfer: { schema: { args: [z.number(), z.number(), z.number()] } } }
    const bank = await start('/1', { quote: (symbol: string) => symbol })
    bank.provide('com.foo.bank', { transfer }, { methods })
    await open('#/calls?interface=com.foo.x')
    await submit()
    await waitForText(page, '.result [role=alert]', /^Method 'quote' requires argument 'symbol'$/)
    assert.deepEqual(await textsOf(page, 'label:has([aria-invalid=true]) .bad'), [
      'This argument is required',
    ])

    await page.select('[name=interface]', 'com.foo.bank')
    for (const [name, value] of Object.entries({ from: '1', to: 'x', amount: '3' }))
      await page.locator(`[data-argument=${name}]`).fill(value)
    await submit()
    await waitForText(page, '.result [role=alert]', /: to: Invalid input/)
    const marked = `[...document.querySelectorAll('[aria-invalid=true]')].map((each) => each.dataset.argument)`
    assert.deepEqual(await page.evaluate(marked), ['to'])
    await checkAccessible(page)
    await page.locator('[data-argument=to]').fill('2')
    assert.deepEqual(await page.evaluate(marked), [])
  })

  it('show the path of each problem inside an argument', async () => {
    const address = z.object({ zip: z.string(), lines: z.array(z.string()) })
    const methods = { ship: { schema: { args: [address] } } }
    ;(await start('/1', { run: () => 1 })).provide('com.foo.post', { ship: (to: unknown) => to }, { methods })
    await open('#/calls?interface=com.foo.post')
    await page.locator('[data-argument=to]').fill('{"lines":[1]}')
    await submit()
    await waitForText(page, '.result .badge', /Failed/)
    const messages = await textsOf(page, '.fields .bad')
    assert.deepEqual(
      messages.map((each) => each.split(':')[0]),
      ['zip', 'lines.0'],
    )
  })

  it('may have been made if they were stopped or have timed out', async () => {
    await start('/1', { slow: () => new Promise(() => {}) })
    await open('#/calls', { timeout: 120_000 })
    await submit()
    await waitForText(page, '.result .badge', /Waiting/)
    await page.locator('.actions [type=button]').click()
    await waitForText(page, '.result', /Stopped.*The call may have been made\.$/)

    await open('#/calls', { timeout: 1000 })
    await submit()
    await waitForText(page, '.result', /Failed504.*no reply.*\. The call may have been made\./)
  })

  it('send a file together with other arguments', async () => {
    const upload = (name: string, bytes: Uint8Array, reprints = 1) => `${name} ${bytes.length} ${reprints}`
    const methods = { upload: { attachments: ['bytes', null] as [string, null] } }
    ;(await start('/1', { upload })).provide('com.foo.declared', { upload }, { methods })
    const file = join(folder(), 'logo.png')
    writeFileSync(file, 'abc')

    for (const name of ['com.foo.declared', 'com.foo.x']) {
      await open(`#/calls?interface=${name}`)
      await page.locator('[value=File]').click()
      await page.locator('[data-argument=name]').fill('a&b')
      await page.locator('[data-argument=reprints]').fill('2')
      await waitForText(page, 'label', /^The file's content is sent as bytes$/)
      await (await page.$('input[type=file]'))?.uploadFile(file)
      await submit()
      await waitForText(page, '.result pre', /^"a&b 3 2"$/)
      await waitForText(page, '.curl pre', /upload\?name=a%26b&reprints=2'.*--data-binary/s)
    }
    await checkAccessible(page)
  })

  it('list a service that starts later, without changing the selection', async () => {
    await start('/1', { run: () => 1 })
    await open('#/calls')
    await waitForText(page, 'form h2', /^run/)
    ;(await start('/2', { run: () => 1 })).provide('com.aaa.first', { other: () => 1 })
    await waitForText(page, '[name=instance]', /^Any\/1\/2$/)
    await waitForText(page, '[name=interface]', /^com\.aaa\.first/)
    assert.deepEqual(await textsOf(page, 'form h2'), ['run method'])
  })

  it('keep what was typed after a wrong token, another method or another view', async () => {
    const validate = (name: string) => (name === 'ada' ? { name, roles: [] } : null)
    await start('/1', { echo: (text: string) => text, other: () => 1 }, { authentication: { validate } })
    await open('#/calls')
    await page.locator('[name=token]').click()
    await page.keyboard.type('ada\n')
    await page.locator('[data-argument=text]').fill('kept')
    for (const [typo, message] of [
      ['x', /invalid/],
      ['€', /Latin-1/],
    ] as const) {
      await page.focus('[name=token]')
      await page.keyboard.press('End')
      await page.keyboard.type(`${typo}\n`)
      await waitForText(page, '[role=alert]', message)
      await page.keyboard.press('Backspace')
      await page.keyboard.press('Enter')
    }

    await page.locator('.members a:nth-child(2)').click()
    await page.locator('.members a').click()
    await page.locator('nav a').click()
    await waitForText(page, 'h1', /Overview/)
    await page.locator('nav a:last-child').click()
    await submit()
    await waitForText(page, '.result pre', /^"kept"$/)
  })

  it("count a quiet stream's time, and report its end by the gateway as no item", async () => {
    await start('/1', {
      async *quiet() {
        yield 'only'
        await new Promise(() => {})
      },
    })
    const gateway = await open('#/calls')
    await submit()
    await waitForText(page, '.items', /^1 item$/)
    const [duration] = await textsOf(page, '.duration')
    await until(async () => String(await textsOf(page, '.duration')) !== duration)

    await gateway.close()
    // The browser discards the gateway's last line if the connection ends before the page has read it
    await waitForText(
      page,
      '.result [role=alert]',
      /^The (gateway has shut down|connection to the gateway was lost)/,
    )
    assert.deepEqual(
      [await textsOf(page, '.items'), await textsOf(page, '.result pre')],
      [['1 item'], ['"only"']],
    )
  })

  it('focus the field for the key, and bring the form of a method into a narrow window', async () => {
    const key = 'a key of sufficient length'
    await start('/1', Object.fromEntries(Array.from({ length: 30 }, (_, index) => [`run${index}`, () => 1])))
    await page.setViewport({ width: 400, height: 500 })
    await open('#/calls', { key })
    await page.waitForFunction('document.activeElement.name === "key"')
    await page.keyboard.type(`${key}\n`)
    await page.locator('.members a:nth-child(2)').click()
    await waitForText(page, 'form h2', /^run1 /)
    assert.equal(await isInView(page, '[type=submit]'), true)
  })
})
