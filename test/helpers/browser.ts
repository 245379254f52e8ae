// The system's Chromium and Firefox, headless, for tests and scripts.

import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import type { Browser, Page } from 'puppeteer-core'

const BROWSER_NAMES = ['chromium', 'chromium-browser', 'google-chrome']
/** The time limit for any step in milliseconds, with a margin for a busy machine. */
const DEADLINE_MS = 120_000
/** Flags that keep Chromium from contacting Google's servers. */
const OFFLINE_FLAGS = [
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-quic',
  '--disable-sync',
]

/** Ubuntu's `chromium-browser` exists even without the snap that it starts. */
const canRun = (path: string): boolean => existsSync(path) && spawnSync(path, ['--version']).status === 0

const folders = (process.env.PATH ?? '').split(delimiter).filter((each) => each !== '')
const findProgram = (names: readonly string[]): string | undefined =>
  names.flatMap((name) => folders.map((folder) => join(folder, name))).find(canRun)
const file = findProgram(BROWSER_NAMES)

/** Whether Chromium is in `PATH`; for `describeWith`. */
export const hasBrowser: boolean = file !== undefined

/** Starts Chromium with an empty profile, which `close` removes. */
export async function launchBrowser(): Promise<Browser> {
  if (file === undefined) throw new Error(`None of ${BROWSER_NAMES.join(', ')} is in PATH`)
  const { launch } = await import('puppeteer-core')
  // Chromium refuses to run its sandbox as root
  const sandbox = process.getuid?.() === 0 ? ['--no-sandbox'] : []
  return launch({
    executablePath: file,
    args: [...OFFLINE_FLAGS, '--disable-gpu', ...sandbox],
    defaultViewport: { width: 1280, height: 800 },
    pipe: true,
    timeout: DEADLINE_MS,
  })
}

/** Returns the path of Firefox, if it is in `PATH`. */
export function findFirefox(): string | undefined {
  return findProgram(['firefox-esr', 'firefox'])
}

/** Starts Firefox with an empty profile. It can resolve no name, so it contacts none of Mozilla's servers. */
export async function launchFirefox(executablePath: string): Promise<Browser> {
  const { launch } = await import('puppeteer-core')
  return launch({
    browser: 'firefox',
    executablePath,
    extraPrefsFirefox: { 'network.dns.disabled': true, 'network.proxy.type': 0 },
    defaultViewport: { width: 1280, height: 800 },
    timeout: DEADLINE_MS,
  })
}

/** Opens a tab. `errors` collects its uncaught exceptions and logged errors, such as policy violations. */
export async function openPage(browser: Browser): Promise<{ page: Page; errors: string[] }> {
  const page = await browser.newPage()
  const errors: string[] = []
  page.setDefaultTimeout(DEADLINE_MS)
  page.on('pageerror', (error) => errors.push(String(error)))
  page.on('console', (message) => {
    if (message.type() === 'error') errors.push(`${message.text()} ${message.location().url ?? ''}`)
  })
  return { page, errors }
}
