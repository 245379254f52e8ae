import assert from 'node:assert/strict'
import { useFixtures } from '../helpers/fixtures.ts'

interface Numbers {
  each(of: 'generator' | 'list' | 'set' | 'text'): Iterable<number>
}

describe('an iterable result', () => {
  const { daemon: start, context } = useFixtures()

  it('can be used in for await without awaiting the call first, whether it is a generator or a collection', async () => {
    const values = {
      *generator() {
        yield* [1, 2]
      },
      list: () => [1, 2],
      set: () => new Set([1, 2]),
      text: () => '12',
    }
    const daemon = await start()
    daemon.provide('com.foo.numbers', { each: (of: keyof typeof values) => values[of]() })
    const numbers = context().connect<Numbers>(daemon.address, 'com.foo.numbers')
    for (const of of ['generator', 'list', 'set'] as const) {
      const read: number[] = []
      for await (const each of numbers.each(of)) read.push(each)
      for await (const each of await numbers.each(of)) read.push(each)
      assert.deepEqual(read, [1, 2, 1, 2], of)
    }
    await assert.rejects(
      async () => {
        for await (const each of numbers.each('text')) void each
      },
      { name: 'TypeError', message: 'The result is not a stream' },
    )
  })
})
