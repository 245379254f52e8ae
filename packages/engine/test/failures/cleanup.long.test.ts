import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '../../../../test/helpers/folder.ts'
import { type Engine, EngineDied, Engines, python } from '../../src/index.ts'
import { range } from '../items.ts'
import { postponeKills, rescheduleTimers } from '../timers.ts'
import { describeWithPython } from './tasks.ts'

declare const task: typeof import('../../src/index.ts').task

/** The time after which a closed engine is killed. */
const EXIT_TIMEOUT_MS = 5000

async function blockAfterTimer(): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, 1))
  task().report(0)
  for (;;);
}

function blockIfNegative(value: number): void {
  if (value >= 0) return
  task().report(0)
  for (;;);
}

/** Cancels a task at its first report, and asserts that its engine had to be killed. */
async function assertKilled(engines: Engines, work: (value: number) => unknown): Promise<void> {
  const stop = new AbortController()
  const running = engines.with({ signal: stop.signal, report: () => stop.abort() }).run(work, -1)
  await rejects(running, (error: Error) => error.name === 'AbortError' && error.cause instanceof EngineDied)
}

describe('a Node.js engine is killed', () => {
  it('if a cancelled task blocks after it has awaited a timer', async () => {
    await using engines = await Engines.start({ count: 1 })
    await assertKilled(engines, blockAfterTimer)
  })

  it('if a cancelled task blocks in a function whose earlier calls were short', async () => {
    await using engines = await Engines.start({ count: 1 })
    // Stop the engine's clock, so that the calls are short even on a busy machine
    await engines.at(0)?.execute('performance.now = () => 0')
    for (const value of range(20)) await engines.run(blockIfNegative, value)
    await assertKilled(engines, blockIfNegative)
  })

  it('without its exit handlers, if it is closed while its task cannot be interrupted', async () => {
    const file = join(temporaryFolder(), 'exited')
    await using engines = await Engines.start({ count: 1 })
    const engine = engines.at(0) as Engine
    await engine.execute("process.on('exit', () => require('node:fs').writeFileSync(file, ''))", { file })
    await rejects(engine.with({ report: () => void engines.close() }).run(blockAfterTimer), EngineDied)
    equal(existsSync(file), false)
  })
})

describeWithPython('the finally block of an open Python generator at close()', () => {
  postponeKills()

  /** Returns the lines that the engine prints. */
  async function closeWithOpenStream(kind: string, cleanup: string, concurrency = 1): Promise<string[]> {
    const lines: string[] = []
    await using engines = await Engines.start({
      language: 'python',
      count: 1,
      concurrency,
      output: ({ text }) => lines.push(text),
    })
    const source = `import asyncio, os, sys, time
from czmq_engine import task
${kind} rows():
  signal = task().signal
  try:
    while True: yield 1
  finally: ${cleanup}`
    await engines.stream(python<() => Iterable<number>>(source)).next()
    await engines.at(0)?.idle()
    using _ = rescheduleTimers(EXIT_TIMEOUT_MS)
    await engines.close()
    return lines
  }

  for (const kind of ['def', 'async def'])
    it(`can open files, and has an aborted signal (${kind})`, async () => {
      deepEqual(await closeWithOpenStream(kind, 'open(os.devnull).close(); print(signal.aborted)'), ['True'])
    })

  it('cannot await, and its error is printed', async () => {
    match(
      String(await closeWithOpenStream('async def', 'await asyncio.sleep(600)')),
      /no running event loop$/,
    )
  })

  it('cannot call task()', async () => {
    match(String(await closeWithOpenStream('def', 'task()')), /only be called while a task runs$/)
  })

  it('is interrupted if it blocks, so that the engine still flushes its files', async () => {
    const file = join(temporaryFolder(), 'log')
    const cleanup = `sys.log = open(${JSON.stringify(file)}, "w"); sys.log.write("kept"); time.sleep(600)`
    match(String(await closeWithOpenStream('def', cleanup)), /did not close within 3 s$/)
    equal(readFileSync(file, 'utf8'), 'kept')
  })

  it('does not run with concurrency', async () => {
    deepEqual(await closeWithOpenStream('def', 'os.write(1, b"closed\\n")', 2), [])
  })
})
