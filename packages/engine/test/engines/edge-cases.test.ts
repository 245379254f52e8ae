import { deepEqual, equal, rejects } from 'node:assert/strict'
import { type Engine, python } from '../../src/index.ts'
import { collect, range } from '../items.ts'
import { describeEngines } from '../started.ts'

declare let outer: number

describeEngines('edge cases of a Node.js engine', { count: 1 }, (engines) => {
  const engine = () => engines().at(0) as Engine
  afterEach(() => engine().clear())

  it('has no error for typeof or an assignment of an outer variable', async () => {
    equal(await engines().run(() => typeof outer), 'undefined')
    await engines().run(() => {
      outer = 1
    })
    equal(await engine().get('outer'), 1)
  })

  it('undoes the assignments of volatile, but not its changes inside an object', async () => {
    await engine().set({ list: [1] })
    await engine().volatile('list.push(2); list = null', [])
    deepEqual(await engine().get('list'), [1, 2])
  })

  it('keeps no declarations of code with a top-level await', async () => {
    await engine().execute('await 0; var a = 1; function b() {}; c = 1')
    deepEqual(await engine().names(), ['c'])
  })

  it('sends the first 100 enumerable properties of an error', async () => {
    const createFields = (count: number) => Object.fromEntries(range(count).map((n) => [`key${n}`, n]))
    const fail = (fields: object) => {
      throw Object.assign(Object.defineProperty(new Error('no'), 'hidden', { value: 1 }), fields)
    }
    await rejects(engines().run(fail, createFields(101)), { fields: createFields(100) })
  })

  it("keeps three levels of an error's property", async () => {
    const fail = () => Promise.reject(Object.assign(new Error('no'), { a: [[[{}]]] }))
    await rejects(engines().run(fail), { fields: { a: [[['[Object]']]] } })
  })

  it('reports progress at the end of a map, without a total for an iterator', async () => {
    const reports: unknown[] = []
    for (const items of [[1], [1].values()])
      await engines()
        .map((item: number) => item, items, { progress: ({ done, total }) => reports.push({ done, total }) })
        .toArray()
    deepEqual(reports, [
      { done: 1, total: 1 },
      { done: 1, total: undefined },
    ])
  })

  it('does not stream a string', async () => {
    await rejects(collect(engines().stream(() => 'ab')), /needs a generator/)
  })
})

describeEngines('edge cases of a Python engine', { language: 'python', count: 1 }, (engines) => {
  it('leaves out the private attributes of an error', async () => {
    const fail = python('def fail():\n  error = ValueError()\n  error._a = error.b = 1\n  raise error')
    await rejects(engines().run(fail), { fields: { b: 1 } })
  })

  it("keeps two levels of an error's attribute", async () => {
    const fail = python('def fail():\n  error = ValueError()\n  error.a = [[[1]]]\n  raise error')
    await rejects(engines().run(fail), { fields: { a: [['[1]']] } })
  })

  it('receives -0 as a float', async () => {
    equal(await engines().run(python<(value: number) => string>('repr'), -0), '-0.0')
  })

  it('returns variants of sets, bytes and tuples', async () => {
    const named = '__import__("collections").namedtuple("Point", "x")(1)'
    const values = await engines().run(
      python(`lambda: [frozenset([1]), bytearray(b"a"), memoryview(b"b"), ${named}]`),
    )
    deepEqual(values, [new Set([1]), Buffer.from('a'), Buffer.from('b'), [1]])
  })

  it('does not stream a string, bytes or a dict', async () => {
    for (const value of ['"ab"', 'b"ab"', '{"a": 1}'])
      await rejects(collect(engines().stream(python(`lambda: ${value}`))), /needs a generator/)
  })
})
