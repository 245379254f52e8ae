import { equal, rejects } from 'node:assert/strict'
import { until } from '../../../../test/helpers/until.ts'
import { Engines, python } from '../../src/index.ts'
import { findInstalled } from '../installed.ts'
import { postponeKills } from '../timers.ts'

const PYTHON = findInstalled('Python 3.14', 'PYTHON_3_14', 'python314/bin/python3')

/** Holds a lock, and records the interrupts that the engine has handled. */
const PREPARE = `
import threading
from czmq_engine import state
lock, waiters, interrupted = threading.Lock(), [], threading.Event()
lock.acquire()
def interrupt(task, original=state.engine.interrupts.interrupt):
    original(task)
    interrupted.set()
state.engine.interrupts.interrupt = interrupt`

const waitAndLoop = python<() => void>(`
  def wait():
      waiters.append(1)
      with lock:
          while True:
              pass`)

PYTHON.describe('a Python 3.14 engine with concurrency', () => {
  postponeKills()

  it('stops a task that is cancelled while it waits in `with lock`, and releases that lock', async () => {
    await using engines = await Engines.start({
      language: 'python',
      command: PYTHON.command,
      count: 1,
      concurrency: 2,
    })
    const evaluate = (code: string) => engines.run(python<() => unknown>(`lambda: ${code}`))
    await engines.at(0)?.execute(PREPARE)

    const controller = new AbortController()
    const cancelled = rejects(engines.with({ signal: controller.signal }).run(waitAndLoop), {
      name: 'AbortError',
    })
    await until(async () => (await evaluate('len(waiters)')) === 1)
    controller.abort()
    equal(await evaluate('interrupted.wait(30)'), true)

    await evaluate('lock.release()')
    await cancelled
    await until(async () => (await evaluate('len(state.engine.interrupts.tasks)')) === 1)
    equal(await evaluate('lock.locked()'), false)
  })
})
