import assert from 'node:assert/strict'
import { collectRepeatedly } from '../../../../test/helpers/gc.ts'
import { until } from '../../../../test/helpers/until.ts'
import { call, current, isProxy, oneway, ping, release, uriOf } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe('callbacks', () => {
  const { daemon: start, context } = useFixtures()

  /** Starts a service whose method `given` passes the client's callback to `body`. */
  async function serve<Result>(
    body: (tell: (text: string) => unknown) => Result,
    timeout: number = 60_000,
  ): Promise<{ given: (tell: (text: string) => unknown) => Result }> {
    const daemon = await start()
    daemon.provide('com.foo.news', { given: body })
    const news = context().connect<{ given: typeof body }>(daemon.address, 'com.foo.news')
    return call(news, { timeout }) as never
  }

  it('inherit the remaining time of the enclosing call, and use their own timeout once that call has ended', async () => {
    const late = Promise.withResolvers<void>()
    const lefts: unknown[] = []
    const left = (): number => current().remaining
    const installer = await serve(async (ask) => {
      void late.promise.then(() => ask('')).then((each) => lefts.push(each))
      return [await ask(''), await call(ask, { timeout: 30_000 })('')]
    })
    const [plain, brief] = (await installer.given(left)) as number[]
    assert(Number(plain) > 5000, `${plain} ms of 60 000`)
    assert(Number(brief) > 5000 && Number(brief) <= 30_000, `${brief} ms of 30 000`)
    const [endless] = (await call(installer, { timeout: Number.POSITIVE_INFINITY }).given(left)) as number[]
    assert.equal(endless, Number.POSITIVE_INFINITY)
    late.resolve()
    await until(() => lefts.length === 2)
    assert(lefts.every((each) => Number(each) <= 5000))
  })

  it('support call options, one-way calls and release(), like other proxies', async () => {
    const heard: string[] = []
    const news = await serve(async (tell) => {
      oneway(tell)('one way')
      oneway(call(tell, { timeout: 60_000 }))('with both')
      assert(isProxy(tell) && isProxy(call(tell, {})))
      assert((await ping(tell)) >= 0)
      assert.throws(() => uriOf(tell), TypeError)
      await tell('as always')
      release(call(tell, {}))
      await assert.rejects(async () => tell('released'), { name: 'Gone' })
    })
    await news.given((text) => heard.push(text))
    assert.deepEqual(heard, ['one way', 'with both', 'as always'])
  })

  it('stay alive while a proxy derived with call() or oneway() is referenced', async () => {
    const kept: ((text: string) => unknown)[] = []
    const news = await serve(async (tell) =>
      kept.push(kept.length === 0 ? oneway(tell) : call(tell, { timeout: 60_000 })),
    )
    const heard: string[] = []
    await news.given((text) => heard.push(text))
    await news.given((text) => heard.push(text))
    await collectRepeatedly(3)
    for (const each of kept) await each('still there')
    await until(() => heard.length === 2)
  })
})
