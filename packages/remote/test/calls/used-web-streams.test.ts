import assert from 'node:assert/strict'
import { collect, useServe } from '../helpers/serve.ts'

const USED = /it was read or cancelled\. Create a new one\. For the body of a fetch, keep its Response/

function streamOf(...items: unknown[]): ReadableStream {
  return new ReadableStream({
    start(controller) {
      for (const each of items) controller.enqueue(each)
      controller.close()
    },
  })
}

describe('a web stream that the program has used', () => {
  const serve = useServe()

  const USES: Record<string, (stream: ReadableStream) => Promise<unknown>> = {
    'read to its end': collect,
    cancelled: (stream) => stream.cancel(),
  }
  for (const [how, use] of Object.entries(USES))
    it(`is refused as an argument and as a result if it was ${how}, unlike a new one`, async () => {
      const [argument, result] = [streamOf(1), streamOf(2)]
      await Promise.all([use(argument), use(result)])
      const { proxy } = await serve({ collect, download: () => result })
      await assert.rejects(async () => proxy.collect(argument), { name: 'TypeError', message: USED })
      await assert.rejects(async () => proxy.download(), { type: 'TypeError', message: USED })
      assert.deepEqual(await proxy.collect(streamOf(1)), [1])
    })

  it('is sent if it is empty, or if only its first item was read', async () => {
    const { proxy } = await serve({ collect })
    const rest = streamOf('header', 'row')
    const reader = rest.getReader()
    await reader.read()
    reader.releaseLock()
    assert.deepEqual([await proxy.collect(streamOf()), await proxy.collect(rest)], [[], ['row']])
  })

  it('can be returned to a further caller after its end, like a queue of jobs', async () => {
    const jobs = streamOf(1, 2)
    const { proxy } = await serve({ jobs: () => jobs })
    for (const items of [[1, 2], [], []]) assert.deepEqual(await collect(await proxy.jobs()), items)
  })

  it('reports its own error if it has failed', async () => {
    const { proxy } = await serve({ collect })
    const failed = new ReadableStream({ pull: (controller) => controller.error(new Error('No disk')) })
    await assert.rejects(collect(failed))
    await assert.rejects(async () => proxy.collect(failed), /No disk/)
  })
})
