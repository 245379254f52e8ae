import assert from 'node:assert/strict'
import { invoke, method, provides } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe('invoke()', () => {
  const { daemon: start, context } = useFixtures()

  it('takes arguments by position or by name, and reads and sets attributes', async () => {
    @provides('com.foo.counter')
    class Counter {
      @method accessor count = 1
      @method add(one: number, other: number = 10): number {
        return one + other
      }
    }
    const daemon = await start()
    daemon.provide(Counter)
    const counter = context().connect<Counter>(daemon.address, 'com.foo.counter')
    assert.equal(await invoke(counter, 'add', [1, 2]), 3)
    assert.equal(await invoke(counter, 'add', { other: 5, one: 1 }), 6)
    assert.equal(await invoke(counter, 'add', { one: 1 }), 11)
    assert.equal(await invoke(counter, '.count'), 1)
    await invoke(counter, '=count', [7])
    assert.equal(await counter.count, 7)
    await assert.rejects(invoke(counter, 'add', { once: 1 }), { message: /did you mean 'one'/ })
  })
})
