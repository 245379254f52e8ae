import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { temporaryFolder } from '../../../../test/helpers/folder.ts'
import { NdArray } from '../../src/message/nd-array.ts'
import { HAS_NUMPY, HAS_PYTHON } from '../started.ts'
import { PythonEngine } from './python-engine.ts'

const LARGE_ARRAY = new Float64Array(100_000).map((_, index) => index / 3)

/** Each entry has a value, its Python repr, and the value that is returned if it differs. */
const VALUES: readonly (readonly [value: unknown, python: string, back?: unknown])[] = [
  [null, 'None'],
  [undefined, 'None', null],
  [true, 'True'],
  [42, '42'],
  [2.5, '2.5'],
  [-0, '-0.0'],
  [Number.NaN, 'nan'],
  [Number.NEGATIVE_INFINITY, '-inf'],
  [2n ** 70n, String(2n ** 70n)],
  ['é\n"\ud800', `'é\\n"\\ud800'`],
  [[1, [Number.NaN, 'a'], {}], "[1, [nan, 'a'], {}]"],
  [{ a: 1, b: { c: [undefined] } }, "{'a': 1, 'b': {'c': [None]}}", { a: 1, b: { c: [null] } }],
  [
    { $: ['int', '5'], b: new Date(0) },
    "{'$': ['int', '5'], 'b': datetime.datetime(1970, 1, 1, 0, 0, tzinfo=datetime.timezone.utc)}",
  ],
  [
    new Date(1_700_000_000_123),
    'datetime.datetime(2023, 11, 14, 22, 13, 20, 123000, tzinfo=datetime.timezone.utc)',
  ],
  [new Date(Number.NaN), 'None', null],
  [
    new Map<unknown, unknown>([
      [1, 'a'],
      [2.5, { b: 1 }],
    ]),
    "{1: 'a', 2.5: {'b': 1}}",
  ],
  [new Map<unknown, unknown>([[[1, 2], 'a']]), "{(1, 2): 'a'}"],
  [new Set([1]), '{1}'],
  [Buffer.from('ab\0'), "b'ab\\x00'"],
  [Buffer.alloc(0), "b''"],
]

describeWith('python3', HAS_PYTHON, 'values of a Python engine', () => {
  let engine: PythonEngine
  before(async () => {
    engine = await PythonEngine.start()
  })
  after(() => engine.close())

  it('arrive as the matching Python types, and round-trip', async () => {
    for (const [value, python, ...back] of VALUES) {
      assert.equal(await engine.run('repr', value), python)
      assert.deepEqual(await engine.run('lambda x: x', value), back.length === 0 ? value : back[0])
    }
  })

  it('are sent as their base type if they subclass a built-in type', async () => {
    const code = `
      import collections, enum, datetime
      class Colour(enum.IntEnum): RED = 3
      class Name(str, enum.Enum): A = 'a'
      Row = collections.namedtuple('Row', 'a b')
      value = [Colour.RED, Name.A, Row(1, 2), collections.OrderedDict(x=frozenset([1])), {Name.A: 1}, {True: 2}]
      value += [datetime.datetime(2024, 1, 1, tzinfo=datetime.timezone(datetime.timedelta(hours=1))), bytearray(b'a')]
    `
    await engine.execute(code)
    assert.deepEqual(await engine.evaluate('value'), [
      ...[3, 'a', [1, 2], { x: new Set([1]) }, { a: 1 }, new Map([[true, 2]])],
      ...[new Date('2023-12-31T23:00:00Z'), Buffer.from('a')],
    ])
  })

  it('can be nested 500 levels deep, but not deeper, and cannot be circular', async () => {
    const nested = (depth: number): unknown => (depth === 0 ? new Date(0) : [nested(depth - 1)])
    assert.deepEqual(await engine.run('lambda x: [[x]]', nested(497)), nested(499))
    await engine.execute(
      'value = {}\nvalue["a b"] = [value]\ndeep = 1\nfor _ in range(501): deep = [deep, 10**20]',
    )
    const tooDeep = {
      type: 'TypeError',
      travel: true,
      message: /is nested deeper than 500 levels, or contains itself/,
    }
    await assert.rejects(engine.evaluate('value'), tooDeep)
    await assert.rejects(engine.evaluate('deep'), tooDeep)
  })

  it('are reported with their path if they cannot be sent', async () => {
    await engine.execute(
      'class DataFrame: pass\nvalue = {"rows": [1, 2, 3, DataFrame()], "a b": {"__proto__": 1}}',
    )
    const message =
      'result.rows[3] is a DataFrame, which cannot leave the engine. Keep it in a variable, and return only the parts that you need'
    await assert.rejects(engine.evaluate('value'), { type: 'TypeError', travel: true, message })
    await assert.rejects(engine.evaluate('{"a b": value["a b"]}'), {
      travel: true,
      message: /^result\['a b'\] has the key/,
    })
    await assert.rejects(engine.evaluate('(each for each in [])'), {
      travel: true,
      message: /^result is a generator/,
    })
  })
})

