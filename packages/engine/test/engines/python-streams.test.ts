import { deepEqual, equal, rejects } from 'node:assert/strict'
import { skipWithout } from '../../../../test/helpers/skip.ts'
import { python } from '../../src/index.ts'
import { collect, range } from '../items.ts'
import { describeEngines } from '../started.ts'

type UntypedFunction = (...args: unknown[]) => unknown

const setup = python<UntypedFunction>(
  'import decimal\ndef prepare(): decimal.setcontext(decimal.Context(prec=7))',
)
const precision = python<UntypedFunction>(
  'import decimal\ndef precision(*_): return decimal.getcontext().prec',
)

for (const concurrency of [1, 4])
  describeEngines(
    `Python generators with concurrency ${concurrency}`,
    { language: 'python', count: 1, concurrency, setup },
    (engines) => {
      for (const [kind, place] of [
        ['def', 'threading.current_thread()'],
        ['async def', 'asyncio.current_task()'],
      ])
        it(`keep their thread or asyncio task and their context while other work runs (${kind})`, async () => {
          const steps = python<UntypedFunction>(`
import asyncio, decimal, threading
${kind} steps(digits):
    first = ${place}
    with decimal.localcontext() as context:
        context.prec = digits
        for _ in range(200):
            yield [${place} is first, decimal.getcontext().prec]`)
          const [one, other] = [engines().stream(steps, 3), engines().stream(steps, 5)]
          for (const _ of range(100)) {
            deepEqual(
              [(await one.next()).value, (await other.next()).value],
              [
                [true, 3],
                [true, 5],
              ],
            )
            equal(await engines().run(precision), 7)
          }
          await one.return?.()
          equal((await collect(other)).length, 100)
        })

      it('can use and close a sqlite3 connection', async () => {
        const rows = python<UntypedFunction>(`
import contextlib, sqlite3
def rows():
    with contextlib.closing(sqlite3.connect(':memory:')) as database:
        yield from database.execute('with recursive n(i) as (select 1 union all select i + 1 from n) select i from n')`)
        for await (const row of engines().stream(rows)) if (String(row) === '300') break
      })

      it('receive a cancellation of their asyncio task at the next await', async () => {
        const slow = python<UntypedFunction>(`
import asyncio
async def slow():
    asyncio.get_running_loop().call_soon(asyncio.current_task().cancel)
    try:
        for item in range(100):
            yield item
        await asyncio.sleep(100)
    except asyncio.CancelledError:
        yield 'cancelled'`)
        equal((await collect(engines().stream(slow))).at(-1), 'cancelled')
      })

      it('are stopped by asyncio.timeout', async function () {
        if (
          !(await engines().run(python<UntypedFunction>('lambda: hasattr(__import__("asyncio"), "timeout")')))
        )
          skipWithout(this, 'Python 3.11')
        const late = python<UntypedFunction>(`
import asyncio
async def late():
    async with asyncio.timeout(0.02):
        while True:
            yield 1
            await asyncio.sleep(0)`)
        await rejects(collect(engines().stream(late)), { type: 'TimeoutError' })
      })

      it('inherit the context variables set by setup, like all tasks', async () => {
        deepEqual(new Set(await engines().map(precision, range(20)).toArray()), new Set([7]))
      })
    },
  )

describeEngines('a Python engine', { language: 'python', count: 1 }, (engines) => {
  it('does not stream a string, bytes or a dict', async () => {
    for (const value of ['"ab"', 'b"ab"', '{"a": 1}'])
      await rejects(collect(engines().stream(python(`lambda: ${value}`))), /needs a generator/)
  })
})
