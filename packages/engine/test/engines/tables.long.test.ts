import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { skipWithout } from '../../../../test/helpers/skip.ts'
import { type Engine, Engines, float, module, python, Table } from '../../src/index.ts'
import { hasPackage } from '../started.ts'

describeWith('pandas', hasPackage('pandas'), 'Table conversion in Python engines', function () {
  this.timeout(180_000)
  let pythons: Engines
  let engine: Engine
  before(async () => {
    pythons = await Engines.start({ language: 'python', count: 1, env: { TZ: 'America/New_York' } })
    engine = pythons.at(0) as Engine
    // Fails a test in which our own code makes a call that numpy or pandas will remove
    await engine.execute(
      'import warnings\nwarnings.filterwarnings("error", category=DeprecationWarning, module="czmq_engine")',
    )
    await engine.execute(
      'import numpy as np, pandas as pd\nsales = pd.DataFrame({"city": ["b", "a", "b"], "n": [1, 2, 4]})',
    )
  })
  after(() => pythons.close())
  const rows = async (code: string) => [...(await engine.evaluate<Table>(code))]

  it('sends a Buffer column as numbers', async () => {
    const table = new Table({ level: Buffer.from([9, 1, 2]).subarray(1) })
    deepEqual([...(await engine.evaluate<Table>('table', { table }))], [{ level: 1 }, { level: 2 }])
  })

  it('round-trips a table with its column types', async () => {
    const table = Table.from([
      {
        n: 1,
        x: 0.5,
        gap: null,
        ok: true,
        maybe: null,
        at: new Date(1),
        name: 'é',
        big: 2n ** 60n,
        huge: null,
        list: [1],
      },
      {
        n: 2,
        x: 2,
        gap: 3,
        ok: false,
        maybe: true,
        at: null,
        name: null,
        big: -(2n ** 60n),
        huge: 2n ** 60n + 1n,
        list: [],
      },
    ])
    equal(await engine.evaluate('"".join(each.kind for each in table.dtypes)', { table }), 'iffbbMOiiO')
    const back = await engine.get<Table>('table')
    deepEqual([back.columns.n, back.columns.gap], [new Float64Array([1, 2]), [null, 3]])
    deepEqual([...back], [...table])
    equal(await engine.evaluate('str(back.n.dtype)', { back }), 'int64')
  })

  it('preserves typed array types, column order, and the row count of a table without columns', async () => {
    const table = new Table(
      new Map([
        ['z', new Int16Array([1])],
        ['2024', new Float32Array([0.5])],
      ] as [string, Int16Array | Float32Array][]),
    )
    deepEqual(await pythons.run(python<(table: Table) => Table>('lambda table: table'), table), table)
    deepEqual((await engine.evaluate<Table>('sales[sales.n > 9]')).names, ['city', 'n'])
    deepEqual(await rows('sales[[]]'), [{}, {}, {}])
    deepEqual(await engine.evaluate('none.shape', { none: Table.from([]) }), [0, 0])
  })

  it('returns categories as their values, and naive times without a zone', async () => {
    const table = await engine.evaluate(
      'pd.DataFrame({"n": pd.Categorical([1]), "t": pd.to_datetime(["2024-01-01"])})',
    )
    deepEqual(await engine.evaluate('[str(table.n.dtype), str(table.t.dt.tz)]', { table }), ['Int64', 'None'])
  })

  it('widens float16, and returns periods, intervals, decimals and sparse columns as objects', async () => {
    const table = await engine.evaluate<Table>(`pd.DataFrame({
      "half": np.float16([1]), "month": [pd.Period("2024-01")], "bin": pd.interval_range(0, 1),
      "price": [__import__("decimal").Decimal(1)], "rare": pd.arrays.SparseArray([1])})`)
    deepEqual(table.columns.half, new Float32Array([1]))
    deepEqual([...table], [{ half: 1, month: '2024-01', bin: '(0, 1]', price: '1', rare: 1 }])
    equal(await engine.evaluate('"".join(each.kind for each in table.dtypes)', { table }), 'fOOOO')
  })

  it('converts the index to columns, unless it only numbers the rows', async () => {
    deepEqual(await rows('sales[sales.n > 2]'), [{ city: 'b', n: 4 }])
    deepEqual(await rows('sales.groupby("city").n.sum()'), [
      { city: 'a', n: 2 },
      { city: 'b', n: 5 },
    ])
    deepEqual(await rows('sales.groupby("city").agg({"n": ["min", "max"]}).tail(1)'), [
      { city: 'b', n_min: 1, n_max: 4 },
    ])
    deepEqual(await rows('sales.set_index(["city", "n"], drop=False).head(1)'), [
      { city_index: 'b', n_index: 1, city: 'b', n: 1 },
    ])
    deepEqual(await rows('sales.groupby("city").city.count().head(1)'), [{ city_index: 'a', city: 1 }])
    deepEqual(await rows('sales.assign(n_index=0).set_index("n", drop=False).head(1)'), [
      { n_index_index: 1, city: 'b', n: 1, n_index: 0 },
    ])
    deepEqual(await rows('sales[["n"]].sum()'), [{ index: 'n', value: 7 }])
  })

  it('round-trips random DataFrames through JavaScript unchanged', async () => {
    const frames = module<{ make(seed: number): Table; compare(seed: number, table: Table): void }>(
      new URL('../modules/frames.py', import.meta.url),
    )
    await using node = await Engines.start({ count: 1 })
    for (let seed = 0; seed < 120; seed++) {
      const table = await pythons.run(frames.make, seed)
      const travelled = seed % 2 === 0 ? table : await node.run((same: Table) => same, table)
      // The items of a generator are copied
      await pythons.starmap(frames.compare, [[seed, travelled]].values()).toArray()
    }
  })

  it('keeps the index of a Series unless it is the default RangeIndex', async () => {
    const names = async (code: string) => (await engine.evaluate<Table>(code)).names
    for (const index of [
      'range(2021, 2024)',
      'range(0, 6, 2)',
      '[2, 1, 0]',
      'np.arange(3)',
      '[0.0, 1.0, 2.0]',
    ])
      deepEqual(await names(`pd.Series([1, 2, 3], ${index})`), ['index', 'value'], index)
    deepEqual(await names('pd.Series([1, 2, 3])'), ['value'])
    equal((await names('pd.Series([0, 0, 1]).value_counts()'))[0], 'index')
    deepEqual(await rows('sales.n.nlargest(2)'), [
      { index: 2, n: 4 },
      { index: 1, n: 2 },
    ])
    deepEqual(await names('sales.set_axis(list("xyz")).head(0)'), ['index', 'city', 'n'])
  })

  it('converts bigints and float() values to numeric columns', async () => {
    const table = new Table({
      gap: [1n, null],
      mixed: [1, 2n ** 60n],
      top: [2n ** 63n, 0n],
      share: [float(1), 2],
    })
    equal(await engine.evaluate('" ".join(map(str, table.dtypes))', { table }), 'Int64 int64 uint64 float64')
    deepEqual([...(await engine.get<Table>('table'))][1], { gap: null, mixed: 2n ** 60n, top: 0, share: 2 })
  })

  it('infers a new type for a column whose values no longer fit', async () => {
    const code =
      'pd.DataFrame({"a": [1, 2], "b": pd.array([1, None], "Int8"), "c": [True, False], "d": [0.5, None]})'
    const table = await engine.evaluate<Table>(code)
    for (const [name, value] of Object.entries({ a: 0.5, b: 300, c: 'yes', d: 'none' }))
      Reflect.set(table.columns[name] ?? [], 0, value)
    deepEqual([...(await engine.evaluate<Table>('table', { table }))], [...table])
  })

  it('supports pd.NA in a label, and the minimum and maximum Timestamp', async () => {
    deepEqual(await rows('pd.Series([1], name=("a", pd.NA))'), [{ 'a_<NA>': 1 }])
    deepEqual(await rows('pd.Series([pd.Timestamp.min, pd.Timestamp.max]).dt.tz_localize("UTC")'), [
      { value: new Date('1677-09-21T00:12:43.145Z') },
      { value: new Date('2262-04-11T23:47:16.854Z') },
    ])
    deepEqual(await rows('pd.Series([pd.Timestamp.min])'), [{ value: new Date('1677-09-21T05:08:45.145Z') }])
    await engine.execute('from datetime import datetime')
    deepEqual(await engine.evaluate('[datetime.min, datetime.max, np.datetime64("20000-01-01")]'), [
      new Date('0001-01-01T04:56:02Z'),
      new Date('+010000-01-01T04:59:59.999Z'),
      new Date('+020000-01-01T05:00:00Z'),
    ])
  })

  it('converts every kind of missing value to null', async () => {
    const code = `pd.DataFrame({
      "int": pd.array([1, None], "Int64"), "float": pd.array([0.5, None], "Float64"), "text": pd.array(["a", None], "string"),
      "kind": pd.Categorical(["a", None]), "bin": pd.cut([1, 9], [0, 2]), "mixed": ["a", np.nan], "na": [True, pd.NA],
      "day": pd.Series(pd.to_datetime(["2024-01-02", None])).dt.date})`
    const [first = {}, second = {}] = await rows(code)
    deepEqual(first, {
      int: 1,
      float: 0.5,
      text: 'a',
      kind: 'a',
      bin: '(0, 2]',
      mixed: 'a',
      na: true,
      day: '2024-01-02',
    })
    deepEqual(new Set(Object.values(second)), new Set([null]))
  })

  it('treats naive times as local time in every representation', async () => {
    await engine.execute(
      'times = pd.Series(pd.to_datetime(["2024-01-01 00:00:00.001", "2024-07-01 00:00:00.000"]))',
    )
    const local = [new Date('2024-01-01T05:00:00.001Z'), new Date('2024-07-01T04:00:00Z')]
    for (const code of [
      'times.tolist()',
      'times.to_numpy()',
      'list(times.to_numpy())',
      '[each.to_pydatetime() for each in times]',
    ])
      deepEqual(await engine.evaluate(code), local, code)
    for (const code of ['times', 'times.dt.tz_localize("America/New_York")'])
      deepEqual((await engine.evaluate<Table>(code)).columns.value, local, code)
  })

  it('converts string arrays, and rejects unsupported values with advice', async () => {
    deepEqual(await engine.evaluate('[np.array([["a"], ["b"]]), sales.city.unique(), sales.columns]'), [
      [['a'], ['b']],
      ['b', 'a'],
      ['city', 'n'],
    ])
    await rejects(engine.evaluate('sales[["n", "n"]]'), /result has two columns named 'n'/)
    await rejects(
      engine.evaluate('pd.DataFrame({"wait": pd.to_timedelta([1], "s")})'),
      /result\['wait'\]\[0\] is a Timedelta.*total_seconds/,
    )
    await rejects(engine.evaluate('np.longdouble(1)'), /Convert it with float\(\)/)
    await rejects(engine.evaluate('sales.to_dict().keys()'), /Convert it with list\(\)/)
  })

  it('supports dtypes and arrays as cell values', async () => {
    const types = await engine.evaluate<Table>('sales.astype({"city": "category"}).dtypes')
    deepEqual(types.columns.value, ['category', 'int64'])
    const unique = await engine.evaluate('sales.groupby("city").n.unique()')
    equal(JSON.stringify(unique), '[{"city":"a","n":[2]},{"city":"b","n":[1,4]}]')
  })

  it('accepts tables as the items and args of a map', async () => {
    const merge = python<(part: Table, names: Table) => Table>('lambda part, names: part.merge(names)')
    const parts = Array.from({ length: 20 }, (_, n) => Table.from([{ n, id: n % 2 }]))
    const merged = await pythons
      .map(merge, parts.values(), { args: [new Table({ id: [0, 1], name: ['even', 'odd'] })] })
      .toArray()
    deepEqual([...(merged[19] ?? [])], [{ n: 19, id: 1, name: 'odd' }])
  })

  // Debian 12 has neither polars nor pyarrow, nor, by default, pydantic
  it('converts polars frames', async function () {
    if (!hasPackage('polars')) skipWithout(this, 'polars')
    await engine.execute('import datetime as dt, polars as pl')
    const code =
      'pl.DataFrame({"n": [1, None], "x": [0.5, 1.5], "s": ["a", None], "at": [dt.datetime(1970, 1, 1, tzinfo=dt.timezone.utc), None]})'
    deepEqual((await engine.evaluate<Table>(code)).columns, {
      n: [1, null],
      x: new Float64Array([0.5, 1.5]),
      s: ['a', null],
      at: [new Date(0), null],
    })
    const parts = await engine.evaluate<Table[]>(
      `[part for all in [${code}] for part in (all, all[:1], all[1:], all[:0])]`,
    )
    const types = python<(table: Table) => string>('lambda table: " ".join(map(str, table.dtypes))')
    const found = new Set(await pythons.map(types, parts).toArray())
    match([...found].join('|'), /^Int64 float64 (str|object) datetime64\[.s, UTC\]$/)
  })

  it('converts pyarrow-backed columns, and rejects pyarrow tables with advice', async function () {
    if (!hasPackage('pyarrow')) skipWithout(this, 'pyarrow')
    await engine.execute(
      'import pyarrow as pa\narrow = pa.table({"n": [1, None], "s": ["a", None], "b": [True, None]})',
    )
    await rejects(engine.get('arrow'), /is a pyarrow\.Table.* to_pandas\(\)/)
    const table = await engine.evaluate('arrow.to_pandas(types_mapper=pd.ArrowDtype)[1:]')
    equal(await engine.evaluate('" ".join(map(str, table.dtypes))', { table }), 'Int64 string boolean')
  })

  it('converts pydantic models to plain objects', async function () {
    if (!hasPackage('pydantic')) skipWithout(this, 'pydantic')
    await engine.execute('import datetime as dt, pydantic\nclass Model(pydantic.BaseModel):\n  day: dt.date')
    deepEqual(await engine.evaluate('Model(day="2024-01-02")'), { day: '2024-01-02' })
  })

  it('explains how to install pandas if it is missing', async () => {
    await using bare = await Engines.start({ language: 'python', count: 1, args: ['-S', '-I'] })
    await rejects(
      (bare.at(0) as Engine).set({ table: Table.from([{ n: 1 }]) }),
      /a Table needs pandas\. Install it with/,
    )
  })
})
