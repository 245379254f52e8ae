import { deepEqual, equal, rejects, throws } from 'node:assert/strict'
import { kwargs, python } from '../../src/index.ts'
import { describeEngines } from '../started.ts'

type Double = (value: number) => number

const DOUBLES = {
  'a lambda': 'lambda value: value * 2',
  'an expression that evaluates to a function': '__import__("functools").partial(int.__mul__, 2)',
  'a def': 'def double(value):\n  return value * 2',
  'an indented def, as in a template string': `
    import math

    def half(value):
        return value / 2

    def double(value):
        return math.floor(half(value) * 4)
  `,
  'an async def': 'async def double(value):\n  return value * 2',
  'a class, which is instantiated':
    'class Double(int):\n  def __new__(cls, value):\n    return int.__new__(cls, value * 2)',
}

describeEngines('functions in Python', { language: 'python', count: 1 }, (engines) => {
  for (const [name, source] of Object.entries(DOUBLES))
    it(`can be ${name}`, async () => equal(await engines().run(python<Double>(source), 21), 42))

  it('accept named arguments through kwargs(), which must come last', async () => {
    const named = python<(value: number, options?: never) => number[]>(
      'def f(a, b=0, *, c=0): return [a, b, c]',
    )
    deepEqual(await engines().run(named, 1, kwargs({ c: 3 })), [1, 0, 3])
    await rejects(
      engines().run(named, kwargs({ a: 3 }), 1 as never),
      /^TypeError: kwargs\(\) must be the last argument/,
    )
    throws(() => kwargs(5 as never), /^TypeError: kwargs\(\) takes an object/)
  })

  it('can be variable names, which are looked up on each call', async () => {
    const scale = python<Double>('scale')
    await engines().each.execute('def scale(value): return value * 2')
    equal(await engines().run(scale, 3), 6)
    await engines().each.execute('def scale(value): return value * 3')
    deepEqual(await engines().map(scale, [3, 4]).toArray(), [9, 12])
    equal(await engines().run(python<(text: string) => number>('str.__len__'), 'four'), 4)
  })

  it('reject with the Python exception', async () => {
    const failing = python<() => void>('def f(): raise ValueError("no")')
    await rejects(engines().run(failing), { name: 'TaskError', type: 'ValueError', message: 'no' })
  })

  it('are rejected if the source is not callable', async () => {
    for (const wrong of ['', 5])
      throws(() => python(wrong as string), /^TypeError: python\(\) takes the source/)
    throws(() => python<Double>('lambda value: value')(1), /A Python function can only run in an engine/)
    await rejects(engines().run(python('5')), /python\(\) needs a function/)
    await rejects(engines().run(python('def f(: pass')), { type: 'SyntaxError' })
    await rejects(
      engines().run((value: number) => value, 1),
      /is in JavaScript, which none of these engines runs/,
    )
  })
})
