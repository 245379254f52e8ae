import assert from 'node:assert/strict'
import { type CallOptions, call } from '../../src/index.ts'
import { withStoppedClock } from '../helpers/clock.ts'
import { useServe } from '../helpers/serve.ts'

describe('a call that outlasts the method which began it', () => {
  const serve = useServe()

  /** Begins a job in a method that returns at once. Resolves to its outcome after that method's deadline. */
  async function runJob(options: CallOptions): Promise<unknown> {
    const [begun, finish] = [Promise.withResolvers<void>(), Promise.withResolvers<string>()]
    const { proxy: worker } = await serve({
      work(): Promise<string> {
        begun.resolve()
        return finish.promise
      },
    })
    let job: Promise<unknown> | undefined
    const { proxy: front } = await serve({
      start(): void {
        job = call(worker, options).work().catch(String)
      },
    })

    return withStoppedClock(async (advance) => {
      await Promise.all([call(front, { timeout: 200 }).start(), begun.promise])
      advance(201)
      if (options.detached) finish.resolve('done')
      const outcome = await job
      finish.resolve('too late')
      return outcome
    })
  }

  it('names the inherited deadline when it times out, and succeeds with the remedy', async () => {
    assert.match(String(await runJob({})), /within 200 ms, the deadline of the method .*\{ detached: true \}/)
    assert.equal(await runJob({ detached: true }), 'done')
  })

  it('does not name it if its own timeout was shorter', async () => {
    assert.match(String(await runJob({ timeout: 100 })), /There was no reply within 100 ms$/)
  })
})
