// Each call of a map sees the `args` that the program has passed.

import { deepEqual, equal, ok, rejects } from 'node:assert/strict'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { Engines, kwargs, python, Table } from '../../src/index.ts'
import { describeBoth, describeWithPython } from '../failures/tasks.ts'
import { describeEngines, hasPackage } from '../started.ts'

// biome-ignore lint/suspicious/noExplicitAny: the tasks take values of many shapes
type Work = (item: any, ...args: any[]) => unknown

const TASKS: Record<
  'node' | 'python',
  Record<'add' | 'addNested' | 'addLate' | 'identify' | 'hang', Work>
> = {
  node: {
    add: (amount, ...lists) => (lists.at(-1)[0] += amount),
    addNested: (amount, { inner }) => (inner.list[0] += amount),
    addLate: (amount, list) => (list[0] += amount === 5 ? 1 : 0),
    identify: (_, list) => {
      const seen = globalThis as { list?: unknown }
      seen.list ??= list
      return seen.list === list
    },
    hang: () => new Promise(() => {}),
  },
  python: {
    add: python('def add(amount, *lists):\n  lists[-1][0] += amount\n  return int(lists[-1][0])'),
    addNested: python(
      "def add(amount, outer):\n  outer['inner']['list'][0] += amount\n  return int(outer['inner']['list'][0])",
    ),
    addLate: python('def add(amount, values):\n  values[0] += amount == 5\n  return int(values[0])'),
    identify: python(
      'seen = []\ndef identify(_, values):\n  seen.append(values)\n  return seen[0] is values',
    ),
    hang: python('lambda _: __import__("time").sleep(1000)'),
  },
}

const LARGE = 2000
const ITEMS = Array.from({ length: 300 }, (_, index) => index + 1)
const SUMS = ITEMS.map((item) => 100 + item)
const CHANGED = { code: 'CZMQ_ENGINE_CHANGED_ARGS', message: /has changed args\[0\].*copy what it changes/ }
const createList = (length: number) => Array<number>(length).fill(100)

for (const language of ['node', 'python'] as const)
  for (const concurrency of [1, 3])
    describeEngines(
      `args in ${language}, with concurrency ${concurrency}`,
      { language, count: 1, concurrency },
      (engines) => {
        const { add, addNested, addLate, identify } = TASKS[language]
        const map = (work: Work, ...args: unknown[]) => engines().map(work, ITEMS, { args }).toArray()

        // Python's threads can start a second call before the first has changed anything
        for (const length of language === 'python' && concurrency > 1 ? [1] : [1, LARGE])
          it(`are as passed for each call that changes ${length} values`, async () => {
            for (const list of [createList(length), Float64Array.from(createList(length))]) {
              deepEqual(await map(add, list), SUMS)
              deepEqual(await map(addNested, { inner: { list } }), SUMS)
              const pairs = ITEMS.map((item) => [item])
              deepEqual(
                await engines()
                  .starmap(add, pairs, { args: [list] })
                  .toArray(),
                SUMS,
              )
            }
          })

        it('are copied if they are small, even beside a large one and after a late change', async () => {
          deepEqual(await map(add, createList(LARGE), 'text', [100]), SUMS)
          deepEqual(
            await map(addLate, [100]),
            ITEMS.map((item) => (item === 5 ? 101 : 100)),
          )
        })

        it('are shared if they are large and no call changes them', async () => {
          const table = [
            ...createList(LARGE),
            { a: Number.NaN, b: new Date(0), c: new Set([1]), d: new Map([[1, [2]]]) },
          ]
          deepEqual(new Set(await map(identify, table)), new Set([true]))
        })

        it('fail the map if a later call changes a large one, which works with a copy', async () => {
          await rejects(map(addLate, createList(LARGE)), CHANGED)
          await rejects(map(addLate, Float64Array.from(createList(LARGE))), CHANGED)
          const copying: Work =
            language === 'node'
              ? (amount, list) => list.with(0, amount)[0]
              : python('lambda amount, values: [amount, *values[1:]][0]')
          deepEqual(await map(copying, createList(LARGE)), ITEMS)
        })
      },
    )

