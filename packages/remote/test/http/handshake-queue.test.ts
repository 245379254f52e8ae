import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { Certificate } from 'czmq'
import { until } from '../../../../test/helpers/until.ts'
import { HandshakeQueue, MAX_CONCURRENT_HANDSHAKES, MAX_SLOT_MS } from '../../src/http/handshake-queue.ts'
import { HttpGateway } from '../../src/http.ts'
import { Nameserver } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe("the gateway's CURVE handshakes", () => {
  const { also, context } = useFixtures()

  it('have a concurrency limit, which does not delay requests to instances without CURVE', async () => {
    const queue = new HandshakeQueue()
    const replies = Array.from({ length: MAX_CONCURRENT_HANDSHAKES + 2 }, () =>
      Promise.withResolvers<number>(),
    )
    let begun = 0
    const results = replies.map(({ promise }) =>
      queue.run({ key: 'a key' }, () => {
        begun++
        return promise
      }),
    )
    assert.equal(await queue.run({ key: null }, async () => begun), MAX_CONCURRENT_HANDSHAKES)
    replies[0]?.resolve(0)
    await results[0]
    assert.equal(begun, MAX_CONCURRENT_HANDSHAKES + 1)
    for (const [index, each] of replies.entries()) each.resolve(index)
    assert.deepEqual(await Promise.all(results), [...replies.keys()])
  })

  it('are spread over time for the dashboard and /metrics, and are not blocked by unresponsive instances', async () => {
    const nameserver = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 0 })).address
    const client = context({ nameserver })
    const times: number[] = []
    const silent = createServer((socket) => {
      times.push(performance.now())
      socket.on('error', () => {}).resume()
    }).listen(0, '127.0.0.1')
    also({ close: () => void silent.close() })
    await once(silent, 'listening')
    const address = `tcp://127.0.0.1:${(silent.address() as AddressInfo).port}`
    for (let index = 0; index <= MAX_CONCURRENT_HANDSHAKES; index++) {
      const about = { boot: String(index), key: Certificate.generate().publicKey, lease: 600_000 }
      await client.nameserver().register(address, ['com.foo.a'], `/a/${index}`, about)
    }
    const { url } = also(await HttpGateway.start({ context: client, grace: 0 }))
    const begin = performance.now()
    const scraped = fetch(`${url}metrics`).then((response) => response.text())
    await until(async () => {
      await (await fetch(`${url}dashboard/callees`)).text()
      return times.length >= 2 * (MAX_CONCURRENT_HANDSHAKES + 1)
    })
    assert(times.filter((each) => each < begin + 0.9 * MAX_SLOT_MS).length <= 2 * MAX_CONCURRENT_HANDSHAKES)
    assert.equal((await scraped).match(/^czmq_remote_up\{.*\} 0$/gm)?.length, MAX_CONCURRENT_HANDSHAKES + 1)
  })
})
