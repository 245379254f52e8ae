// Measures single operations of the engines: large values, and an interrupt.

import { Engines, python, Table } from '@czmq/engine'
import { compareJobs, mapValues, measureTime, type Sample } from '../method/compare.ts'
import { settings } from '../method/settings.ts'
import { listContestants } from '../method/tables.ts'
import { check } from '../method/turns.ts'
import { numbers, PYTHON } from './work.ts'

const TABLE_ROWS = 100_000
const REPEATS = 3

/** Returns the transfers by row title. The JSON is organised by column, which is its fastest form. */
function listTransfers(engines: Engines): Record<string, () => Promise<void>> {
  const id = numbers(settings.smoke ? 10 : TABLE_ROWS)
  const column = (divisor: number) => id.map((row) => ((row * 7919) % 100_003) / divisor)
  const columns = { id, count: column(1), price: column(100), x: column(7), y: column(13) }
  const table = Table.from(id.map((row) => mapValues(columns, (values) => values[row])))
  const array = new Float64Array(4_000_000).fill(1)
  const sum = python<(values: Float64Array) => number>('lambda values: float(values.sum())')
  const same = python<(table: Table) => Table>('lambda table: table')
  const byJson = python<(text: string) => string>(`
import json, pandas
def by_json(text):
    return json.dumps(pandas.DataFrame(json.loads(text)).to_dict('list'))`)
  return {
    'summing a `Float64Array` of 32 MB in numpy': async () =>
      check(await engines.run(sum, array), array.length),
    '100,000 rows to pandas and back, as a `Table`': async () =>
      check((await engines.run(same, table)).length, id.length),
    'the same as JSON': async () => {
      const returned = JSON.parse(await engines.run(byJson, JSON.stringify(columns))) as typeof columns
      check(returned.id.length, id.length)
    },
  }
}

/** Measures from interrupting an endless task until the task rejects. */
async function measureInterrupt([engine]: Engines): Promise<Sample> {
  if (!engine) throw new Error('No engine has started')
  let loop: Promise<unknown> = Promise.resolve()
  await new Promise<unknown>((resolve, reject) => {
    loop = engine.with({ report: resolve }).evaluate('task().report(1); while (true);').catch(reject)
  })
  return { time: await measureTime(() => Promise.all([engine.interrupt(), loop])) }
}

/** Returns a table of the operations' durations. */
export async function measureDurations(): Promise<string> {
  await using node = await Engines.start({ count: 1 })
  await using pythons = await Engines.start({ language: 'python', count: 1, command: PYTHON })
  const jobs = {
    ...mapValues(listTransfers(pythons), (transfer) => async () => ({ time: await measureTime(transfer) })),
    'interrupting an endless loop in Node.js': () => measureInterrupt(node),
  }
  return listContestants(
    { title: 'one engine', columns: { time: 'milliseconds' } },
    await compareJobs(jobs, REPEATS),
  )
}