describeBoth('a late change of large args', (language) => {
  const { addLate, hang } = TASKS[language]
  const options = { args: [createList(LARGE)] }

  it('is reported although the process is replaced before the map ends', async () => {
    await using engines = await Engines.start({ language, count: 1, maxTasks: 6 })
    await rejects(engines.map(addLate, ITEMS.slice(0, 8), options).toArray(), CHANGED)
  })

  it('is looked for without waiting for a later, endless task', async () => {
    await using engines = await Engines.start({ language, count: 1 })
    const results = engines.map(addLate, [1, 2, 3], options)[Symbol.asyncIterator]()
    for (let count = 0; count < 3; count++) await results.next()
    engines.run(hang, 0).catch(() => {})
    equal((await results.next()).done, true)
  })
})

describeEngines('large args beside other calls', { count: 1 }, (engines) => {
  // The text is compared at once, but its size allows only about one comparison a second
  const options = { args: [[...createList(LARGE), 'x'.repeat(10_000_000)]], window: 2 }
  const items = ITEMS.slice(0, 30)
  const countReads: Work = (item, list) => {
    const counter = globalThis as unknown as { reads: number }
    if (item === 1) counter.reads = 0
    const get = () => {
      counter.reads++
      return 100
    }
    if (item === 2) Object.defineProperty(list, 0, { get })
  }

  const calls = {
    set: () => engines().each.set({ best: 1 }),
    evaluate: () => engines().each.evaluate('1'),
    map: () =>
      engines()
        .map((a: number, b: number) => a + b, [1], { args: [2] })
        .toArray(),
  }
  for (const [name, call] of Object.entries(calls))
    it(`are not compared again for each ${name} in the loop`, async () => {
      const start = performance.now()
      for await (const _ of engines().map(countReads, items, options)) await call()
      const seconds = (performance.now() - start) / 1000
      const reads = (await engines().at(0)?.evaluate<number>('reads')) ?? 0
      ok(reads >= 1 && reads <= 3 + seconds, `${reads} comparisons in ${seconds} s`)
    })

  it('are compared before an endless task that follows such calls and the last result', async () => {
    await using own = await Engines.start({ count: 1 })
    let count = 0
    for await (const _ of own.map(countReads, items, options))
      if (++count < items.length) await own.each.evaluate('1')
      else own.run(TASKS.node.hang, 0).catch(() => {})
    equal(count, items.length)
  })
})

describeWithPython('args in Python', () => {
  it('are as passed if they are named', async () => {
    await using engines = await Engines.start({ language: 'python', count: 1 })
    const add = python<Work>('def add(amount, values):\n  values[0] += amount\n  return values[0]')
    for (const length of [1, LARGE])
      deepEqual(
        await engines.map(add, ITEMS, { args: [kwargs({ values: createList(length) })] }).toArray(),
        SUMS,
      )
  })

  it('follow an item of named arguments', async () => {
    await using engines = await Engines.start({ language: 'python', count: 1 })
    const add = python<Work>('def add(values, amount=0):\n  values[0] += amount\n  return values[0]')
    const items = [kwargs({}), ...ITEMS.map((amount) => kwargs({ amount }))]
    deepEqual(await engines.map(add, items, { args: [[100]] }).toArray(), [100, ...SUMS])
  })

  describeWith('pandas', hasPackage('pandas'), 'with pandas', () => {
    it('are as passed if they are tables, and keep the zones of their times', async () => {
      await using engines = await Engines.start({ language: 'python', count: 1 })
      const drop = python<Work>(
        'def drop(_, frame):\n  frame.drop(index=0, inplace=True)\n  return len(frame)',
      )
      const group = python<Work>("lambda _, frame: len(frame.groupby('name').a.sum())")
      for (const length of [2, LARGE]) {
        const args = [
          new Table({
            a: createList(length),
            name: Array(length).fill('x'),
            at: Array(length).fill(new Date(0)),
          }),
        ]
        deepEqual(await engines.map(drop, [1, 2, 3], { args }).toArray(), Array(3).fill(length - 1))
        deepEqual(await engines.map(group, [1, 2, 3], { args }).toArray(), [1, 1, 1])
      }

      const time = await engines.run(
        python<Work>("lambda _: __import__('pandas').Timestamp('2020-01-01', tz='Asia/Tokyo')"),
        0,
      )
      const zones = await engines
        .map(python<Work>('lambda _, time: str(time.tz)'), [1, 2], { args: [time] })
        .toArray()
      deepEqual(zones, ['Asia/Tokyo', 'Asia/Tokyo'])
    })
  })
})
