import type { Browser, Page } from 'puppeteer-core'
import { launchBrowser, openPage } from '../../../../test/helpers/browser.ts'
import { HttpGateway, type HttpGatewayOptions } from '../../src/http.ts'
import { type Daemon, type DaemonOptions, Nameserver } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

/** What a test of the dashboard gets: a tab and a nameserver of its own, in a browser that all tests share. */
export interface DashboardBed {
  readonly page: Page
  /** The tab's uncaught exceptions and logged errors. */
  readonly errors: string[]
  readonly nameserver: string
}

export function useDashboard(launch: () => Promise<Browser> = launchBrowser) {
  const fixtures = useFixtures()
  const { also, context, daemon } = fixtures
  let browser: Browser
  let current: DashboardBed
  before(async () => {
    browser = await launch()
  })
  after(() => browser.close())
  beforeEach(async () => {
    const { address } = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 0 }))
    current = { ...(await openPage(browser)), nameserver: address }
    also(current.page)
  })

  /** Starts a service that provides `object` as `com.foo.x`. */
  const start = async (
    service: string,
    object: object,
    options: Partial<DaemonOptions> = {},
  ): Promise<Daemon> => {
    const made = await daemon({
      nameserver: current.nameserver,
      service,
      metrics: true,
      grace: 0,
      ...options,
    })
    made.provide('com.foo.x', object)
    await made.registered
    return made
  }

  /** Starts a gateway, and opens its page. */
  const open = async (fragment = '', options: Partial<HttpGatewayOptions> = {}): Promise<HttpGateway> => {
    const { nameserver, page } = current
    const gateway = also(await HttpGateway.start({ context: context({ nameserver }), grace: 0, ...options }))
    await page.goto(gateway.url + fragment)
    return gateway
  }

  const submit = (): Promise<void> => current.page.locator('button[type=submit]').click()
  return { ...fixtures, bed: (): DashboardBed => current, start, open, submit }
}
