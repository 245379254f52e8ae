import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer, request, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { hasBrowser, launchBrowser, openPage } from '../../../../test/helpers/browser.ts'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { waitForText } from '../../../../test/helpers/tab.ts'
import { useGateway } from './gateway.ts'

/** Serves a gateway below `/czmq`, and replaces the Host header, as nginx does by default. */
function reverseProxy(target: URL): Server {
  return createServer((incoming, outgoing) => {
    const { url = '', method, headers } = incoming
    if (!url.startsWith('/czmq')) return void outgoing.writeHead(404).end()
    const path = url.replace(/^\/czmq\/?/, '/')
    const forwarded = request(target, { path, method, headers: { ...headers, host: target.host } }, (reply) =>
      reply.pipe(outgoing.writeHead(reply.statusCode ?? 502, reply.headers)),
    )
    incoming.pipe(forwarded.on('error', () => outgoing.destroy()))
  })
}

describeWith('chromium', hasBrowser, 'the dashboard behind a reverse proxy', function () {
  this.timeout(180_000)
  const { start } = useGateway({ answer: () => 42 })

  it('can call a method when opened at a path prefix without a trailing slash', async () => {
    const key = 'a key of sufficient length'
    const proxy = reverseProxy(new URL((await start({ key })).url))
    const browser = await launchBrowser()
    try {
      await once(proxy.listen(0, '127.0.0.1'), 'listening')
      const root = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}/czmq`
      const { page } = await openPage(browser)
      await page.goto(`${root}#/calls?interface=com.foo.x`)
      await page.locator('[name=key]').fill(key)
      await page.locator('button[type=submit]').click()
      await waitForText(page, '.curl pre', /call.com.foo.x.answer/)
      await page.locator('button[type=submit]').click()
      await waitForText(page, '.result pre', /^42$/)
      assert.ok((await page.content()).includes(`${root}/call/com.foo.x/answer`))
    } finally {
      await browser.close()
      proxy.close()
    }
  })
})
