import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'puppeteer-core'
import { z } from 'zod'
import { hasBrowser } from '../../../../test/helpers/browser.ts'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { isInView, waitForText } from '../../../../test/helpers/tab.ts'
import { useDashboard } from './page.ts'

describeWith('chromium', hasBrowser, "the dashboard's uploads", function () {
  this.timeout(180_000)
  const { bed, open, start, submit } = useDashboard()
  const folder = freshFolder()
  let page: Page
  let file: string
  beforeEach(() => {
    page = bed().page
    file = join(folder(), 'notes.txt')
  })

  const write = (text: string): void => writeFileSync(file, text)
  const choose = async (): Promise<void> => (await page.$('input[type=file]'))?.uploadFile(file)
  const listFields = (selector = '[data-argument]'): Promise<unknown> =>
    page.evaluate(`[...document.querySelectorAll('${selector}')].map((each) => each.dataset.argument)`)

  async function showMethod(method: string): Promise<void> {
    await page.evaluate(`location.hash = '#/calls?interface=com.foo.files&method=${method}'`)
    await waitForText(page, 'form h2', new RegExp(`^${method} `))
    await page.locator('[value=File]').click()
    await choose()
  }

  it("do not run while a required field is blank, and have no field for the file's argument", async () => {
    const received: string[] = []
    const files = {
      put: (bytes: Uint8Array, name: string, overwrite = false) =>
        received.push(`${name} ${bytes} ${overwrite}`),
      store: (name: string, bytes: Uint8Array) => received.push(`${name} ${bytes}`),
      keep: (name: string, picture: Uint8Array) => received.push(`${name} ${picture}`),
    }
    const methods = { keep: { schema: { args: [z.string(), null] } } }
    ;(await start('/1', { run: () => 1 })).provide('com.foo.files', files, { methods })
    await open('#/calls?interface=com.foo.files')
    write('abc')

    for (const [method, fields] of Object.entries({
      put: ['name', 'overwrite'],
      store: ['name'],
      keep: ['name'],
    })) {
      await showMethod(method)
      assert.deepEqual(await listFields(), fields)
      await submit()
      await waitForText(page, '.result [role=alert]', /requires argument 'name'; send it with the upload/)
      assert.deepEqual(await listFields('[aria-invalid=true]'), ['name'])
      await page.locator('[data-argument=name]').fill(method)
      await submit()
      await waitForText(page, '.result .badge', /Done/)
    }
    assert.deepEqual(received, ['put abc false', 'store abc', 'keep abc'])
  })

  it('say which field gets the file if that depends on the fields, or that none can', async () => {
    const files = { join: (one: unknown, other: unknown) => `${one} ${other}`, greet: (name: string) => name }
    const methods = { greet: { schema: { args: [z.string()] } } }
    ;(await start('/1', { run: () => 1 })).provide('com.foo.files', files, { methods })
    await open('#/calls?interface=com.foo.files')
    write('abc')

    await showMethod('join')
    await waitForText(page, 'label', /^Fill in the other arguments, and leave blank/)
    await page.locator('[data-argument=one]').fill('typed')
    await waitForText(page, '.fields label', /^other gets the file if left blank$/)
    await submit()
    await waitForText(page, '.result pre', /^"typed abc"$/)

    await showMethod('greet')
    await waitForText(page, 'label', /^No argument is left that can take a file$/)
    await submit()
    await waitForText(page, '.result [role=alert]', /has no parameter for the upload/)
  })

  it('scroll to their result in a small window', async () => {
    const files = {
      put: (bytes: Uint8Array, name = 'a', owner = 'b', mode = 1) => `${bytes} ${name} ${owner} ${mode}`,
    }
    ;(await start('/1', { run: () => 1 })).provide('com.foo.files', files)
    await page.setViewport({ width: 360, height: 640 })
    await open('#/calls?interface=com.foo.files')
    write('abc')

    await showMethod('put')
    await submit()
    await waitForText(page, '.result pre', /abc a b 1/)
    assert.equal(await isInView(page, '.result'), true)
  })
})
