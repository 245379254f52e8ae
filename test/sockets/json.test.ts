import assert from 'node:assert/strict'
import { Dealer, Pull, Push, Reply, Request, Router } from '../../src/index.ts'
import { closeAll, join, open, upTo } from './ends.ts'

describe('json', () => {
  afterEach(closeAll)

  it('yields values with their other frames, and loses no message at an abort', async () => {
    const [pull, push] = [open(new Pull()), open(new Push())]
    await join(pull, push, 'inproc')
    for (const value of upTo(100)) await push.sendJson(value, { frames: ['total'] })

    const values: number[] = []
    for (const last of [40, 99]) {
      const stop = new AbortController()
      for await (const { frames, value } of pull.json<number>({ signal: stop.signal })) {
        assert.deepEqual(frames.map(String), ['total'])
        values.push(value)
        if (value === 40) stop.abort()
        if (value === 99) setImmediate(() => stop.abort(new Error('while it waits')))
      }
      assert.equal(values.at(-1), last)
    }
    assert.deepEqual(values, upTo(100))
    assert.deepEqual(await Array.fromAsync(pull.json({ signal: AbortSignal.abort() })), [])
  })

  it('refuses text that is not UTF-8, and a new loop continues after it', async () => {
    const [pull, push] = [open(new Pull()), open(new Push())]
    await join(pull, push, 'inproc')
    const latin1 = Buffer.from('"München"', 'latin1')
    await push.sendMany([latin1, latin1, '"München \uFFFD"'])

    const refusal = { code: 'ERR_CZMQ_JSON', message: /UTF-8.*decode the error's frames/, frames: [latin1] }
    await assert.rejects(pull.receiveJson(), refusal)
    await assert.rejects(pull.json().next(), refusal)
    assert.equal((await pull.json().next()).value?.value, 'München \uFFFD')
  })

  it("keeps a Router's id and metadata in the frames, and throws for invalid JSON", async () => {
    const [server, client] = [open(new Router({ metadataFrames: ['Peer-Address'] })), open(new Dealer())]
    client.routingId = 'ada'
    await join(server, client)
    await client.sendMany(['20', '{'])
    const messages = server.json()
    const frames = [Buffer.from('ada'), Buffer.from('127.0.0.1')]
    assert.deepEqual(await messages.next(), { value: { value: 20, frames }, done: false })
    await assert.rejects(messages.next(), { code: 'ERR_CZMQ_JSON' })
  })

  it('serves a Reply until it is closed', async () => {
    const [server, client] = [open(new Reply()), open(new Request())]
    await join(server, client)
    const serving = (async () => {
      for await (const { value } of server.json<number>()) await server.sendJson(value ** 2)
    })()
    for (const value of [2, 3]) {
      await client.sendJson(value)
      assert.equal(await client.receiveJson(), value ** 2)
    }
    server.close()
    await serving
  })

  it('throws after a timeout, and for invalid options', async () => {
    const pull = open(new Pull())
    await assert.rejects(pull.json({ timeout: 1 }).next(), { code: 'EAGAIN' })
    assert.throws(() => pull.json({ timeout: -2 }), { code: 'ERR_OUT_OF_RANGE' })
    assert.throws(() => pull.json(null as never), { code: 'ERR_INVALID_ARG_TYPE' })
  })
})
