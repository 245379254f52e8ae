import { deepEqual, equal, ok, rejects } from 'node:assert/strict'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { SEED } from '../../../../test/helpers/random.ts'
import { skipWithout } from '../../../../test/helpers/skip.ts'
import { type Engine, Engines, module, python, Table } from '../../src/index.ts'
import { hasPackage } from '../started.ts'

type Times = Table<{ at: Date | null }>
type Lists = Record<'stamps' | 'datetimes' | 'array' | 'scalars', Date[]>

const SEED_COUNT = 200
const IMPORTS = `import warnings
warnings.filterwarnings("error", category=DeprecationWarning, module="czmq_engine")
import datetime as dt, dateutil.tz, numpy as np, pandas as pd`
const generator = module<{
  make(seed: number): { frame: Times; lists: Lists }
  compare(seed: number, frames: Record<string, Times>, lists: Record<string, unknown>): void
}>(new URL('../modules/times.py', import.meta.url))

const formatTimes = python<(table: Times) => string[]>(
  'lambda table: [each.isoformat() for each in table["at"]]',
)
const getZone = python<(table: Times) => string>('lambda table: str(table["at"].dt.tz)')

async function startPandas(zone: string): Promise<Engines> {
  const engines = await Engines.start({ language: 'python', count: 1, env: { TZ: zone } })
  await engines.each.execute(IMPORTS)
  return engines
}

