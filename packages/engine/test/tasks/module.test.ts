import { deepEqual, equal, rejects, throws } from 'node:assert/strict'
import { type AnyFunction, module } from '../../src/index.ts'
import type * as Shapes from '../modules/shapes.ts'
import { describeEngines } from '../started.ts'

const SHAPES = new URL('../modules/shapes.ts', import.meta.url)
const COMMONJS_MODULE = new URL('../modules/old.cjs', import.meta.url)

describeEngines('module() functions in Node.js engines', { count: 1 }, (engines) => {
  const shapes = module<typeof Shapes>(SHAPES)

  it("keep their module's imports and variables, and their receiver (this)", async () => {
    equal(await engines().run(shapes.deep.er.centimetres, 2), 200)
    equal(await engines().run(shapes.deep.scaled, 2), 6)
  })

  it('can be a default export or a class', async () => {
    equal(await engines().run(shapes.default, 1), 2)
    equal(await engines().run(module<typeof Shapes.default>(SHAPES), 1), 2)
    deepEqual(await engines().run(shapes.Row as unknown as AnyFunction, ...([1, 2] as never[])), [1, 2])
  })

  it('are found in the .ts file if the .js file is missing, and vice versa', async () => {
    equal(await engines().run(module<typeof Shapes.default>(new URL('shapes.js', SHAPES)), 1), 2)
    equal(await engines().run(module<(value: number) => number>(new URL('old.cts', COMMONJS_MODULE)), 1), 2)
  })

  it('can call task()', async () => {
    const reports: unknown[] = []
    equal(
      await engines()
        .with({ report: (value) => reports.push(value) })
        .run(shapes.reported, 5),
      false,
    )
    deepEqual(reports, [5])
  })

  it('can come from CommonJS modules, packages and built-in modules', async () => {
    const old = module<{ (value: number): number; twice(value: number): number }>(COMMONJS_MODULE)
    deepEqual([await engines().run(old, 1), await engines().run(old.twice, 4)], [2, 8])
    const path = module<typeof import('node:path')>('node:path')
    equal(await engines().run(path.posix.basename, 'a/b'), 'b')
    const esbuild = module<typeof import('esbuild')>('esbuild')
    equal((await engines().run(esbuild.transform, 'let a: 1', { loader: 'ts' })).code, 'let a;\n')
  })

  it('fail with an error that names a missing package or export', async () => {
    const missing = module<Record<string, AnyFunction>>('no-such-package')
    await rejects(
      engines().run(missing.f as AnyFunction),
      /cannot find the package no-such-package .*npm install/,
    )
    const shapes = module<Record<string, AnyFunction>>(SHAPES)
    await rejects(engines().run(shapes.f as AnyFunction), /shapes\.ts has no function f\. It exports: .*deep/)
    const file = module<Record<string, AnyFunction>>('./none.js')
    await rejects(
      engines().run(file.f as AnyFunction),
      /There is no file .*none\.js.*new URL\('\.\/none\.js', import\.meta\.url\)/,
    )
  })

  it('cannot be called in the program', () => {
    throws(() => shapes.default(1), /can only run in an engine\. Call it with engines\.run\(…\)/)
    for (const wrong of ['', 5, 'https://example.com/a.js'])
      throws(() => module(wrong as string), /^TypeError: module\(\) takes/)
  })
})

describeEngines('module() functions in Python engines', { language: 'python', count: 1 }, (engines) => {
  it('can be nested functions and classes', async () => {
    const os = module<{ path: { basename(path: string): string } }>('os')
    equal(await engines().run(os.path.basename, 'a/b'), 'b')
    const { Fraction } = module<{ Fraction: { from_float(value: number): unknown } }>('fractions')
    await rejects(engines().run(Fraction.from_float, 0.5), /^TypeError: result is a Fraction/)
    const fft = module<{ size(values: number[]): number }>(new URL('../modules/fft.py', import.meta.url))
    equal(await engines().run(fft.size, [1, 2]), 2)
  })

  it('fail with an error that names a missing module or attribute', async () => {
    const missing = module<Record<string, AnyFunction>>('no_such_package')
    await rejects(
      engines().run(missing.f as AnyFunction),
      /No module named 'no_such_package' in .*python.* -m pip install/,
    )
    await rejects(
      engines().run(module<Record<string, AnyFunction>>('math').f as AnyFunction),
      /'math' has no attribute 'f'/,
    )
  })

  it('are rejected if they come from a JavaScript file', async () => {
    await rejects(engines().run(module<typeof Shapes>(SHAPES).default, 1), /^TypeError: .* is in JavaScript/)
  })
})
