import assert from 'node:assert/strict'
import { getEventListeners } from 'node:events'
import { call } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe('an AbortSignal shared by calls', () => {
  const { daemon: start, context } = useFixtures()

  // Node keeps a signal of AbortSignal.any alive for as long as it has a listener
  it('has a single abort listener while the calls run, and none afterwards', async () => {
    const daemon = await start()
    const service = { echo: (value: number) => value, items: () => [1, 2].values() }
    daemon.provide('com.foo.echo', service)
    const signal = AbortSignal.any([new AbortController().signal])
    const proxy = call(context().connect<typeof service>(daemon.address, 'com.foo.echo'), { signal })
    for (let round = 0; round < 2; round++) {
      const calls = [proxy.echo(1), proxy.echo(2)]
      assert.equal(getEventListeners(signal, 'abort').length, 1)
      await Promise.all(calls)
      for await (const each of proxy.items()) assert(each > 0)
      assert.equal(getEventListeners(signal, 'abort').length, 0)
    }
  })
})
