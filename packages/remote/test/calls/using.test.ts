import assert from 'node:assert/strict'
import { expose } from '../../src/index.ts'
import { useServe } from '../helpers/serve.ts'

describe('`using` with an object that was received several times', () => {
  const serve = useServe()
  const settings = expose({ get: () => 'value' })
  const connect = async () => (await serve({ settings: () => settings })).proxy

  it('keeps the object for overlapping tasks, however their replies interleave', async () => {
    const app = await connect()
    async function work(callCount: number): Promise<void> {
      for (let round = 0; round < 20; round++) {
        using own = await app.settings()
        for (let count = 0; count < callCount; count++) assert.equal(await own.get(), 'value')
      }
    }
    for (const counts of [
      [0, 1],
      [1, 2],
      [3, 1, 0, 2],
    ])
      await Promise.all(counts.map(work))
  })

  it('releases the object with the last declaration, also for a holder without one', async () => {
    const app = await connect()
    const held = await app.settings()
    {
      await using _outer = await app.settings()
      {
        using _inner = await app.settings()
      }
      assert.equal(await held.get(), 'value')
    }
    await assert.rejects(held.get(), { name: 'Gone' })
  })

  it('is not confused by code that tests for the symbol', async () => {
    const held = await (await connect()).settings()
    assert.equal(typeof held[Symbol.dispose], 'function')
    held[Symbol.dispose]()
    await assert.rejects(held.get(), { name: 'Gone' })
  })

  it('releases an object that was tested for the symbol, and then received again', async () => {
    const app = await connect()
    const held = await app.settings()
    assert.equal(typeof held[Symbol.dispose], 'function')
    {
      using _own = held
      await app.settings()
    }
    await assert.rejects(held.get(), { name: 'Gone' })
  })
})
