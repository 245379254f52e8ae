// `npm test -- reference`: tests the reference that `npm run docs` has built. It checks all links. In headless
// Chromium, it checks that pages render, and that the search finds members by their JavaScript and C names.
//
// Without Chromium the browser tests are skipped, or fail if CI=true. `--screenshots` saves PNG files in
// build/screenshots.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join, normalize } from 'node:path'
import { hasBrowser, launchBrowser, openPage } from '../../test/helpers/browser.ts'
import { checkLinks } from './links.mjs'

const DOCS_FOLDER = 'build/docs'
const CONTENT_TYPES = { html: 'text/html', css: 'text/css', js: 'text/javascript', svg: 'image/svg+xml' }
/** One page of each kind, and a text that it must show. */
const SAMPLE_PAGES = [
  ['index.html', 'CZMQ'],
  ['documents/Guide_to_czmq.On_the_command_line.html', 'czmq keygen'],
  ['modules/czmq.zsocket.html', 'zsocket'],
  ['functions/czmq.zsocket.bind.html', 'zsocket_bind'],
  ['classes/czmq.Push.html', 'Push'],
  ['classes/czmq.Certificate.html', 'generate'],
  ['interfaces/czmq.LoadedLibrary.html', 'capabilities'],
  ['types/czmq.Event.html', 'handshake'],
  ['variables/czmq.library.html', 'ERR_CZMQ_LIBRARY'],
  ['documents/Guide_to__czmq_remote.Dashboard.html', 'dashboard'],
  ['documents/Guide_to__czmq_engine.html', 'Engines.start'],
  ['modules/_czmq_device.html', 'Inventory'],
  ['classes/_czmq_remote.Daemon.html', 'provide'],
]
/**
 * A query, the page that it must find, and the number of results that may rank higher.
 *
 * @type {[words: string, target: string, before?: number][]}
 */
const SEARCHES = [
  ['zsocket.bind', 'functions/czmq.zsocket.bind.html'],
  ['curveServer', 'functions/czmq.curveServer.html'],
  ['Push', 'classes/czmq.Push.html'],
  ['Push.send', 'classes/czmq.Push.html#send'],
  ['zcert.save', 'functions/czmq.zcert.save.html'],
  ['Daemon.start', 'classes/_czmq_remote.Daemon.html#start'],
  ['Engines.map', 'classes/_czmq_engine.Engines.html#map'],
  ['Inventory.read', 'classes/_czmq_device.Inventory.html#read'],
  // Allow higher-ranked results, because the functions of the `C` namespace have exactly these names
  ['zsocket_bind', 'functions/czmq.zsocket.bind.html', 4],
  ['zcert_set_meta', 'functions/czmq.zcert.setMeta.html', 4],
]

/** @typedef {import('puppeteer-core').Page} Page */

let passedCount = 0
let failedCount = 0
let skippedCount = 0

/**
 * @param {string} name
 * @param {() => void | Promise<void>} check
 */
async function test(name, check) {
  try {
    await check()
    passedCount++
    console.log(`✔ ${name}`)
  } catch (error) {
    failedCount++
    console.log(`✖ ${name}\n${error instanceof Error ? error.message : error}`)
  }
}