describeWith('numpy', HAS_NUMPY, 'arrays of a Python engine with numpy', () => {
  let engine: PythonEngine
  before(async () => {
    engine = await PythonEngine.start()
  })
  after(() => engine.close())

  it('arrive as writable numpy arrays, even before numpy is imported', async () => {
    const change = 'def f(a):\n  a[:] = a[::-1].copy()\n  return [str(a.dtype), a.shape, a]'
    for (const [array, dtype] of [
      [new Float64Array([1, 2]), 'float64'],
      [new Float32Array([1, 2]), 'float32'],
      [new Int8Array([1, 2]), 'int8'],
      [new Uint8Array([1, 2]), 'uint8'],
      [new Int16Array([1, 2]), 'int16'],
      [new Uint16Array([1, 2]), 'uint16'],
      [new Int32Array([1, 2]), 'int32'],
      [new Uint32Array([1, 2]), 'uint32'],
      [new BigInt64Array([1n, 2n]), 'int64'],
      [new BigUint64Array([1n, 2n]), 'uint64'],
    ] as const) {
      assert.deepEqual(await engine.run(change, array), [dtype, [2], array.slice().reverse()])
    }
    const [, shape, back] = (await engine.run(change, LARGE_ARRAY)) as [string, number[], Float64Array]
    assert.deepEqual([shape, back.length, back[0], back[99_999]], [[100_000], 100_000, 33_333, 0])
    assert.deepEqual(await engine.run('lambda a: a', new Float64Array()), new Float64Array())
  })

  it('keep their shape', async () => {
    const matrix = new NdArray(new Float64Array([1, 2, 3, 4, 5, 6]), [2, 3])
    assert.deepEqual(await engine.run('lambda a: a', matrix), matrix)
    const turned = new NdArray(new Float64Array([1, 4, 2, 5, 3, 6]), [3, 2])
    assert.deepEqual(await engine.run('lambda a: a.T', matrix), turned)
    await engine.call('import', 'numpy', 'np')
    assert.deepEqual(await engine.evaluate('np.array(5)'), new NdArray(new BigInt64Array([5n]), []))
    assert.deepEqual(await engine.evaluate('np.zeros((0, 3))'), new NdArray(new Float64Array(), [0, 3]))
  })

  it('are converted for any stride and byte order, as are numpy scalars', async () => {
    await engine.call('import', 'numpy', 'np')
    const code =
      '[np.arange(6, dtype=">i4")[::2], np.array([True, False]), np.float64(1.5), np.int64(7), np.bool_(1), np.float32(0.5)]'
    assert.deepEqual(await engine.evaluate(code), [
      new Int32Array([0, 2, 4]),
      new Uint8Array([1, 0]),
      1.5,
      7,
      true,
      0.5,
    ])
    assert.deepEqual(await engine.evaluate('np.array([0.5], "f2")'), new Float32Array([0.5]))
    assert.deepEqual(await engine.list('lambda n: np.full(n, n)', [1, 2]), [
      [new BigInt64Array([1n]), new BigInt64Array([2n, 2n])],
      {},
    ])
  })

  it('are rejected if JavaScript has no matching type', async () => {
    await engine.call('import', 'numpy', 'np')
    for (const [code, message] of [
      [
        'np.array([1], "m8[s]")',
        /^result\.a is a numpy array of timedelta64\[s\], which JavaScript does not have. Divide it/,
      ],
      ['np.array([1j])', /numpy array of complex128/],
      ['np.ma.array([1], mask=[1])', /masked array/],
    ] as const)
      await assert.rejects(engine.evaluate(`{"a": ${code}}`), { travel: true, message })
  })
})

describeWith('python3', HAS_PYTHON, 'arrays of a Python engine without numpy', () => {
  let engine: PythonEngine
  let hiding: string
  before(async () => {
    hiding = temporaryFolder()
    writeFileSync(join(hiding, 'numpy.py'), 'raise ImportError("hidden by a test")')
    engine = await PythonEngine.start({ env: { PYTHONPATH: hiding } })
  })
  after(async () => {
    await engine.close()
  })

  it('arrive as array.array', async () => {
    for (const array of [
      new Float64Array([1.5, 2]),
      new Int8Array([-1]),
      new Uint32Array([1]),
      new BigInt64Array([1n]),
    ])
      assert.deepEqual(await engine.run('lambda a: [type(a).__name__, a]', array), ['array', array])
    assert.equal(
      await engine.run('sum', LARGE_ARRAY),
      LARGE_ARRAY.reduce((sum, each) => sum + each, 0),
    )
    assert.deepEqual(await engine.run('lambda a: a', new Float64Array()), new Float64Array())
  })

  it('are rejected with advice to install numpy if they are NdArrays', async () => {
    const matrix = new NdArray(new Float64Array(4), [2, 2])
    await assert.rejects(engine.run('len', matrix), {
      message: /needs numpy\. Install it with: .* -m pip install numpy/,
    })
  })
})
