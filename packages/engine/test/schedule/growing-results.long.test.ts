import { deepEqual, equal, ok } from 'node:assert/strict'
import { until } from '../../../../test/helpers/until.ts'
import { type Engines, python } from '../../src/index.ts'
import { range } from '../items.ts'
import { describeEngines } from '../started.ts'

const SMALL_COUNT = 20_000
const LARGE_COUNT = 500

type Render = (item: number, firstLarge: number, kind: 'bytes' | 'text' | 'list') => unknown

const RENDER: Record<'node' | 'python', Render> = {
  node: (item, firstLarge, kind) => {
    if (item < firstLarge) return null
    if (kind === 'bytes') return Buffer.alloc(1e6)
    return kind === 'text' ? 'x'.repeat(1e6) : ['x'.repeat(1e6)]
  },
  python: python(`
    def render(item, first_large, kind):
        if item < first_large: return None
        if kind == 'bytes': return bytes(10**6)
        return 'x' * 10**6 if kind == 'text' else ['x' * 10**6]`),
}

/** Returns the item, with a large result now and then, and whether the engine has run the previous item last. */
const DECODE: Record<'node' | 'python', (item: number) => [number, boolean, Buffer | null]> = {
  node: (item) => {
    const isInOrder = item === (Reflect.get(globalThis, 'following') ?? 0)
    Reflect.set(globalThis, 'following', item + 1)
    return [item, isInOrder, item % 5000 === 4321 ? Buffer.alloc(3e6) : null]
  },
  python: python(`
    following = 0
    def decode(item):
        global following
        is_in_order, following = item == following, item + 1
        return [item, is_in_order, bytes(3 * 10**6) if item % 5000 == 4321 else None]`),
}

const countDone = (engines: Engines) => [...engines].reduce((sum, { statistics }) => sum + statistics.done, 0)

for (const language of ['node', 'python'] as const) {
  describeEngines(`a map whose results grow: ${language}`, { language, count: 2 }, (engines) => {
    for (const [kind, ordered] of [
      ['bytes', true],
      ['text', false],
      ['list', true],
    ] as const)
      it(`stops for its reader after about 64 MB for each engine: ${kind}, ordered: ${ordered}`, async () => {
        const before = countDone(engines())
        const options = { args: [SMALL_COUNT, kind], ordered }
        for await (const result of engines().map(
          RENDER[language],
          range(SMALL_COUNT + LARGE_COUNT),
          options,
        )) {
          if (result === null) continue
          await until(() => [...engines()].every(({ busy }) => !busy))
          const largeCount = countDone(engines()) - before - SMALL_COUNT
          ok(largeCount < 250, `${largeCount} results of 1 MB were computed`)
          break
        }
      })

    it('runs each item once, and keeps the order of the results', async () => {
      const before = countDone(engines())
      const results = await engines().map(DECODE[language], range(SMALL_COUNT)).toArray()
      deepEqual(
        results.map(([item]) => item),
        range(SMALL_COUNT),
      )
      equal(countDone(engines()) - before, SMALL_COUNT)
    })
  })

  describeEngines(`the only engine of a map: ${language}`, { language, count: 1 }, (engines) => {
    it('runs the items in order, although some results are large', async () => {
      const results = await engines().map(DECODE[language], range(SMALL_COUNT)).toArray()
      deepEqual(
        results.filter(([, isInOrder]) => !isInOrder),
        [],
      )
    })
  })
}
