import { deepEqual, equal, rejects } from 'node:assert/strict'
import { python } from '../../src/index.ts'
import { describeEngines } from '../started.ts'

/** Runs one of several clients. The first reply of each is delivered just when the interrupt arrives. */
const poll = python<(name: string) => AsyncIterable<unknown>>(`
  import asyncio, signal, sys, time
  from czmq_engine import task

  def deliver(reply):
      signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGINT])
      task().report(0)
      while signal.SIGINT not in signal.sigpending(): time.sleep(0.001)
      try:
          signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGINT])
      finally:
          reply.set_result(1)

  async def call(function, *args): function(*args)

  async def loop(name, read=asyncio.Future):
      reply = asyncio.Future()
      asyncio.get_running_loop().call_soon(deliver, reply)
      try:
          while True:
              await asyncio.wait_for(reply, 1000)
              reply = read()
      except asyncio.CancelledError:
          pass
      # One more cancellation would cut this cleanup
      sys.cleaned = await asyncio.wait_for(asyncio.sleep(0.05, name), 1000)

  def always_ready(name): return loop(name, read=lambda: call(int))

  async def gather(name):
      try:
          # The interrupt ends the last job, and so completes the result
          await asyncio.wait_for(asyncio.gather(call(deliver, asyncio.Future()), return_exceptions=True), 1000)
      finally:
          sys.cleaned = await asyncio.sleep(0.05, name)

  async def nested(name): await asyncio.wait_for(loop(name), 1000)

  def own_loop(name): asyncio.run(loop(name))

  async def generator(name): yield await loop(name)

  def poll(name): return globals()[name](name)`)

const readState = python<() => unknown[]>(`
  import os, sys
  def read_state(): return [os.getpid(), getattr(sys, 'cleaned', None), sys.gettrace()]`)

/** Sets or removes a trace function, as a debugger does. Returns whether the last one that it set was still there. */
const setTrace = python<(isOn: boolean) => boolean>(`
  import functools, sys
  def set_trace(is_on):
      was_kept = sys.gettrace() is getattr(sys, 'debugger', False)
      # Python removes a trace function that is interrupted, which cannot happen to this one in C
      sys.debugger = functools.partial(sys.audit, 'debugger') if is_on else None
      sys.settrace(sys.debugger)
      return was_kept`)

/** Is interrupted between two steps of asyncio, while it waits. */
const idle = python<() => void>(`
  import asyncio
  from czmq_engine import task
  async def idle():
      asyncio.get_running_loop().call_soon(task().report, 0)
      await asyncio.wait_for(asyncio.Future(), 1000)`)

describeEngines('a Python task that uses wait_for', { language: 'python', count: 1 }, (engines) => {
  for (const name of ['loop', 'always_ready', 'gather', 'nested', 'generator', 'own_loop'])
    it(`is stopped, cleans up and keeps its engine: ${name}`, async () => {
      const [pid] = await engines().run(readState)
      const stop = new AbortController()
      const view = engines().with({ signal: stop.signal, report: () => stop.abort() })
      const running = name === 'generator' ? view.stream(poll, name).next() : view.run(poll, name)
      await rejects(running, { name: 'AbortError' })
      deepEqual(await engines().run(readState), [pid, name, null])
    })

  it("keeps a debugger's trace function when it is stopped", async () => {
    await engines().run(setTrace, true)
    const stop = new AbortController()
    const view = engines().with({ signal: stop.signal, report: () => stop.abort() })
    await rejects(view.run(idle), { name: 'AbortError' })
    equal(await engines().run(setTrace, false), true)
  })
})
