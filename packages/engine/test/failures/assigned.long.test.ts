// A new process must not get a value of `set` that code has assigned since.

import { deepEqual, equal, rejects } from 'node:assert/strict'
import { type Engine, EngineDied, Engines, python } from '../../src/index.ts'
import { describeBoth } from './tasks.ts'

const SNIPPETS = {
  node: {
    setup: () => void Object.assign(globalThis, { rate: 1, other: 1 }),
    read: (_item: number) => Reflect.get(globalThis, 'rate') as unknown,
    remove: 'delete globalThis.rate',
    wait: 'while (!globalThis.gate.length) await new Promise((resolve) => setTimeout(resolve, 1))',
    open: 'gate.push(1)',
    crash: 'process.exit(1)',
  },
  python: {
    setup: python<() => void>('def setup():\n  global rate, other\n  rate = other = 1'),
    read: python<(item: number) => unknown>('lambda _: rate'),
    remove: 'del rate',
    wait: 'while not gate: __import__("time").sleep(0.001)',
    open: 'gate.append(1)',
    crash: '__import__("os")._exit(1)',
  },
}

describeBoth('a variable of setup, after set', (language) => {
  const { setup, read, remove, wait, open, crash } = SNIPPETS[language]
  const start = (options = {}) => Engines.start({ language, count: 1, setup, ...options })
  async function readAfterCrash(engine: Engine): Promise<unknown> {
    await rejects(engine.execute(crash), EngineDied)
    return engine.get(['rate', 'other'])
  }

  it('stays reset after maxTasks', async () => {
    await using engines = await start({ maxTasks: 2 })
    await engines.each.set({ rate: 2 })
    deepEqual(await engines.map(read, [1, 2, 3]).toArray(), [2, 2, 2])
    await engines.each.execute('rate = 1')
    deepEqual(await engines.map(read, [1, 2, 3, 4]).toArray(), [1, 1, 1, 1])
  })

  it("has setup's value in a replacement, however code has assigned it", async () => {
    await using engines = await start()
    const engine = engines.at(0) as Engine
    for (const assign of [
      () => engine.run(setup),
      () => engine.evaluate('0', { rate: 3 }),
      () => engine.execute(remove),
    ]) {
      await engine.set({ rate: 2 })
      await assign()
      await engine.set({ other: 5 })
      deepEqual(await readAfterCrash(engine), { rate: 1, other: 5 })
    }
  })

  it('follows the order of calls that are not awaited one by one', async () => {
    await using engines = await start()
    const engine = engines.at(0) as Engine
    await Promise.all([
      engine.clear(),
      engine.set({ rate: 2, other: 2 }),
      engine.execute('rate = other = 3'),
      engine.set({ other: 4 }),
    ])
    deepEqual(await readAfterCrash(engine), { rate: 1, other: 4 })
  })

  it('keeps the value of set after an equal assignment, and after volatile beside other tasks', async () => {
    await using engines = await start({ concurrency: 2 })
    const engine = engines.at(0) as Engine
    await engine.set({ rate: 2000, gate: [] })
    await engine.execute('rate = 2000')
    const volatile = engine.volatile(wait, [], { rate: 3 })
    while ((await engine.get('rate')) !== 3);
    await engine.execute(open)
    await volatile
    equal(await engine.get('rate'), 2000)
    deepEqual(await readAfterCrash(engine), { rate: 2000, other: 1 })
  })
})
