// Browsers differ here: Chromium refuses to read a file that has changed, and Firefox reads its new content.

import assert from 'node:assert/strict'
import { rmSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findFirefox, hasBrowser, launchBrowser, launchFirefox } from '../../../../test/helpers/browser.ts'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { waitForText } from '../../../../test/helpers/tab.ts'
import { useDashboard } from './page.ts'

const firefox = findFirefox()
const BROWSERS = [
  { name: 'chromium', isInstalled: hasBrowser, launch: launchBrowser },
  { name: 'firefox', isInstalled: firefox !== undefined, launch: () => launchFirefox(String(firefox)) },
]

/** Writes the file. Its time differs for each length, however coarse the file system's clock is. */
function write(file: string, text: string): void {
  writeFileSync(file, text)
  utimesSync(file, 1000, 1000 + text.length)
}

for (const { name, isInstalled, launch } of BROWSERS)
  describeWith(name, isInstalled, `the dashboard's uploads in ${name}`, function () {
    this.timeout(180_000)
    const { bed, open, start, submit } = useDashboard(launch)
    const folder = freshFolder()

    it('report a file that has changed, and send its new content once it is chosen again', async () => {
      const { page } = bed()
      const file = join(folder(), 'notes.txt')
      const received: string[] = []
      await start('/1', { put: (bytes: Uint8Array) => `call ${received.push(String(bytes))}` })
      await open('#/calls')
      await page.locator('[value=File]').click()
      write(file, '')

      for (const [index, next] of ['a longer text', 'short', null].entries()) {
        await (await page.$('input[type=file]'))?.uploadFile(file)
        await submit()
        await waitForText(page, '.result pre', new RegExp(`call ${index + 1}`))
        if (next === null) rmSync(file)
        else write(file, next)
        await submit()
        await waitForText(page, '.result [role=alert]', /^The file has changed .* Choose it again\.$/)
      }
      assert.deepEqual(received, ['', 'a longer text', 'short'])
    })
  })
