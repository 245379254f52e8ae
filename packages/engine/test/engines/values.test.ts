// Tests round trips of values through an engine.

import assert, { deepStrictEqual, rejects } from 'node:assert/strict'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { type AnyFunction, type Engines, NdArray, python, type TaskError } from '../../src/index.ts'
import { describeEngines, HAS_NUMPY } from '../started.ts'

type IdentityFunction = (value: unknown) => unknown

/** Values that Python has, too. */
const SHARED_VALUES: Record<string, unknown> = {
  numbers: [0, -0, 0.1, 1e300, 5e-324, Number.MAX_SAFE_INTEGER, Number.NaN, Number.NEGATIVE_INFINITY],
  'large numbers, without converting them to bigint': [2 ** 53, -(2 ** 60), 1e20, 1e21],
  bigint: [2n ** 80n, -(2n ** 80n)],
  'strings of any characters': ['', 'ä😀', '\0', '\u2028', 'half of a pair: \ud83d'],
  'booleans and null': [true, false, null],
  'lists and objects': { a: [[], {}, { 'a key': [{ $: 1 }, { $: ['undefined'] }] }] },
  'dates from the year 1 on': [new Date(0), new Date(1_700_000_000_001), new Date('0001-01-01T00:00:00Z')],
  'maps and sets': [
    new Map<unknown, unknown>([
      [1, { a: 1 }],
      [[1, [2]], 2],
    ]),
    new Set([1, 'a', null]),
  ],
  bytes: [Buffer.from([0, 255]), Buffer.alloc(0), Buffer.alloc(300_000, 7)],
  'arrays of numbers': [
    ...[new Float64Array([1.5, -0, Number.NaN]), new Float32Array([0.5]), new Int8Array([-1])],
    ...[new Int16Array([-1]), new Int32Array([-1]), new Uint16Array([1]), new Uint32Array([2 ** 32 - 1])],
    ...[new BigInt64Array([-5n]), new BigUint64Array([2n ** 63n]), new Float64Array(0)],
  ],
  subarrays: new Float64Array([1, 2, 3, 4]).subarray(1, 3),
  'large arrays': new Float64Array(200_000).fill(0.5),
}

const MATRICES = [
  new NdArray(new Float64Array([1, 2, 3, 4, 5, 6]), [2, 3]),
  new NdArray(new Int32Array(0), [0, 3]),
  new NdArray(new Float32Array([1]), []),
]

/** Values that Python has no type for, each with the value that is returned instead. */
const CONVERTED_VALUES: Record<string, [before: unknown, after: unknown]> = {
  undefined: [[undefined], [null]],
  'small bigints': [5n, 5],
  'maps with strings as keys': [new Map([['a', 1]]), { a: 1 }],
  'invalid dates': [new Date(Number.NaN), null],
}

function itRoundTrips(values: Record<string, unknown>, engines: () => Engines, same: AnyFunction): void {
  for (const [name, value] of Object.entries(values))
    it(`round-trips ${name}`, async () =>
      deepStrictEqual(await engines().run(same as IdentityFunction, value), value))
}

function itRejectsUnsupportedValues(language: 'node' | 'python', engines: () => Engines): void {
  const refusal = { name: 'TypeError', message: /^result\.rows\[1\] is an? / }
  const code = language === 'node' ? '({ rows: [0, () => 1] })' : '{"rows": [0, object()]}'

  it('rejects an unsupported argument before sending it', async () => {
    const run = engines().run(
      python('f') as AnyFunction,
      ...([1, { rows: [0, { callback() {} }] }] as never[]),
    )
    await rejects(run, {
      name: 'TypeError',
      message: /^argument 2\.rows\[1\]\.callback is the function callback/,
    })
    await rejects(
      engines()
        .at(0)
        ?.set({ rows: [Symbol('a')] }) ?? assert.fail(),
      /^TypeError: values\.rows\[0\] is a symbol/,
    )
  })

  it('sends a snapshot of an array that the program modifies after the call', async () => {
    const first =
      language === 'node'
        ? (array: Float64Array) => array[0]
        : python<(array: Float64Array) => number>('lambda array: array[0]')
    for (const length of [10, 100_000]) {
      const array = new Float64Array(length).fill(1)
      const sent = engines().run(first, array)
      array.fill(2)
      deepStrictEqual(await sent, 1)
    }
  })

  it('rejects an unsupported result', async () => {
    await rejects(engines().at(0)?.evaluate(code) ?? assert.fail(), refusal)
  })

  it('fails only the map items with an unsupported input or result', async () => {
    const same =
      language === 'node'
        ? (each: unknown) => (each === 5 ? new URL('a:b') : 1)
        : python<IdentityFunction>('lambda each: object() if each == 5 else 1')
    const items = Array.from({ length: 300 }, (_, index) => (index === 7 ? [Symbol('a')] : index))
    const failed: string[] = []
    for await (const each of engines()
      .map(same as IdentityFunction, items)
      .settled())
      if (each.status === 'rejected')
        failed.push(`${each.index} ${each.engine.name}: ${(each.reason as TaskError).message}`)
    deepStrictEqual(
      failed.map((line) => line.replace(/ which.*/, '').replace(/\S+-\d+/, 'engine')),
      [
        `5 engine: result is an ${language === 'node' ? 'object of the class URL' : 'object'},`,
        '7 engine: item 7[0] is a symbol,',
      ],
    )
  })
}

