// times.long.test.ts has the cases that need pandas.

import { deepEqual, equal } from 'node:assert/strict'
import { inspect } from 'node:util'
import { type Engine, python, Table } from '../../src/index.ts'
import { computeFingerprint } from '../../src/jetstream/fingerprint.ts'
import { packTask } from '../../src/jetstream/payload.ts'
import { resolveFunction } from '../../src/tasks/source.ts'
import { describeEngines } from '../started.ts'

const format = python<(time: Date) => string>('lambda time: time.isoformat()')
const setup = python('def setup():\n  global dt\n  import datetime as dt')
const options = { language: 'python', count: 1, env: { TZ: 'Europe/Berlin' }, setup } as const

describeEngines('a datetime from Python', options, (engines) => {
  const engine = () => engines().at(0) as Engine
  const parse = (text: string) => engine().evaluate<Date>('dt.datetime.fromisoformat(text)', { text })

  it('returns with its day, its microseconds, and its offset or lack of one', async () => {
    const texts = ['2024-03-01T00:00:00', '1969-12-31T23:59:59.999999', '2024-03-01T00:00:00.000001-03:30']
    const dates = await Promise.all(texts.map(parse))
    deepEqual(await engines().map(format, dates.values()).toArray(), texts)
  })

  it('returns in the same pass of a repeated hour', async () => {
    const times = await engine().evaluate(
      '[dt.datetime.fromtimestamp(each) for each in (1729989000, 1729992600)]',
    )
    deepEqual(
      await engine().evaluate('[each.timestamp() for each in times]', { times }),
      [1729989000, 1729992600],
    )
  })

  it('may have a zone that reports its offset only for a time', async () => {
    await engine().execute(
      'class Zone(dt.tzinfo):\n  def utcoffset(self, time): return dt.timedelta(hours=time.month)',
    )
    const date = await engine().evaluate<Date>('dt.datetime(2024, 3, 1, tzinfo=Zone())')
    equal(await engines().run(format, date), '2024-03-01T00:00:00+03:00')
  })

  it('is a plain Date, and returns in UTC if it is copied or changed', async () => {
    const date = await parse('2024-03-01T00:00:00.000500')
    const copy = new Date(date.getTime())
    deepEqual(date, copy)
    equal(inspect(date, { showHidden: true }), '2024-02-29T23:00:00.000Z')
    equal(await engines().run(format, copy), '2024-02-29T23:00:00+00:00')
    date.setUTCHours(1)
    equal(await engines().run(format, date), '2024-02-29T01:00:00+00:00')
  })

  it('has the fingerprint of a Date without a mark, so that stored batches resume', async () => {
    const date = await parse('2024-03-01T00:00:00.000500+01:00')
    const fingerprint = (item: unknown) =>
      computeFingerprint(packTask(resolveFunction(format), 0, item, { retries: 0, timeout: undefined }))
    const listItems = (at: Date) => [at, { at, list: [at] }, Table.from([{ at, name: 'a' }, { at: null }])]
    deepEqual(listItems(date).map(fingerprint), listItems(new Date(date.getTime())).map(fingerprint))
  })
})
