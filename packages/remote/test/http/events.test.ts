import assert from 'node:assert/strict'
import { once } from 'node:events'
import { until } from '../../../../test/helpers/until.ts'
import { current, type Daemon } from '../../src/index.ts'
import { useGateway } from './gateway.ts'

/**
 * Reads server-sent events like a browser, which reconnects whenever the response ends and stops at status
 * 204.
 */
async function browse(url: string, most: number): Promise<{ connections: number; data: string[] }> {
  const data: string[] = []
  let id = ''
  for (let connections = 1; ; connections++) {
    const headers = { accept: 'text/event-stream', ...(id !== '' && { 'last-event-id': id }) }
    const response = await fetch(url, { headers })
    const text = await response.text()
    for (const [, name = '', value = ''] of text.matchAll(/^(\w+): (.*)$/gm)) {
      if (name === 'id') id = value
      if (name === 'data') data.push(value)
    }
    if (response.status !== 200 || connections === most) return { connections, data }
  }
}

describe('server-sent events of the gateway', () => {
  let calls = 0
  beforeEach(() => {
    calls = 0
  })
  const { start, bed } = useGateway({
    ends: async function* () {
      calls++
      yield 1
    },
    fails: async function* () {
      calls++
      yield 1
      throw new Error('no more')
    },
  })

  it('stop a browser from reconnecting after the stream has ended or failed', async () => {
    const { url } = await start()
    for (const [method, last] of [
      ['ends', 'null'],
      ['fails', '{"code":1,"type":"Error","error":"no more"}'],
    ]) {
      calls = 0
      const { connections, data } = await browse(`${url}call/com.foo.x/${method}`, 5)
      assert.deepEqual([connections, calls, data], [2, 1, ['1', last]])
    }
  })

  it('let a browser reconnect and restart an interrupted stream once a new service is available', async () => {
    const { url } = await start()
    const object = {
      follow: async function* () {
        yield 1
        if (calls++ === 0) await once(current().signal, 'abort')
      },
    }
    const provide = async (): Promise<Daemon> => {
      const daemon = await bed().start()
      daemon.provide('com.foo.y', object, { methods: { follow: { idempotent: true } } })
      await daemon.registered
      return daemon
    }
    const first = await provide()
    const browsing = browse(`${url}call/com.foo.y/follow`, 10_000)
    await until(() => calls === 1)
    await first.close()
    await provide()
    const { connections, data } = await browsing
    assert(connections >= 3, 'two streams, and the request that is told to stop')
    const items = data.filter((each) => each === '1' || each === 'null')
    assert.deepEqual([calls, items], [2, ['1', '1', 'null']])
    assert.match(String(data[1]), /ConnectionLost/)
  })

  it('restart from the beginning for a client that sends no Last-Event-ID', async () => {
    const { url } = await start()
    const headers = { 'last-event-id': 'end' }
    assert.equal(await (await fetch(`${url}call/com.foo.x/ends`, { headers })).text(), '1\n', 'lines')
    for (const each of [1, 2]) {
      await browse(`${url}call/com.foo.x/ends`, 1)
      assert.equal(calls, each + 1)
    }
  })
})
