import { ok } from 'node:assert/strict'
import { setTimeout as delay } from 'node:timers/promises'
import { type Engine, python } from '../../src/index.ts'
import { describeEngines } from '../started.ts'

declare let made: number

const TASKS = {
  node: {
    count: function* () {
      for (made = 1; ; made++) yield made
    },
    stopClock: 'performance.now = () => 0',
  },
  python: {
    count: python<() => Iterable<number>>(
      'def count():\n  global made\n  for made in range(1, 10**9): yield made',
    ),
    stopClock: 'import czmq_engine.streams\nczmq_engine.streams.perf_counter = lambda: 0',
  },
}

for (const language of ['node', 'python'] as const)
  describeEngines(`a generator in ${language}`, { language, count: 1 }, (engines) => {
    const { count, stopClock } = TASKS[language]
    const engine = () => engines().at(0) as Engine
    const countAhead = async (item: number) => (await engine().get<number>('made')) - item
    before(() => engine().set({ made: 0 }))

    it('is at most 64 items ahead of a slow reader', async () => {
      for await (const item of engine().stream(count)) {
        if (item % 16 !== 1) continue
        ok((await countAhead(item)) <= 64)
        if (item > 300) break
        await delay(10)
      }
    })

    it('is at most 1,024 items ahead of a fast reader', async () => {
      // Without a clock, the engine finds every request prompt, even on a busy machine
      await engine().execute(stopClock)
      let mostAhead = 0
      for await (const item of engine().stream(count)) {
        if (item % 100 === 0) mostAhead = Math.max(mostAhead, await countAhead(item))
        if (item === 5000) break
      }
      ok(mostAhead > 512 && mostAhead <= 1024, `${mostAhead} items`)
    })
  })
