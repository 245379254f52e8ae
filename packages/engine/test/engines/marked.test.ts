import { deepEqual, equal, throws } from 'node:assert/strict'
import { float, kwargs, python, tuple } from '../../src/index.ts'
import { describeEngines } from '../started.ts'

type UntypedFunction = (...args: unknown[]) => unknown

describeEngines('float() and tuple() in Python', { language: 'python', count: 1 }, (engines) => {
  const show = python<UntypedFunction>('lambda *args, **named: repr([*args, *named.values()])')

  it('keep their types at any depth', async () => {
    const values = [
      1,
      float(1),
      float(-0),
      float(0.5),
      float(2 ** 60),
      tuple([]),
      tuple([float(2), tuple([[3]])]),
    ]
    equal(
      await engines().run(show, ...values, kwargs({ grid: { share: [float(1)] } })),
      "[1, 1.0, -0.0, 0.5, 1.152921504606847e+18, (), (2.0, ([3],)), {'share': [1.0]}]",
    )
    equal(await engines().run(show, new Set([tuple([1, [2]])])), '[{(1, (2,))}]')
  })

  it('keep their types as map items, as args and in starmap', async () => {
    const items = [float(1), tuple([1])].values()
    deepEqual(
      await engines()
        .map(show, items, { args: [tuple([float(2)])] })
        .toArray(),
      ['[1.0, (2.0,)]', '[(1,), (2.0,)]'],
    )
    deepEqual(
      await engines()
        .starmap(show, [tuple([1, float(2)])])
        .toArray(),
      ['[1, 2.0]'],
    )
  })
})

describeEngines('float() and tuple() in Node.js', { count: 1 }, (engines) => {
  it('arrive as a number and an array', async () => {
    deepEqual(await engines().run((...args: unknown[]) => args, float(1), tuple([2])), [1, [2]])
    equal(JSON.stringify([float(1), tuple([2])]), '[1,[2]]')
  })

  it('reject values of the wrong type', () => {
    throws(() => float('1' as never), /float\(\) takes a number/)
    throws(() => kwargs(new Map([['a', 1]]) as never), /Convert a Map/)
    throws(() => tuple(1 as never), /tuple\(\) takes an array/)
  })
})
