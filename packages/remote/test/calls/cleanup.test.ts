import assert from 'node:assert/strict'
import { once } from 'node:events'
import { join } from 'node:path'
import { call, current } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { startTypeScript } from '../helpers/programs.ts'
import { useServe } from '../helpers/serve.ts'

describe('a remote call after a cancellation', () => {
  const serve = useServe()
  const connectToLocks = async () => {
    const { proxy, com } = await serve({ unlock: () => current().caller.token }, { delegate: true })
    com.token = 'service'
    return proxy
  }

  for (const [state, ahead] of [
    ['waits at yield', 0],
    ['is working', 2],
  ] as const)
    it(`is made with the caller's token in the finally block of a generator that ${state}`, async () => {
      const [locks, seen] = [await connectToLocks(), Promise.withResolvers<unknown>()]
      const { proxy } = await serve({
        async *rows() {
          try {
            yield 1
            await once(current().signal, 'abort')
            yield 2
          } finally {
            seen.resolve([await locks.unlock().catch(String), current().signal.aborted])
          }
        },
      })
      for await (const _ of call(proxy, { token: 'guest', ahead }).rows()) break
      assert.deepEqual(await seen.promise, ['guest', true])
    })

  it("is made with the caller's token if it is detached", async () => {
    const [locks, seen, stop] = [
      await connectToLocks(),
      Promise.withResolvers<unknown>(),
      new AbortController(),
    ]
    const { proxy } = await serve({
      async work() {
        stop.abort()
        await once(current().signal, 'abort')
        seen.resolve(call(locks, { detached: true }).unlock())
      },
    })
    await assert.rejects(call(proxy, { token: 'guest', signal: stop.signal }).work(), { name: 'Cancelled' })
    assert.equal(await seen.promise, 'guest')
  })
})

describe('CancelWarning', () => {
  const { also } = useFixtures()

  for (const kind of ['cleanup', 'notifications'])
    it(`is emitted once for lost ${kind}, and not for an expected cancellation`, async () => {
      const program = also(
        startTypeScript(join(import.meta.dirname, '../helpers/cancelled-calls.ts'), [kind]),
      )
      assert.equal(await program.readLine(), '[]')
      const warnings = JSON.parse(await program.readLine()) as string[]
      assert.match(warnings.join('\n'), /^CancelWarning: .* was not made.*detached: true.*$/)
    })
})
