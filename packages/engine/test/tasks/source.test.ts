import { deepEqual, equal, match, ok, rejects, throws } from 'node:assert/strict'
import { createRequire } from 'node:module'
import vm from 'node:vm'
import { task } from '@czmq/engine'
import ts from 'typescript'
import { type AnyFunction, TaskError } from '../../src/index.ts'
import { describeEngines } from '../started.ts'

const factor = 3

class Shapes {
  static double(value: number): number {
    return value * 2
  }
  static #secret(value: number): number {
    return value
  }
  static secret(): AnyFunction {
    return Shapes.#secret
  }
  get half(): number {
    return 1
  }
  async later(value: number): Promise<number> {
    return value * 2
  }
  get(value: number): number {
    return value * 2
  }
  'with a name'(value: number): number {
    return value * 2
  }
  [Symbol.toPrimitive](value: number): number {
    return value * 2
  }
}

/** Compiles a function as older projects do. */
function compileForTarget(source: string, target: ts.ScriptTarget): AnyFunction {
  const options = { module: ts.ModuleKind.CommonJS, target, esModuleInterop: true }
  const { outputText } = ts.transpileModule(source, { compilerOptions: options })
  return vm.runInThisContext(`((require) => { const exports = {}; ${outputText}; return exports.default })`)(
    createRequire(import.meta.url),
  )
}

const shapes = new Shapes()
const DOUBLES: Record<string, AnyFunction> = {
  'arrow functions': (value: number) => value * 2,
  'arrow functions named like an accessor': vm.runInThisContext('get => get * 2'),
  'async functions': async (value: number) => (await Promise.resolve(value)) * 2,
  functions: function named(value: number): number {
    return value > 100 ? named(value - 1) : value * 2
  },
  'functions with default values': (value: number, by = { two: 2 }.two) => value * by,
  'functions with functions and classes inside': (value: number) => {
    class Twice {
      by = 2
    }
    const inner = (each: number) => each * new Twice().by
    return inner(value)
  },
  'static methods': Shapes.double,
  'async methods': shapes.later,
  'methods named get': shapes.get,
  'methods with any name': shapes['with a name'],
  'methods whose name is a symbol': shapes[Symbol.toPrimitive],
  'functions that import': async (value: number) =>
    (await import('node:path')).join('a', 'b').length - 3 + value * 2,
  'async functions compiled for ES2016 and CommonJS': compileForTarget(
    `export default async (value: number, { a, ...rest } = { a: 1, by: 2 }) => {
      const { default: path } = await import('node:path')
      return path.join('a').length * value * rest.by
    }`,
    ts.ScriptTarget.ES2016,
  ),
}

const UNSENDABLE_FUNCTIONS: Record<string, [AnyFunction, RegExp]> = {
  'native functions': [
    Math.sqrt,
    /^sqrt cannot run in an engine: it is native or bound, .*\(value\) => Math\.sqrt/,
  ],
  'bound functions': [(() => 1).bind(null), /^This function cannot run in an engine: it is native or bound/],
  getters: [
    Object.getOwnPropertyDescriptor(Shapes.prototype, 'half')?.get as AnyFunction,
    /is a getter or setter/,
  ],
  'private methods': [Shapes.secret(), /is a private method/],
  'not functions': ['x => x' as never, /^A task must be a function, not string/],
}

describeEngines('functions that are sent as source', { count: 1, output: 'ignore' }, (engines) => {
  for (const [name, double] of Object.entries(DOUBLES))
    it(`can be ${name}`, async () => equal(await engines().run(double as (value: number) => number, 21), 42))

  for (const [name, [refused, message]] of Object.entries(UNSENDABLE_FUNCTIONS))
    it(`are rejected before sending if they are ${name}`, async () => {
      await rejects(engines().run(refused), { name: 'TypeError', message })
      throws(() => engines().map(refused as () => unknown, [1]), { name: 'TypeError', message })
    })

  it('can be classes, which are called with new', async () => {
    class Row extends Array<number> {}
    deepEqual(await engines().run(Row as unknown as AnyFunction, ...([1, 2] as never[])), [1, 2])
  })

  it('cannot return generators, and the error suggests an alternative', async () => {
    const values = function* () {
      yield 1
    }
    await rejects(
      engines().run(values),
      /^TypeError: result is .*Generator, .*Make an array of its values first/,
    )
  })

  it('fail with an error that names a missing closure variable', async () => {
    const message =
      /^factor is not defined in the engine.*Pass factor as an argument, define it first with set\({ factor }\)/
    const scaled = (value: number) => value * factor
    await rejects(engines().run(scaled, 1), { name: 'TaskError', type: 'ReferenceError', message })
    await rejects(
      engines().run(async (value: number) => value * factor, 1),
      { message },
    )
    await rejects(engines().map(scaled, [1, 2]).toArray(), { message })
    await engines().each.set({ factor: 5 })
    equal(await engines().run(scaled, 2), 10)
  })

  it('fail with an error that explains a missing import, even if a compiler renamed it', async () => {
    const resized = compileForTarget(
      "import { basename } from 'node:path'\nexport default (value) => basename(value)",
      ts.ScriptTarget.ES2022,
    )
    const message = /^node_path_1 is not defined .*It is imported by the enclosing file, so import it inside/
    await rejects(engines().run(resized), { type: 'ReferenceError', message })
  })

  it('throw errors that include the stack, the causes and the item index', async () => {
    const failing = (value: number) => {
      if (value === 1)
        throw Object.assign(new RangeError('too much', { cause: new Error('full') }), { code: 'E_FULL' })
    }
    const error = await engines()
      .map(failing, [0, 1])
      .toArray()
      .catch((error: unknown) => error)
    ok(error instanceof TaskError)
    deepEqual([error.type, error.message, error.code], ['RangeError', 'too much', 'E_FULL'])
    match(
      error.stack ?? '',
      /^RangeError: too much\n.*\[cause\]: Error: full\n.*in the engine node-\d+ for item 1, called\n.*source\.test/s,
    )
  })

  it("kill their engine with an uncaught exception, and EngineDied includes the exception's message", async () => {
    const failing = async () => {
      setTimeout(() => {
        throw new RangeError('too late')
      }, 0)
      await new Promise(() => {})
    }
    const message = /^The engine node-\d+ ended with exit code 1 during failing: RangeError: too late$/
    await rejects(engines().run(failing), { name: 'EngineDied', message, output: /RangeError: too late\n/ })
  })

  it('fail with installation advice if a package is missing', async () => {
    const missing = () => import('no-such-package' as string)
    await rejects(
      engines().run(missing),
      /cannot find the package no-such-package from .*npm install no-such-package/,
    )
  })

  it('can throw frozen errors', async () => {
    const fail = () => {
      throw Object.freeze(new ReferenceError('a is not defined'))
    }
    await rejects(engines().run(fail), { name: 'TaskError', message: 'a is not defined' })
  })

  it('can call task()', async () => {
    const reports: unknown[] = []
    const reporting = engines().with({ report: (value) => reports.push(value) })
    const isAborted = await reporting.run(() => {
      task().report({ done: 0.5 })
      return task().signal.aborted
    })
    deepEqual([isAborted, reports], [false, [{ done: 0.5 }]])
    throws(() => task(), /outside of a task/)
  })

  it('can be recreated in each iteration of a loop', async () => {
    const sizes = []
    for (let round = 0; round < 3; round++)
      sizes.push(await engines().run((value: number) => value + 1, round))
    deepEqual(sizes, [1, 2, 3])
  })
})
