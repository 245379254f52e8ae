import { equal, ok } from 'node:assert/strict'
import { once } from 'node:events'
import { setImmediate } from 'node:timers/promises'
import { anySignal } from '../../src/session/any-signal.ts'

describe('anySignal', () => {
  it('is aborted by a timeout that nothing else refers to', async () => {
    const signal = anySignal(new AbortController().signal, AbortSignal.timeout(50))
    await setImmediate()
    ok(globalThis.gc)
    globalThis.gc()
    // The timer of a signal does not keep the process running
    const running = setInterval(() => {}, 1000)
    if (!signal.aborted) await once(signal, 'abort')
    clearInterval(running)
    equal((signal.reason as Error).name, 'TimeoutError')
  })
})
