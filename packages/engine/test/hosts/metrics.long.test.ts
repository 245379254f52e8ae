import { deepEqual, doesNotMatch, equal, match, ok, rejects } from 'node:assert/strict'
import { Context } from '@czmq/remote'
import { HttpGateway } from '@czmq/remote/http'
import { hasBrowser, launchBrowser, openPage } from '../../../../test/helpers/browser.ts'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { checkAccessible, waitForText } from '../../../../test/helpers/tab.ts'
import { KILL_DELAY_MS } from '../../src/host/task-stopper.ts'
import { type Engines, task } from '../../src/index.ts'
import { collect, range } from '../items.ts'
import { rescheduleTimers } from '../timers.ts'
import { useMachines } from './machines.ts'

function download(item: number): number {
  if (item % 2 === 1) throw Object.assign(new TypeError('a secret'), { code: 'ECONNREFUSED' })
  return item
}

function compute(): never {
  task().report(null)
  for (;;);
}

/** Starts `compute`. Once it is running, resolves to a function that cancels it. */
async function startComputing(engines: Engines): Promise<() => Promise<void>> {
  const stop = new AbortController()
  let ended = Promise.resolve()
  await new Promise((report) => {
    ended = rejects(engines.with({ report, signal: stop.signal }).run(compute), { name: 'AbortError' })
  })
  return () => {
    stop.abort()
    return ended
  }
}

describe('the metrics of a host', () => {
  const { nameserver, host, find, also } = useMachines()

  async function start() {
    const { address } = await nameserver()
    const service = await host({ nameserver: address, service: '/host', count: 1 })
    const engines = await find({ nameserver: address })
    const context = also(new Context({ nameserver: address }))
    const { url } = also(await HttpGateway.start({ context, grace: 0 }))
    return { service, engines, url }
  }

  it("count a cancellation as a timeout if the signal's reason is a TimeoutError", async () => {
    const { engines, url } = await start()
    const stop = new AbortController()
    const report = () => stop.abort(new DOMException('late', 'TimeoutError'))
    await rejects(engines.with({ report, signal: stop.signal }).run(compute), { name: 'TimeoutError' })
    await engines.run(() => null)
    match(await (await fetch(`${url}metrics`)).text(), /method="task compute".*class="TimeoutError".*\} 1$/m)
  })

  it('count tasks and their error classes', async () => {
    const { service, engines, url } = await start()
    const metrics = async () => (await fetch(`${url}metrics`)).text()
    await collect(engines.map(download, range(1000)).settled())
    function* rows(): Generator<number> {
      yield 1
      throw new RangeError('no more')
    }
    await rejects(collect(engines.stream(rows)))
    const wait = () => new Promise(() => {})
    {
      using _kills = rescheduleTimers(KILL_DELAY_MS)
      await rejects(engines.with({ timeout: 10 }).run(wait), { name: 'TimeoutError' })
    }
    const crash = () => process.kill(process.pid, 'SIGKILL')
    await rejects(engines.run(crash), { name: 'EngineDied' })
    const cancel = await startComputing(engines)
    match(await metrics(), /^czmq_remote_calls_in_flight\{.*method="task compute"\} 1$/m)
    const [engine] = (await service.status()).engines
    deepEqual(
      engine?.running.map(({ name }) => name),
      ['compute'],
    )
    ok(process.platform === 'win32' || (engine?.cpu ?? 0) > 0)
    await cancel()

    const text = await metrics()
    match(text, /^czmq_remote_call_seconds_count\{.*method="task download"\} 1000$/m)
    deepEqual(
      [
        ...text.matchAll(
          /^czmq_remote_errors_by_class_total\{.*method="(.*)",class="(.*)",code="(.*)"\} (\d+)$/gm,
        ),
      ].map((found) => found.slice(1).join()),
      [
        'task download,TypeError,ECONNREFUSED,500',
        'task rows,RangeError,,1',
        'task wait,TimeoutError,,1',
        'task crash,EngineDied,SIGKILL,1',
      ],
    )
    doesNotMatch(text, /secret|in_flight\{.*"task \w+"\} [^0]/)
    equal((await service.status()).tasks.failed, 503)
  })

  describeWith('chromium', hasBrowser, 'on the dashboard', function () {
    this.timeout(180_000)

    it('show a busy host, a failing host, and the error class', async () => {
      const { engines, url } = await start()
      const { page, errors } = await openPage(also(await launchBrowser()))
      await engines.map(download, [0, 2]).toArray()
      const cancel = await startComputing(engines)
      await page.goto(url)
      await waitForText(page, 'tr.up [data-label="In flight"]', /^1$/)
      await page.goto(`${url}#/table?title=Engines`)
      await waitForText(page, 'tr', /busycompute[\d.]+ m?s\d+/)
      await cancel()

      await collect(engines.map(download, [1, 3, 5]).settled())
      await page.goto(`${url}#/`)
      await waitForText(page, 'tr', /^Failing\/host.*3 of \d calls failed.*TypeError ECONNREFUSED/)
      await page.goto(`${url}#/instance?name=/host`)
      await waitForText(page, '.errors tr', /^task download.*TypeError ECONNREFUSED360/)
      await checkAccessible(page)
      deepEqual(errors, [])
    })
  })
})