function itSendsNumpy(engines: () => Engines): void {
  const evaluated = (code: string) => engines().run(python(`lambda: (np := __import__('numpy'), ${code})[1]`))

  itRoundTrips({ matrices: MATRICES }, engines, python('lambda value: value'))

  it('passes writable numpy arrays', async () => {
    const changed = python<(values: Float64Array) => Float64Array>(
      'def f(values):\n  values *= 2\n  return values',
    )
    deepStrictEqual(await engines().run(changed, new Float64Array([1, 2])), new Float64Array([2, 4]))
  })

  const results: Record<string, unknown> = {
    'np.float64(0.5)': 0.5,
    'np.int32(7)': 7,
    'np.arange(3)': new BigInt64Array([0n, 1n, 2n]),
    'np.arange(6)[::2] * 0.5': new Float64Array([0, 1, 2]),
    "np.array([1.5], '>f8')": new Float64Array([1.5]),
    'np.array([True, False])': new Uint8Array([1, 0]),
    'np.arange(4.0).reshape(2, 2).T': new NdArray(new Float64Array([0, 2, 1, 3]), [2, 2]),
  }
  for (const [code, result] of Object.entries(results))
    it(`returns ${code}`, async () => deepStrictEqual(await evaluated(code), result))
}

describeEngines('values in Node.js engines', { count: 1 }, (engines) => {
  const same: IdentityFunction = (value) => value
  itRoundTrips(SHARED_VALUES, engines, same)
  itRoundTrips(
    { matrices: MATRICES, undefined, 'maps of objects': new Map([[{ a: 1 }, new Uint8Array(3)]]) },
    engines,
    same,
  )
  itRejectsUnsupportedValues('node', engines)
})

for (const [title, args] of [
  ['values of Python engines', []],
  ['values of Python engines without numpy', ['-S']],
] as const)
  describeEngines(title, { language: 'python', count: 1, args }, (engines) => {
    const same = python<IdentityFunction>('lambda value: value')
    itRoundTrips(SHARED_VALUES, engines, same)
    for (const [name, [before, after]] of Object.entries(CONVERTED_VALUES))
      it(`converts ${name}`, async () => deepStrictEqual(await engines().run(same, before), after))

    if (args.length === 0) {
      itRejectsUnsupportedValues('python', engines)
      describeWith('numpy', HAS_NUMPY, 'with numpy', () => itSendsNumpy(engines))
    } else
      it('rejects a matrix without numpy, and explains how to install it', () =>
        rejects(engines().run(same, MATRICES), /needs numpy.*pip install numpy/))
  })

describeEngines('a Python engine', { language: 'python', count: 1 }, (engines) => {
  it('receives -0 as a float', async () => {
    assert.equal(await engines().run(python<(value: number) => string>('repr'), -0), '-0.0')
  })

  it('returns variants of sets, bytes and tuples', async () => {
    const named = '__import__("collections").namedtuple("Point", "x")(1)'
    const values = await engines().run(
      python(`lambda: [frozenset([1]), bytearray(b"a"), memoryview(b"b"), ${named}]`),
    )
    deepStrictEqual(values, [new Set([1]), Buffer.from('a'), Buffer.from('b'), [1]])
  })
})