/** Serves the reference over HTTP. */
async function serve() {
  const server = createServer(({ url = '/' }, response) => {
    const path = join(DOCS_FOLDER, normalize(decodeURIComponent(url.replace(/[?#].*/, ''))))
    if (!existsSync(path)) return void response.writeHead(url === '/favicon.ico' ? 204 : 404).end()
    const extension = /** @type {keyof typeof CONTENT_TYPES} */ (path.split('.').at(-1))
    response
      .setHeader('content-type', CONTENT_TYPES[extension] ?? 'application/octet-stream')
      .end(readFileSync(path))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address())
  return { url: `http://127.0.0.1:${port}/`, close: () => server.close() }
}

/**
 * @param {Page} page
 * @param {string} name
 */
async function saveScreenshot(page, name) {
  if (!process.argv.includes('--screenshots')) return
  mkdirSync('build/screenshots', { recursive: true })
  writeFileSync(`build/screenshots/${name.replaceAll('/', '-')}.png`, await page.screenshot())
}

/**
 * @param {{ page: Page, errors: string[] }} tab
 * @param {string} url
 */
async function testPages({ page, errors }, url) {
  for (const [path = '', text = ''] of SAMPLE_PAGES)
    await test(`${path} renders`, async () => {
      errors.length = 0
      await page.goto(url + path)
      // The page becomes visible only after its script has loaded
      await page.waitForFunction(`(() => {
        const content = document.querySelector('.col-content')
        if (!content?.innerText.includes(${JSON.stringify(text)})) return false
        return content.getBoundingClientRect().height > 100
      })()`)
      const seen = await page.evaluate(`(() => {
        const broken = [...document.images].filter((each) => each.complete && each.naturalWidth === 0)
        return broken.map((each) => each.src)
      })()`)
      await saveScreenshot(page, path)
      assert.deepEqual({ seen, errors }, { seen: [], errors: [] })
    })
}

/**
 * @param {Page} page
 * @param {string} url
 */
async function testSearch(page, url) {
  for (const [words, target, before = 0] of SEARCHES)
    await test(`the search finds ${target} by ${words}`, async () => {
      await page.goto(`${url}index.html?${words}`)
      // The page's script may still be loading
      await page.waitForFunction(`(() => {
        if (!document.querySelector('#tsd-search')?.open) {
          document.querySelector('#tsd-search-trigger').click()
          return false
        }
        const input = document.querySelector('#tsd-search-input')
        input?.focus()
        return input && document.activeElement === input
      })()`)
      // Typedoc ignores what is typed before its index is ready, and shows a status until then
      await page.waitForFunction(`document.querySelector('#tsd-search-status').textContent === ''`)
      await page.keyboard.type(words)
      const found = `[...document.querySelectorAll('#tsd-search-results a')].map((each) => each.href)`
      await page
        .waitForFunction(`${found}.slice(0, ${before + 1}).includes(${JSON.stringify(url + target)})`)
        .catch(async () => {
          assert.fail(`found: ${await page.evaluate(`${found}.join(' ')`)}`)
        })
      await saveScreenshot(page, `search-${words}`)
    })
}

async function runBrowserTests() {
  if (!hasBrowser && process.env.CI === 'true')
    return test('Chromium is installed', () => assert.fail('the browser tests need Chromium'))
  if (!hasBrowser) {
    skippedCount += SAMPLE_PAGES.length + SEARCHES.length
    return console.log('- Chromium is not installed, so the browser tests are skipped')
  }
  const browser = await launchBrowser()
  const { url, close } = await serve()
  try {
    const tab = await openPage(browser)
    await testPages(tab, url)
    await testSearch(tab.page, url)
  } finally {
    await browser.close()
    close()
  }
}

if (existsSync(join(DOCS_FOLDER, 'index.html'))) {
  await test('no link is broken', () => {
    const { pages, links, problems } = checkLinks(DOCS_FOLDER)
    console.log(`  ${links} links on ${pages} pages`)
    assert.deepEqual(problems, [])
  })
  await test('no name begins with index.', () => {
    const names = readdirSync(DOCS_FOLDER, { recursive: true, encoding: 'utf8' })
    assert.deepEqual(
      names.filter((name) => /[\\/]index\./.test(name)),
      [],
    )
  })
  await test('methods come before options', () => {
    const html = readFileSync(join(DOCS_FOLDER, 'classes/czmq.Push.html'), 'utf8')
    assert.deepEqual(html.match(/(?<= id=")(send|linger)(?=")/g), ['send', 'linger'])
  })
  await runBrowserTests()
} else
  await test('the reference has been built', () =>
    assert.fail(`${DOCS_FOLDER} is missing. Run: npm run docs`))
console.log(
  `${passedCount} passed, ${failedCount} failed${skippedCount > 0 ? `, ${skippedCount} skipped` : ''}`,
)
process.exitCode = failedCount === 0 ? 0 : 1
