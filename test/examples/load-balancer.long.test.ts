import assert from 'node:assert/strict'
import { endPrograms, start } from './program.ts'

describe('the load-balancer example', () => {
  afterEach(endPrograms)

  it('answers every request, and stops on SIGINT while it is idle', async () => {
    const broker = start('load-balancer/broker', 'tcp://127.0.0.1:0', 1, 0)
    const client = start('broker/client', await broker.line(/clients at (.*)/), 60_000)
    for (const request of ['a', 'b', 'c']) client.say(request)
    client.finish()
    await client.endsWith(0)
    assert.deepEqual(
      client.lines,
      ['a', 'b', 'c'].map((request) => `${request}: answered by worker 1`),
    )
    await broker.end('SIGINT')
    assert.equal(broker.lines.at(-1), 'stopped after 3 replies')
  })

  it('passes each request to an idle worker, and forwards outstanding replies before stopping', async () => {
    const broker = start('load-balancer/broker', 'tcp://127.0.0.1:0', 2, 1000)
    const endpoint = await broker.line(/clients at (.*)/)
    // Both workers have reported that they are ready
    await broker.printed(3)
    const clients = ['a', 'b'].map((request) => {
      const client = start('broker/client', endpoint, 60_000)
      client.say(request)
      client.finish()
      return client
    })
    const workers = await Promise.all([
      broker.line(/(.*) is working on a/),
      broker.line(/(.*) is working on b/),
    ])
    await broker.end('SIGINT')
    for (const client of clients) await client.endsWith(0)
    assert.deepEqual([...workers].sort(), ['worker 1', 'worker 2'])
    assert.deepEqual(
      clients.flatMap(({ lines }) => lines),
      [`a: answered by ${workers[0]}`, `b: answered by ${workers[1]}`],
    )
  })
})
