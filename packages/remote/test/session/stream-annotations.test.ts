import assert from 'node:assert/strict'
import { call, current } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

const files = {
  async *read() {
    const { annotations } = current().reply
    for (const index of [0, 1, 2, 3]) {
      if (index % 2 === 1) annotations.part = Buffer.from([index])
      yield index
    }
    annotations.sum = 6
  },
}

describe('the annotations of a stream', () => {
  const { daemon, context } = useFixtures()

  async function connect() {
    const service = await daemon()
    service.provide('com.foo.files', files)
    return context().connect<typeof files>(service.address, 'com.foo.files')
  }

  it("are passed to the 'annotated' callback just before the item or stream end that they belong to", async () => {
    const seen: unknown[] = []
    const proxy = call(await connect(), { annotated: (each) => void seen.push({ ...each }) })
    for await (const each of proxy.read()) seen.push(each)
    assert.deepEqual(seen, [0, { part: Buffer.from([1]) }, 1, 2, { part: Buffer.from([3]) }, 3, { sum: 6 }])
  })

  it("make reading the stream reject if the 'annotated' callback throws", async () => {
    const seen: unknown[] = []
    const proxy = call(await connect(), { annotated: () => assert.fail('no room') })
    await assert.rejects(async () => {
      for await (const each of proxy.read()) seen.push(each)
    }, /no room/)
    assert.deepEqual(seen, [0])
  })
})
