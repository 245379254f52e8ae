import { deepEqual, equal, rejects } from 'node:assert/strict'
import pTimeout from 'p-timeout'
import { firstValueFrom, from } from 'rxjs'
import type { Engine } from '../../src/index.ts'
import { describeEngines } from '../started.ts'

declare let outer: number

describeEngines('the variables of Node.js engines', { count: 1 }, (engines) => {
  const engine = () => engines().at(0) as Engine
  afterEach(() => engine().clear())

  it('include those from assignments, var and function, but not from let, const and class', async () => {
    const code = 'let y = 5; const c = 1; class K {}; z = y; var v = 2; function f() { return y }'
    await engine().execute(code)
    await engine().execute(code)
    deepEqual(await engine().names(), ['f', 'v', 'z'])
    equal(await engine().ns.f(), 5)
  })

  it('are available to code with a top-level await', async () => {
    await engine().execute("path = await import('node:path'); const gone = 1")
    deepEqual(
      await engine().evaluate("{ sum: a + (await Promise.resolve(2)), path: path.join('a', 'b') } // both", {
        a: 1,
      }),
      {
        sum: 3,
        path: 'a/b',
      },
    )
    deepEqual(await engine().names(), ['a', 'path'])
    await rejects(
      engine().execute("import path from 'node:path'"),
      /Write path = await import\('node:path'\)/,
    )
  })

  it('can shadow built-in globals until they are cleared', async () => {
    await engine().set({ process: 1, task: 2 })
    deepEqual(await engine().names(), ['process', 'task'])
    await engine().clear()
    equal(await engine().evaluate('typeof process.pid + typeof task'), 'numberfunction')
    await rejects(engine().set({ NaN: 1 }), /NaN cannot be a variable/)
    deepEqual(await engine().names(), [])
  })

  it('are accessible through ns, including methods and async functions', async () => {
    await engine().execute(
      'add = async (a, b) => a + b; counter = { count: 5, next() { return ++this.count } }',
    )
    deepEqual(
      [await engine().ns.add(1, 2), await engine().ns.counter.next(), await engine().ns.counter.count],
      [3, 6, 6],
    )
  })

  it('can be given to RxJS and p-timeout through ns', async () => {
    await engine().execute('count = 5; add = (a, b) => a + b')
    const { ns } = engine()
    deepEqual([await firstValueFrom(from(ns.count)), await firstValueFrom(from(ns.add(1, 2)))], [5, 3])
    const expireAtOnce = { setTimeout: queueMicrotask, clearTimeout } as never
    await rejects(pTimeout(ns.count, { milliseconds: 1, customTimers: expireAtOnce }), {
      name: 'TimeoutError',
    })
    equal(await ns.count, 5)
  })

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
})