describeWith('pandas', hasPackage('pandas'), 'a time that returns to Python', function () {
  this.timeout(600_000)
  let berlin: Engines
  let santiago: Engines
  let node: Engines
  before(async () => {
    berlin = await startPandas('Europe/Berlin')
    // This zone has no name
    santiago = await startPandas('<-04>4<-03>,M9.1.6/24,M4.1.6/24')
    node = await Engines.start({ count: 1 })
  })
  after(() => Promise.all([berlin.close(), santiago.close(), node.close()]))

  const evaluate = <T>(code: string, values = {}) => (berlin.at(0) as Engine).evaluate<T>(code, values)
  const load = (times: string) => evaluate<Times>(`pd.DataFrame({"at": ${times}})`)
  const loadDays = (zone: string) => load(`pd.to_datetime(["2024-03-01", None]).tz_localize(${zone})`)
  const getDates = (table: Times) => table.columns.at as Date[]

  it('is unchanged alone, in lists, rows and columns, with any zone and unit, on any engine', async () => {
    for (let seed = SEED; seed < SEED + SEED_COUNT; seed++) {
      const made = await berlin.run(generator.make, seed)
      const { frame, lists } = seed % 2 === 0 ? made : await node.run((same: typeof made) => same, made)
      const frames = {
        whole: frame,
        rows: Table.from(frame),
        first: new Table({ at: frame.columns.at.slice(0, 1) }),
        stamps: Table.from(lists.stamps.map((at) => ({ at }))),
      }
      const cells = [...frame].map(({ at }) => at)
      // The items of a generator are copied
      const items = [[seed, frames, { ...lists, cells }]].values()
      await (seed % 3 === 0 ? santiago : berlin).starmap(generator.compare, items).toArray()
    }
  })

  it('is unchanged at the ends of its range', async () => {
    const ends = 'pd.to_datetime([pd.Timestamp.min, pd.Timestamp.max], utc=True)'
    for (const times of [`${ends}.tz_localize(None)`, ends, `${ends}.tz_convert("Asia/Tokyo")`]) {
      const table = await load(times)
      ok(await evaluate(`bool((table["at"].values == ${ends}.values).all())`, { table }), times)
    }
    const values = '[dt.datetime.min, dt.datetime.max, pd.Timestamp.min, pd.Timestamp.max]'
    ok(await evaluate(`returned == ${values}`, { returned: await evaluate(values) }))
    const far = await evaluate('np.datetime64("20000-01-01")')
    await rejects(evaluate('far', { far }), /no dates before the year 1 and after the year 9999/)
  })

  it('is unchanged in a local zone without a name', async () => {
    const engine = santiago.at(0) as Engine
    await engine.execute('times = pd.date_range("2024-09-08", periods=9, freq="60min", tz="UTC")')
    const local = 'times.tz_convert(dateutil.tz.tzlocal())'
    const table = await engine.evaluate<Times>(`pd.DataFrame({"at": ${local}})`)
    const expected = await engine.evaluate(`[each.isoformat() for each in ${local}]`)
    deepEqual(await santiago.run(formatTimes, table), expected)
    deepEqual(
      await berlin
        .map(python<(time: Date) => string>('lambda time: time.isoformat()'), getDates(table))
        .toArray(),
      expected,
    )
  })

  it('subtracts as in pandas, across a change of the clock', async () => {
    const night = await load(
      'pd.to_datetime(["2024-03-30 22:00", "2024-03-31 06:00"]).tz_localize("Europe/Berlin")',
    )
    equal(await evaluate('(times[1] - times[0]).total_seconds() / 3600', { times: getDates(night) }), 7)
  })

  for (const zone of ['"Europe/Berlin"', '"dateutil/Europe/Berlin"'])
    it(`combines with others across a change of the clock, in ${zone}`, async () => {
      await berlin.each.execute(
        `days = pd.Series(1, pd.date_range("2024-03-28", periods=6, tz=${zone}, name="at"))`,
      )
      const ends = await evaluate('[days.index.min(), days.index.max()]')
      const rows = [...(await evaluate<Times>('days'))]
      const uses = `[len(days.loc[ends[0]:ends[1]]), len(days.truncate(*ends)), len(pd.date_range(*ends, freq="60min")),
        pd.DataFrame(rows)["at"].dt.day.tolist(), bool(pd.DataFrame(rows)["at"].dtype == days.index.dtype)]`
      deepEqual(await evaluate(uses, { ends, rows }), [6, 6, 120, [28, 29, 30, 31, 1, 2], true])
    })

  it('is a datetime with a fixed offset if it has left as a datetime', async () => {
    const time = await evaluate('dt.datetime(2024, 3, 1, tzinfo=dateutil.tz.gettz("Europe/Berlin"))')
    deepEqual(await evaluate('[type(time).__name__, str(time.tzinfo)]', { time }), ['datetime', 'UTC+01:00'])
  })

  for (const [zone, expected] of Object.entries({
    None: ['2024-03-01T00:00:00', '2024-07-01T14:00:00'],
    '"Asia/Tokyo"': ['2024-03-01T00:00:00+09:00', '2024-07-01T21:00:00+09:00'],
  }))
    it(`gives the zone ${zone} of its column to a Date that the program has made or changed`, async () => {
      const time = Date.parse('2024-07-01T12:00Z')
      const changed = getDates(await loadDays('"America/New_York"'))[0] as Date
      changed.setTime(time)
      for (const date of [new Date(time), changed]) {
        const table = await loadDays(zone)
        getDates(table)[1] = date
        deepEqual(await berlin.map(formatTimes, [table, Table.from(table)]).toArray(), [expected, expected])
        equal(await evaluate('date.isoformat()', { date }), '2024-07-01T12:00:00+00:00')
      }
    })

  it('keeps the zone of a column in which the program has replaced or changed every Date', async () => {
    const replaced = await loadDays('"Asia/Tokyo"')
    getDates(replaced).fill(new Date(0))
    const missing = await loadDays('None')
    Reflect.set(getDates(missing), 0, null)
    const rows = [...(await loadDays('None'))]
    rows[0]?.at?.setTime(0)
    const tables = [replaced, missing, Table.from(rows)]
    deepEqual(await berlin.map(getZone, tables.values()).toArray(), ['Asia/Tokyo', 'None', 'None'])
  })

  it('is in UTC in a column whose zones differ', async () => {
    const rows = [await loadDays('None'), await loadDays('"Asia/Tokyo"')].flatMap(([first]) => first ?? [])
    deepEqual(await berlin.run(formatTimes, Table.from(rows)), [
      '2024-02-29T23:00:00+00:00',
      '2024-02-29T15:00:00+00:00',
    ])
  })

  it("changes its column's unit for a Date that does not fit", async function () {
    if (!(await evaluate('hasattr(pd.Timestamp, "as_unit")'))) skipWithout(this, 'pandas 2')
    for (const [unit, text] of [
      ['s', '2024-03-01T00:00:00.001000+00:00'],
      ['ns', '9999-12-31T00:00:00+00:00'],
      ['ns', '2262-04-11T23:47:16.855000+00:00'],
      ['ns', '1677-09-21T00:12:43.145000+00:00'],
    ] as const) {
      const table = await load(`pd.to_datetime([0, None], utc=True).as_unit("${unit}")`)
      getDates(table)[1] = new Date(text)
      deepEqual(await berlin.run(formatTimes, table), ['1970-01-01T00:00:00+00:00', text])
    }
  })

  it("can be compared with the program's own Date once it has a zone", async () => {
    const date = new Date('2024-02-29T23:00Z')
    const compare = '(table["at"] >= date).tolist()'
    await rejects(evaluate(compare, { table: await loadDays('None'), date }), { type: 'TypeError' })
    deepEqual(await evaluate(compare, { table: await loadDays('"Europe/Berlin"'), date }), [true, false])
  })
})
