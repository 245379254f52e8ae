import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { hasBrowser } from '../../../../test/helpers/browser.ts'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { freePort } from '../../../../test/helpers/port.ts'
import { waitForText } from '../../../../test/helpers/tab.ts'
import { until } from '../../../../test/helpers/until.ts'
import { useDashboard } from './page.ts'

const hasNginx = spawnSync('nginx', ['-v']).status === 0

/** Starts an nginx that serves a gateway below `/czmq`. By default, it replaces the Host header. */
async function startNginx(folder: string, gateway: string): Promise<{ url: string; close(): Promise<void> }> {
  const address = `127.0.0.1:${await freePort('tcp')}`
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  )
  writeFileSync(
    join(folder, 'nginx.conf'),
    `daemon off; master_process off; pid nginx.pid; events {}
    http {
      access_log off; ${paths.join(' ')}
      server {
        listen ${address};
        location = /czmq { proxy_pass ${gateway}; }
        location /czmq/ { proxy_pass ${gateway}; }
      }
    }`,
  )
  const nginx = spawn('nginx', ['-p', folder, '-c', 'nginx.conf', '-e', 'error.log'], { stdio: 'inherit' })
  const exit = once(nginx, 'exit')
  const url = `http://${address}/czmq`
  await until(() => fetch(url, { method: 'HEAD' }).then(Boolean, () => false))
  return {
    url,
    async close() {
      nginx.kill()
      await exit
    },
  }
}

describeWith(
  'chromium and nginx',
  hasBrowser && hasNginx,
  'the dashboard behind a reverse proxy',
  function () {
    this.timeout(180_000)
    const folder = freshFolder()
    const { also, bed, open, start, submit } = useDashboard()

    it('can call a method when opened at a path prefix without a trailing slash', async () => {
      await start('/1', {
        answer: () => 42,
        async *news() {
          yield 'first'
          await new Promise(() => {})
        },
      })
      const key = 'a key of sufficient length'
      const gateway = await open('', { key })
      const { url } = also(await startNginx(folder(), gateway.url))
      const { page } = bed()
      await page.goto(url)
      await page.locator('[name=key]').fill(key)
      await submit()
      await waitForText(page, 'tbody', /^Up\/1/)

      await page.locator('nav a:last-child').click()
      await waitForText(page, '.curl pre', /call.com.foo.x.answer/)
      await submit()
      await waitForText(page, '.result pre', /^42$/)
      assert.ok((await page.content()).includes(`${url}/call/com.foo.x/answer`))

      // nginx would hold back the item of a stream that has not ended
      await page.locator('.members a:nth-child(2)').click()
      await waitForText(page, 'form h2', /^news/)
      await submit()
      await waitForText(page, '.result pre', /^"first"$/)

      await page.locator('.members a').click()
      await waitForText(page, 'form h2', /^answer/)
      await gateway.close()
      await waitForText(page, '.live', /Offline/)
      await submit()
      await waitForText(
        page,
        '.result [role=alert]',
        /^The gateway has not responded\. The call may have been made\.$/,
      )
    })
  },
)
