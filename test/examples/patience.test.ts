import assert from 'node:assert/strict'
import { once } from 'node:events'
import { setImmediate } from 'node:timers/promises'
import { Patience } from '../../examples/pipeline/patience.ts'

/** A worker that emits an event when it is given up. */
class FakeWorker extends EventTarget {
  readonly owesAnswers: boolean
  reason: string | null = null

  constructor(owesAnswers: boolean) {
    super()
    this.owesAnswers = owesAnswers
  }

  lose(reason: string): void {
    this.reason = reason
    this.dispatchEvent(new Event('lost'))
  }
}

describe('the worker timeout of the pipeline example', () => {
  let patience: Patience

  afterEach(() => patience.end())

  it('expires only for a worker with an outstanding reply', async () => {
    const workers = [new FakeWorker(false), new FakeWorker(true)] as const
    patience = new Patience([...workers], 100)
    await once(workers[1], 'lost')
    assert.equal(workers[1].reason, 'did not answer for 0.1 s and was ended')
    assert.equal(workers[0].reason, null)
  })

  it('restarts with each reply', async () => {
    const worker = new FakeWorker(true)
    const start = performance.now()
    patience = new Patience([worker], 100)
    const answers = setInterval(() => patience.renew(), 10)
    setTimeout(() => clearInterval(answers), 300)
    await once(worker, 'lost')
    assert.ok(performance.now() - start > 300)
  })

  it('does not count the time during which the process was suspended', async () => {
    const worker = new FakeWorker(true)
    patience = new Patience([worker], 100)
    // Timers that are due run before the code after the awaits.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 250)
    await setImmediate()
    await setImmediate()
    assert.equal(worker.reason, null)
  })
})
