import { deepEqual, equal, rejects } from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { skipWithout } from '../../../../test/helpers/skip.ts'
import { type Engine, Engines, python, Table } from '../../src/index.ts'
import { hasPackage } from '../started.ts'

describeWith('pandas', hasPackage('pandas'), 'tables and pandas', () => {
  let pythons: Engines
  let engine: Engine
  before(async () => {
    pythons = await Engines.start({ language: 'python', count: 1, env: { TZ: 'America/New_York' } })
    engine = pythons.at(0) as Engine
    await engine.execute(
      'import numpy as np, pandas as pd\nsales = pd.DataFrame({"city": ["b", "a", "b"], "n": [1, 2, 4]})',
    )
  })
  after(() => pythons.close())
  const rows = async (code: string) => [...(await engine.evaluate<Table>(code))]

  it('may have a Buffer as a column of numbers', async () => {
    const table = new Table({ level: Buffer.from([9, 1, 2]).subarray(1) })
    deepEqual([...(await engine.evaluate<Table>('table', { table }))], [{ level: 1 }, { level: 2 }])
  })

  it('go there and back with their types', async () => {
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
    equal(await engine.evaluate('"".join(each.kind for each in table.dtypes)', { table }), 'iffbbMOiOO')
    const back = await engine.get<Table>('table')
    deepEqual([back.columns.n, back.columns.gap], [new Float64Array([1, 2]), [null, 3]])
    deepEqual([...back], [...table])
    equal(await engine.evaluate('str(back.n.dtype)', { back }), 'int64')
  })

  it('keep the types of typed arrays, the order of columns, and their rows if they are empty', async () => {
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

  it('have the index as columns, unless it only numbers the rows', async () => {
    deepEqual(await rows('sales[sales.n > 2]'), [{ city: 'b', n: 4 }])
    deepEqual(await rows('sales.groupby("city").n.sum()'), [
      { city: 'a', n: 2 },
      { city: 'b', n: 5 },
    ])
    deepEqual(await rows('sales.groupby("city").agg({"n": ["min", "max"]}).tail(1)'), [
      { city: 'b', n_min: 1, n_max: 4 },
    ])
    deepEqual(await rows('sales.set_index(["city", "n"], drop=False).head(1)'), [{ city: 'b', n: 1 }])
    deepEqual(await rows('sales.groupby("city").city.count().head(1)'), [{ city_index: 'a', city: 1 }])
    deepEqual(await rows('sales[["n"]].sum()'), [{ index: 'n', value: 7 }])
  })

  it('have null for all kinds of missing values', async () => {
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

  it('take times without a zone for local time, in all their forms', async () => {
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

  it('come with arrays of strings, and refuse what JavaScript lacks with advice', async () => {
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

  it('may have types and arrays as values', async () => {
    const types = await engine.evaluate<Table>('sales.astype({"city": "category"}).dtypes')
    deepEqual(types.columns.value, ['category', 'int64'])
    const unique = await engine.evaluate('sales.groupby("city").n.unique()')
    equal(JSON.stringify(unique), '[{"city":"a","n":[2]},{"city":"b","n":[1,4]}]')
  })

  it('may be items and args of a map', async () => {
    const merge = python<(part: Table, names: Table) => Table>('lambda part, names: part.merge(names)')
    const parts = Array.from({ length: 20 }, (_, n) => Table.from([{ n, id: n % 2 }]))
    const merged = await pythons
      .map(merge, parts.values(), { args: [new Table({ id: [0, 1], name: ['even', 'odd'] })] })
      .toArray()
    deepEqual([...(merged[19] ?? [])], [{ n: 19, id: 1, name: 'odd' }])
  })

  // Debian 12 has neither polars nor, by default, pydantic
  it('come from polars, and models from pydantic, if these are installed', async function () {
    if (spawnSync('python3', ['-c', 'import polars, pydantic']).status !== 0)
      skipWithout(this, 'polars and pydantic')
    await engine.execute(
      'import datetime as dt, polars as pl, pydantic\nclass Model(pydantic.BaseModel):\n  day: dt.date',
    )
    const code =
      'pl.DataFrame({"n": [1, None], "x": [0.5, 1.5], "s": ["a", None], "at": [dt.datetime(1970, 1, 1, tzinfo=dt.timezone.utc), None]})'
    deepEqual((await engine.evaluate<Table>(code)).columns, {
      n: [1, null],
      x: new Float64Array([0.5, 1.5]),
      s: ['a', null],
      at: [new Date(0), null],
    })
    deepEqual(await engine.evaluate('Model(day="2024-01-02")'), { day: '2024-01-02' })
  })

  it('need pandas, which the error says', async () => {
    await using bare = await Engines.start({ language: 'python', count: 1, args: ['-S', '-I'] })
    await rejects(
      (bare.at(0) as Engine).set({ table: Table.from([{ n: 1 }]) }),
      /a Table needs pandas\. Install it with/,
    )
  })
})
