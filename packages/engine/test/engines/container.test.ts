import { equal, throws } from 'node:assert/strict'
import { getEventListeners } from 'node:events'
import { Engines } from '../../src/index.ts'
import { describeEngines } from '../started.ts'

describeEngines('the abort signal of a task', { count: 1 }, (engines) => {
  it('has no listeners left after the task, so it can be garbage-collected', async () => {
    const { signal } = new AbortController()
    const signalled = engines().with({ signal })
    await Promise.all([signalled.run(() => 1), signalled.map((n: number) => n, [1]).toArray()])
    equal(getEventListeners(signal, 'abort').length, 0)
  })
})

describe('new Engines', () => {
  it('suggests Engines.start if it is passed options', () => {
    throws(() => new Engines({ count: 2 } as never), /use await Engines\.start\(options\)/)
  })
})
