import assert from 'node:assert/strict'
import { sendRawRequest, useGateway } from './gateway.ts'

describe('a gateway behind a reverse proxy', () => {
  const { start } = useGateway({
    async *items() {
      yield 1
    },
  })
  const key = 'a key of sufficient length'

  it("accepts same-origin requests with a rewritten Host header only if the 'key' option is set", async () => {
    const statusOf = async (options: { key?: string }, site: string, given = key): Promise<number> => {
      const from = ['Host: 127.0.0.1', 'Origin: https://ops.example', `Sec-Fetch-Site: ${site}`]
      return (
        await sendRawRequest(await start(options), 'GET /services HTTP/1.1', ...from, `X-Czmq-Key: ${given}`)
      ).status
    }
    assert.equal(await statusOf({ key }, 'same-origin'), 200)
    assert.equal(await statusOf({ key }, 'same-origin', 'wrong'), 401)
    assert.equal(await statusOf({ key }, 'same-site'), 403)
    assert.equal(await statusOf({}, 'same-origin'), 403)
  })

  it('asks the proxy not to buffer a stream', async () => {
    const response = await fetch(`${(await start()).url}call/com.foo.x/items`)
    assert.deepEqual([response.headers.get('x-accel-buffering'), await response.text()], ['no', '1\n'])
  })

  it('responds with 404, not 500, to an invalid interface name', async () => {
    const { url } = await start()
    for (const name of ['com.foo%20x', 'com%2Fx', 'com..x'])
      assert.equal((await fetch(`${url}call/${name}/items`)).status, 404, name)
  })
})
