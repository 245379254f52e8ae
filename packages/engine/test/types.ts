// Types as programs use them. The compiler checks this file; nothing runs it.

import {
  type Engine,
  EngineDied,
  Engines,
  kwargs,
  module,
  NdArray,
  type OutputLine,
  python,
  type Settled,
  type StartOptions,
  task,
} from '../src/index.ts'

/** Compiles only if both types are the same. */
type Same<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false
function expectType<Expected>() {
  return <Actual>(_value: Actual, ..._same: Same<Actual, Expected> extends true ? [] : [never]): void => {}
}

interface Numpy {
  linspace(start: number, stop: number, ...rest: unknown[]): Float64Array
  linalg: { norm(values: Float64Array): number }
}

export async function nodeEngines(images: AsyncIterable<Uint8Array>): Promise<void> {
  await using engines = await Engines.start()
  const work = module<typeof import('./modules/work.ts')>(new URL('./modules/work.ts', import.meta.url))
  expectType<Float64Array>()(await engines.run(work.scale, new Float64Array(2), 3))
  const size = (image: Uint8Array) => image.length
  for await (const each of engines.map(size, images)) expectType<number>()(each)
  expectType<number[]>()(await engines.map((value: number) => value ** 2, [1, 2, 3]).toArray())
  expectType<string[]>()(await engines.map(async (value: number) => String(value), new Set([1])).toArray())
  for await (const result of engines.map(size, images, { retries: 1, ordered: false }).settled())
    if (result.status === 'fulfilled') expectType<number>()(result.value)
    else if (result.reason instanceof EngineDied)
      console.log(result.index, result.engine.name, result.reason.output)
  // @ts-expect-error: items of a wrong type
  engines.map((value: number) => value ** 2, ['a'])
  // @ts-expect-error: an argument of a wrong type
  void engines.run(work.scale, new Float64Array(2), 'a')
  // @ts-expect-error: an argument too few
  void engines.run(work.scale, new Float64Array(2))
  // @ts-expect-error: no such function
  void engines.run(work.scales)
  // @ts-expect-error: not a function
  void engines.run('code')
}

export async function pythonEngines(): Promise<void> {
  const options: StartOptions = { language: 'python', count: 2, command: '.venv/bin/python' }
  await using pythons = await Engines.start(options)
  const np = module<Numpy>('numpy')
  const line = await pythons.run(np.linspace, 0, 1, kwargs({ num: 5 }))
  expectType<number[]>()(await pythons.map(np.linalg.norm, [line, new Float64Array([3, 4])]).toArray())
  expectType<number>()(
    await pythons.run(python<(radius: number) => number>('lambda radius: 3.14159 * radius ** 2'), 2),
  )
  expectType<NdArray<Float32Array<ArrayBuffer>>>()(new NdArray(new Float32Array(4), [2, 2]))
  // @ts-expect-error: no such language
  await Engines.start({ language: 'ruby' })
  const [first] = pythons
  if (first) await liveEngine(first)
  for (const result of await pythons.each.evaluate<number>('a'))
    console.log(result.engine.name, result.status)
  expectType<Settled<string[]>[]>()(await pythons.inTurn.names())
  expectType<Settled<Float64Array>[]>()(await pythons.each.run(np.linspace, 0, 1))
}

interface Variables {
  a: number
  name: string
}

async function liveEngine(engine: Engine): Promise<void> {
  await engine.set({ a: 5, b: 3 })
  await engine.execute('import math; c = math.hypot(a, b)')
  expectType<number>()(await engine.evaluate<number>('a + b'))
  expectType<unknown>()(await engine.evaluate('a + b'))
  expectType<unknown>()(await engine.get('a'))
  expectType<number>()(await engine.get<number>('a'))
  expectType<Variables>()(await engine.get<Variables>(['a', 'name']))
  expectType<Record<string, unknown>>()(await engine.volatile('d = a', ['d']))
  // @ts-expect-error: no such variable
  await engine.get<Variables>(['b'])
  console.log(await engine.ns.math.sqrt(9))
}

export function inTask(line: OutputLine): void {
  expectType<string | undefined>()(line.task)
  expectType<AbortSignal>()(task().signal)
  task().report({ any: ['value'] })
}
