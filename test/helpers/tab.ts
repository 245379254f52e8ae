import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import type { Page } from 'puppeteer-core'
import { limitToTimeout } from './timeout.ts'

const AXE = createRequire(import.meta.url).resolve('axe-core/axe.min.js')

/** The texts of all elements that match a selector. */
export async function textsOf(page: Page, selector: string): Promise<string[]> {
  return (await page.evaluate(textsIn(selector))) as string[]
}

function textsIn(selector: string): string {
  return `[...document.querySelectorAll(${JSON.stringify(selector)})].map((each) => each.textContent)`
}

/** Waits until an element that matches a selector has a text that matches a pattern. */
export async function waitForText(
  page: Page,
  selector: string,
  pattern: RegExp,
  timeout: number = 90_000,
): Promise<void> {
  const options = { polling: 50, timeout: limitToTimeout(timeout) }
  await page
    .waitForFunction(`${textsIn(selector)}.some((text) => ${pattern}.test(text))`, options)
    .catch(async () => assert.fail(`${selector} has no ${pattern}: ${await textsOf(page, 'main')}`))
}

/** Whether the first element that matches a selector lies inside the window. */
export async function isInView(page: Page, selector: string): Promise<boolean> {
  return (await page.evaluate(`{
    const { top, bottom, left, right } = document.querySelector(${JSON.stringify(selector)}).getBoundingClientRect()
    top >= 0 && left >= 0 && bottom <= innerHeight && right <= innerWidth
  }`)) as boolean
}

/** Checks the current view with axe-core: in light on a desktop, and in dark on a phone, which it must fit. */
export async function checkAccessible(page: Page): Promise<void> {
  if (await page.evaluate('typeof axe === "undefined"')) await page.evaluate(readFileSync(AXE, 'utf8'))
  for (const [scheme, width] of [
    ['dark', 360],
    ['light', 1280],
  ] as const) {
    await page.emulateMediaFeatures([{ name: 'prefers-color-scheme', value: scheme }])
    await page.setViewport({ width, height: 800 })
    const violations =
      await page.evaluate(`axe.run({ preload: false, resultTypes: ['violations'] }).then(({ violations }) =>
      violations.map(({ id, nodes: [{ html, failureSummary }] }) => [id, html, failureSummary].join(' ')))`)
    assert.deepEqual(violations, [], `${page.url()} in ${scheme}`)
    assert.equal(await page.evaluate('document.documentElement.scrollWidth <= innerWidth'), true, page.url())
    const cutOff = `[...document.querySelectorAll('.problem, .errors td, .note')]
      .filter((each) => each.getBoundingClientRect().right > innerWidth).map((each) => each.textContent)`
    assert.deepEqual(await page.evaluate(cutOff), [], page.url())
  }
}
