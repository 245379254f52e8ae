import { deepEqual, equal, ok, rejects } from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { Engines, python, type StartOptions } from '../../src/index.ts'
import { HAS_PYTHON } from '../started.ts'
import { postponeKills } from '../timers.ts'

/** Leaves an asyncio task, which leaves another that creates a file. The first task may also disturb the loop. */
const saveLater = python<(path: string, disturbance?: string) => void>(`
  import asyncio, pathlib, sys
  kept = []
  async def write(path):
      await asyncio.sleep(0.02)
      pathlib.Path(path).touch()
  async def prepare(path, disturbance):
      await asyncio.sleep(0.02)
      kept.append(asyncio.create_task(write(path)))
      exec(disturbance)
  async def save(path, disturbance=''):
      kept.append(asyncio.create_task(prepare(path, disturbance)))`)

const startEndlessTask = python<() => void>(`
  import asyncio, atexit, sqlite3
  async def ping():
      while True:
          await asyncio.sleep(0.01)
  async def start():
      global database, pinger
      database, pinger = sqlite3.connect(':memory:'), asyncio.create_task(ping())
      atexit.register(lambda: print('done:', pinger.done()))`)

describeWith('python3', HAS_PYTHON, 'an asyncio task that a Python task leaves behind', () => {
  const folder = freshFolder()
  postponeKills()

  const start = (options: StartOptions) =>
    Engines.start({ language: 'python', count: 1, output: 'ignore', ...options })

  for (const options of [{ concurrency: 1 }, { spin: 50 }, { concurrency: 2 }]) {
    it(`runs while the engine is idle, with ${JSON.stringify(options)}`, async () => {
      await using engines = await start(options)
      for (const [index, disturbance] of ['', 'sys.exit(1)', 'asyncio.get_running_loop().stop()'].entries()) {
        const path = join(folder(), String(index))
        await engines.run(saveLater, path, disturbance)
        await until(() => existsSync(path))
      }
      equal(engines.at(0)?.statistics.died, 0)
    })

    it(`finishes before the engine exits, with ${JSON.stringify(options)}`, async () => {
      const path = join(folder(), 'saved')
      const engines = await start(options)
      await engines.run(saveLater, path)
      await engines.close()
      ok(existsSync(path))
    })
  }

  for (const concurrency of [1, 2])
    it(`is not cancelled, and does not prevent the exit, with a concurrency of ${concurrency}`, async () => {
      const lines: string[] = []
      const engines = await start({ concurrency, output: ({ text }) => void lines.push(text) })
      await engines.run(startEndlessTask)
      await engines.close()
      ok(lines.includes('done: False'), lines.join('\n'))
    })

  it('leaves the main thread, asyncio.run, interrupts and large messages to later tasks', async () => {
    await using engines = await start({ setup: startEndlessTask })
    deepEqual(await engines.run(python('lambda: database.execute("select 1").fetchone()')), [1])
    equal(
      await engines.run(python('import asyncio\ndef nested(): return asyncio.run(asyncio.sleep(0, 2))')),
      2,
    )
    equal(await engines.run(python<(data: Buffer) => number>('len'), Buffer.alloc(3_000_000)), 3_000_000)

    const hang = python<() => void>('import time\ndef hang(): time.sleep(600)')
    await rejects(engines.with({ timeout: 50 }).run(hang), { name: 'TimeoutError' })
    equal(await engines.run(python('lambda: pinger.done()')), false)
  })
})
