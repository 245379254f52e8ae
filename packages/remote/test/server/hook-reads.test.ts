import assert from 'node:assert/strict'
import { once } from 'node:events'
import { Readable } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { until } from '../../../../test/helpers/until.ts'
import { Cancelled, call, current, type Hook, oneway, Timeout } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { collect } from '../helpers/serve.ts'
import { recordDeliveryWarnings } from '../helpers/warnings.ts'

describe('a hook of an interface without sessions', () => {
  const { daemon: start, context } = useFixtures()
  const warnings = recordDeliveryWarnings()
  let seen: unknown[]
  let hasBegun: boolean

  const service = {
    async build(): Promise<string> {
      await until(() => seen.length > 0)
      return 'report'
    },
    async hang(): Promise<void> {
      hasBegun = true
      await once(current().signal, 'abort')
      await setImmediate()
    },
    async *rows(): AsyncGenerator<string> {
      yield 'row'
    },
    laterRows: (): Promise<AsyncIterable<string>> => setImmediate().then(() => service.rows()),
    async *ownRows() {
      yield current().session.get('user')
    },
  }

  /** Logs in, and adds the hook. Its third parameter reads the login, and records it. */
  async function serve(hook: (...args: [...Parameters<Hook>, read: () => void]) => unknown) {
    seen = []
    hasBegun = false
    const daemon = await start()
    const login = { login: (): void => void current().session.set('user', 'Ada') }
    daemon.provide('com.foo.login', login, { sessions: true })
    daemon.provide('com.foo.reports', service)
    const com = context()
    await com.connect<typeof login>(daemon.address, 'com.foo.login').login()
    daemon.use((each, next) => hook(each, next, () => void seen.push(each.context.session.get('user'))))
    return com.connect<typeof service>(daemon.address, 'com.foo.reports')
  }

  const HOOKS: Record<string, Parameters<typeof serve>[0]> = {
    'a timer': (_, next, read) => {
      setTimeout(read, 1)
      return next()
    },
    'a timer that it starts after next()': (_, next, read) => {
      const result = next()
      setTimeout(read, 1)
      return result
    },
    'a race with the method': async (_, next, read) => {
      const result = next()
      await Promise.race([result, setImmediate()])
      read()
      return result
    },
  }
  for (const [way, hook] of Object.entries(HOOKS))
    it(`can read a login in ${way}`, async () => {
      const reports = await serve(hook)
      assert.equal(await reports.build(), 'report')
      assert.deepEqual(seen.splice(0), ['Ada'])
      oneway(reports).build()
      await until(() => seen.length > 0)
      assert.deepEqual([seen, warnings], [['Ada'], []])
    })

  it('can read a login in an abort listener', async () => {
    const reports = await serve(({ context: { signal } }, next, read) => {
      signal.addEventListener('abort', read)
      return next()
    })
    const controller = new AbortController()
    const cancelled = assert.rejects(
      async () => call(reports, { signal: controller.signal }).hang(),
      Cancelled,
    )
    await until(() => hasBegun)
    controller.abort()
    await cancelled
    await until(() => seen.length === 1)
    await assert.rejects(async () => call(reports, { timeout: 20 }).hang(), Timeout)
    assert.deepEqual([new Set(seen), warnings], [new Set(['Ada']), []])
  })

  async function* wrap(rows: unknown, read: () => void): AsyncGenerator<unknown> {
    for await (const row of (await rows) as AsyncIterable<unknown>) {
      read()
      yield row
    }
  }
  const WRAPPERS: Record<string, Parameters<typeof serve>[0]> = {
    'a generator': (_, next, read) => wrap(next(), read),
    'a generator that it returns later': async (_, next, read) => wrap(await setImmediate().then(next), read),
    'a Readable': (_, next, read) => Readable.from(wrap(next(), read)),
  }
  for (const [way, hook] of Object.entries(WRAPPERS))
    it(`can read a login in ${way} around a stream, but that stream cannot`, async () => {
      const reports = await serve(hook)
      assert.deepEqual([await collect(reports.rows()), seen, warnings], [['row'], ['Ada'], []])
      assert.deepEqual([await collect(reports.laterRows()), warnings], [['row'], []])
      await assert.rejects(collect(reports.ownRows()), /does not declare sessions/)
    })
})
