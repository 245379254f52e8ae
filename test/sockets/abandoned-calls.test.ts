import assert from 'node:assert/strict'
import { Pull, Push, Request, Router } from '../../src/index.ts'
import { collectWarnings } from '../helpers/warnings.ts'
import { closeAll, codeOf, join, nextIteration, open, upTo } from './ends.ts'

describe('a relaxed Request', () => {
  let client: Request
  let server: Router

  beforeEach(async () => {
    client = open(new Request({ relaxed: true, correlate: true }))
    server = open(new Router())
    await join(server, client, 'inproc')
  })
  afterEach(closeAll)

  /** Echoes the requests that have arrived. */
  function echo(): void {
    for (let request = server.tryReceive(); request; request = server.tryReceive()) server.trySend(request)
  }

  /**
   * Sends a request, and resolves to the reply or the error code. The reply arrives before `receive` is
   * called.
   */
  async function ask(text: string): Promise<string> {
    const sending = client.send(text)
    echo()
    await sending
    return client.receive().then(String, (error: { code: string }) => error.code)
  }

  it('fails the receive of a replaced request once the new request has its own', async () => {
    await client.send('a')
    const first = codeOf(client.receive())
    assert.equal(await ask('b'), 'b')
    assert.equal(await first, 'ECANCELED')
    assert.equal(await ask('c'), 'c')
  })

  for (const count of [2, 3, 600]) {
    it(`gives the reply to the last of ${count} callers that send at the same time`, async () => {
      const expected = upTo(count).map((index) => (index === count - 1 ? `r${index}` : 'ECANCELED'))
      assert.deepEqual(await Promise.all(upTo(count).map((index) => ask(`r${index}`))), expected)
      assert.equal(await ask('next'), 'next')
    })
  }

  it('fails a receive that was called after its request had been replaced and answered', async () => {
    await client.send('a')
    assert.equal(await ask('b'), 'b')
    const late = codeOf(client.receive())
    assert.equal(await ask('c'), 'c')
    assert.equal(await late, 'ECANCELED')
  })

  it('gives a single reader the reply to a request that was sent again', async () => {
    await client.send('first')
    const reply = client.receive()
    await client.send('again')
    echo()
    assert.equal(String(await reply), 'again')
  })
})

describe('waiting receives', () => {
  afterEach(closeAll)

  it('cause one warning that names the timeout if they pile up', async () => {
    const pull = open(new Pull())
    const warnings = await collectWarnings(async () => {
      for (const _ of upTo(100)) await Promise.race([pull.receive(), nextIteration()])
    })
    assert.deepEqual(
      warnings.map(({ code }) => code),
      ['CZMQ_WAITING_RECEIVES'],
    )
    assert.match(String(warnings[0]), /Pull.*\{ timeout \}/)
  })

  for (const backlog of [0, 30, 200]) {
    it(`cause no warning in a pool of readers that starts with ${backlog} messages`, async () => {
      const [pull, push] = [open(new Pull()), open(new Push())]
      await join(pull, push, 'inproc')
      await push.sendMany(upTo(backlog))
      const read = async (duration: number): Promise<void> => {
        for await (const _ of pull) for (const _step of upTo(duration)) await nextIteration()
      }
      const warnings = await collectWarnings(async () => {
        const readers = upTo(60).map(read)
        for (const _ of upTo(200)) await nextIteration()
        pull.close()
        await Promise.all(readers)
      })
      assert.deepEqual(warnings, [])
    })
  }
})
