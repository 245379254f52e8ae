import { deepEqual, equal, rejects } from 'node:assert/strict'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { skipWithout } from '../../../../test/helpers/skip.ts'
import { type Engine, Engines, type NdArray, python, Table } from '../../src/index.ts'
import { hasPackage } from '../started.ts'

const IMPORTS = 'import datetime as dt, dateutil.tz, numpy as np, pandas as pd'
const DAYS = 'pd.to_datetime(["2024-03-01", "2024-07-01"])'
/** Berlin skips the hour from 02:00 on this day. */
const HOURS = 'pd.date_range("2024-03-31", periods=24, freq="60min")'
const SKIPPED =
  /has a time without a zone at about 2024-03-31 02:00, which the engine's local zone skips\. .*utc=True/

const formatTimes = python<(table: Table) => string[]>(
  "lambda table: list(table.value.dt.strftime('%d %H:%M %z'))",
)
const getType = python<(array: unknown) => string>('lambda array: array.dtype.name')

async function startPandas(zone: string): Promise<Engines> {
  const engines = await Engines.start({ language: 'python', count: 1, env: { TZ: zone } })
  await engines.at(0)?.execute(IMPORTS)
  return engines
}

describeWith('pandas', hasPackage('pandas'), 'a value that returns to Python', function () {
  this.timeout(180_000)
  let berlin: Engines
  let santiago: Engines
  let node: Engines
  before(async () => {
    berlin = await startPandas('Europe/Berlin')
    // This zone has no name, and skips the midnight of 2024-09-08
    santiago = await startPandas('<-04>4<-03>,M9.1.6/24,M4.1.6/24')
    node = await Engines.start({ count: 1 })
  })
  after(() => Promise.all([berlin.close(), santiago.close(), node.close()]))

  const evaluate = <T = Table>(code: string, engines = berlin) => (engines.at(0) as Engine).evaluate<T>(code)

  it('is still a mask, also inside other values and after a Node.js engine', async () => {
    const mask = await evaluate<Uint8Array>('np.array([False, False, True, True])')
    deepEqual(mask, new Uint8Array([0, 0, 1, 1]))
    const select = python<(mask: Uint8Array) => number[]>(
      'lambda mask: np.array([5, 7, 100, 200])[mask].tolist()',
    )
    deepEqual(await berlin.run(select, mask), [100, 200])

    const grid = await evaluate<NdArray>('np.eye(2) > 0')
    const masks = [
      grid,
      await evaluate('np.zeros(0, bool)'),
      await node.run((same: Uint8Array) => same, mask),
    ]
    deepEqual(await berlin.map(getType, masks.values()).toArray(), ['bool', 'bool', 'bool'])
    const getColumnType = python<(table: Table) => string>('lambda table: table.chosen.dtype.name')
    equal(await berlin.run(getColumnType, new Table({ chosen: mask })), 'bool')
  })

  it('is still a mask if it is a slice or subarray of one', async () => {
    const mask = await evaluate<Uint8Array>('np.array([True, False, False, True])')
    const parts = [mask.slice(1), mask.subarray(-3), mask.subarray(1).slice()]
    deepEqual(parts, Array(3).fill(Uint8Array.of(0, 0, 1)))
    equal(mask.subarray(1).buffer, mask.buffer)
    const select = python<(mask: Uint8Array) => number[]>('lambda mask: np.array([5, 7, 100])[mask].tolist()')
    deepEqual(await berlin.map(select, parts).toArray(), [[100], [100], [100]])
  })

  it('is uint8 if it is a copy of a mask, or holds other numbers', async () => {
    const mask = await evaluate<Uint8Array>('np.array([False, True])')
    equal(await berlin.run(getType, new Uint8Array(mask)), 'uint8')
    equal(await berlin.run(getType, mask.fill(2)), 'uint8')
  })

  for (const [zone, offsets] of Object.entries({
    None: ['', ''],
    '"UTC"': ['+0000', '+0000'],
    '"America/New_York"': ['-0500', '-0400'],
    'dateutil.tz.gettz("America/New_York")': ['-0500', '-0400'],
    'dateutil.tz.tzlocal()': ['+0100', '+0200'],
    'dateutil.tz.tzoffset(None, 19800)': ['+0530', '+0530'],
    'dt.timezone(-dt.timedelta(hours=3, minutes=30))': ['-0330', '-0330'],
  }))
    it(`keeps its days in the zone ${zone}, also on an engine in another zone`, async () => {
      const table = await evaluate(`pd.Series(${DAYS}.tz_localize(${zone}))`)
      const forwarded = await node.run((same: Table) => same, table)
      deepEqual(
        await santiago.map(formatTimes, [table, forwarded].values()).toArray(),
        [table, forwarded].map(() => offsets.map((offset) => `01 00:00 ${offset}`)),
      )
    })

  it('keeps its days in a local zone without a name, even if that zone skips a midnight', async () => {
    const table = await evaluate('pd.Series(pd.date_range("2024-09-07", periods=3))', santiago)
    deepEqual(await santiago.run(formatTimes, table), ['07 00:00 ', '08 00:00 ', '09 00:00 '])
  })

  it('keeps the zone of an index, a category and an empty column', async () => {
    const days = `${DAYS}.tz_localize("Asia/Tokyo")`
    const table = await evaluate(`pd.DataFrame({"kind": pd.Categorical(${days})}, ${days})[:0]`)
    const getZones = python<(table: Table) => string[]>(
      'lambda table: [str(table[name].dt.tz) for name in table]',
    )
    deepEqual(await berlin.run(getZones, table), ['Asia/Tokyo', 'Asia/Tokyo'])
  })

  it('is refused if the local zone skips one of its naive times, until it has a zone', async () => {
    await rejects(evaluate(`pd.DataFrame({"at": ${HOURS}})`), /result\['at'\] has a time without a zone/)
    for (const code of [`pd.Series(${HOURS})`, `${HOURS}.to_numpy()`]) await rejects(evaluate(code), SKIPPED)
    const table = await evaluate<Table<{ value: Date }>>(`pd.Series(pd.to_datetime(${HOURS}, utc=True))`)
    equal(new Set(table.columns.value.map(Number)).size, 24)
  })

  it('is not refused if it is a single skipped time, or has a repeated hour', async () => {
    const later = new Date('2024-03-31T01:00Z')
    deepEqual(await evaluate(`[${HOURS}[2], ${HOURS}.to_numpy()[2]]`), [later, later])
    equal((await evaluate('pd.Series(pd.date_range("2024-10-27", periods=24, freq="15min"))')).length, 24)
  })

  it('keeps the zone of a polars column, and is refused with a skipped time', async function () {
    if (!hasPackage('polars')) skipWithout(this, 'polars')
    await berlin.at(0)?.execute('import polars as pl')
    const naive = 'pl.Series([dt.datetime(2024, 3, 1), dt.datetime(2024, 7, 1)])'
    deepEqual(await santiago.run(formatTimes, await evaluate(naive)), ['01 00:00 ', '01 00:00 '])
    const zoned = await evaluate(`${naive}.dt.replace_time_zone("Asia/Tokyo")`)
    deepEqual(await santiago.run(formatTimes, zoned), ['01 00:00 +0900', '01 00:00 +0900'])

    const hours = `pl.Series([None, *${HOURS}.to_pydatetime()])`
    await rejects(evaluate(hours), SKIPPED)
    equal((await evaluate(`${hours}.dt.replace_time_zone("UTC")`)).length, 25)
  })
})
