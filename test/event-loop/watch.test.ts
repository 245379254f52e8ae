import assert from 'node:assert/strict'
import { closeSync, readSync } from 'node:fs'
import { addonBackend } from '../../src/event-loop/addon.ts'
import { pollBackend } from '../../src/event-loop/poll.ts'
import type { IoBackend, Watcher } from '../../src/event-loop/watcher.ts'
import { descriptorCalls } from '../../src/raw/system/descriptors.ts'
import { runCode } from '../helpers/child.ts'
import { skipWithout } from '../helpers/skip.ts'

const loops: [string, () => IoBackend | null][] = [
  ['addon', addonBackend],
  ['poll', pollBackend],
]

for (const [way, make] of loops) {
  describe(`watching descriptors (${way})`, () => {
    let loop: IoBackend
    let [readable, writable] = [-1, -1]
    let watchers: Watcher[] = []

    function watch(onReady: () => void): Watcher {
      const watcher = loop.watch(readable, onReady)
      watchers.push(watcher)
      return watcher
    }

    before(function () {
      const made = make()
      if (!made) skipWithout(this, 'the addon')
      loop = made
    })

    beforeEach(() => {
      ;[readable, writable] = descriptorCalls().pipe()
      watchers = []
    })

    afterEach(() => {
      for (const each of watchers) each.close()
      for (const each of [readable, writable]) closeSync(each)
    })

    it('calls back each time a descriptor becomes readable', async () => {
      for (let round = 0; round < 3; round++) {
        await new Promise<void>((resolve) => {
          const watcher = watch(() => {
            watcher.stop()
            readSync(readable, Buffer.alloc(10))
            watcher.close()
            resolve()
          })
          watcher.start()
          watcher.ref()
          descriptorCalls().writeByte(writable)
        })
      }
    })

    it('calls back for a descriptor that is already readable', async () => {
      descriptorCalls().writeByte(writable)
      await new Promise<void>((resolve) => {
        const watcher = watch(() => {
          watcher.close()
          resolve()
        })
        watcher.ref()
        watcher.start()
      })
    })

    it('does not call back after stop or close', async () => {
      let calls = 0
      const stopped = watch(() => calls++)
      stopped.start()
      stopped.ref()
      stopped.stop()
      stopped.unref()
      descriptorCalls().writeByte(writable)
      await awaitIterations()
      const closed = watch(() => calls++)
      closed.start()
      closed.ref()
      closed.close()
      await awaitIterations()
      assert.equal(calls, 0)
    })

    it('ignores calls on a closed watcher', () => {
      const watcher = watch(() => undefined)
      watcher.close()
      watcher.start()
      watcher.ref()
      watcher.stop()
      watcher.unref()
      watcher.close()
    })

    for (const [keeps, reference] of [
      ['exits while a watcher is unreferenced', 'unref'],
      ['stays alive while a watcher is referenced', 'ref'],
    ] as const) {
      it(`the process ${keeps}`, async () => {
        const outcome = await runCode(
          `import { ioBackend } from '$src/event-loop/index.ts'
           import { descriptorCalls } from '$src/raw/system/descriptors.ts'
           const [readable, writable] = descriptorCalls().pipe()
           const watcher = ioBackend().watch(readable, () => { console.log('told'); watcher.close() })
           watcher.start()
           watcher.${reference}()
           if ('${reference}' === 'ref') setTimeout(() => descriptorCalls().writeByte(writable), 300).unref()`,
          { env: { CZMQ_EVENT_LOOP: way } },
        )
        assert.deepEqual([outcome.code, outcome.stderr], [0, ''])
        assert.equal(outcome.stdout, reference === 'ref' ? 'told\n' : '')
      })
    }

    it('reports an error thrown by the callback as an uncaught exception, and keeps watching', async () => {
      const outcome = await runCode(
        `import { ioBackend } from '$src/event-loop/index.ts'
         import { descriptorCalls } from '$src/raw/system/descriptors.ts'
         const [readable, writable] = descriptorCalls().pipe()
         let calls = 0
         process.on('uncaughtException', (error) => console.log(error.message))
         const watcher = ioBackend().watch(readable, () => {
           if (++calls === 2) watcher.close()
           throw new Error('thrown ' + calls)
         })
         watcher.start()
         watcher.ref()
         descriptorCalls().writeByte(writable)`,
        { env: { CZMQ_EVENT_LOOP: way } },
      )
      assert.deepEqual([outcome.code, outcome.stderr, outcome.stdout], [0, '', 'thrown 1\nthrown 2\n'])
    })
  })
}

/** Waits for several event loop iterations. */
async function awaitIterations(): Promise<void> {
  for (let turn = 0; turn < 20; turn++) await new Promise((resolve) => setTimeout(resolve, 1))
}

describe('watching descriptors', () => {
  it('rejects the waiting call if there are no descriptors left for the pipe', async () => {
    const outcome = await runCode(
      `import { openSync } from 'node:fs'
       import { Pull } from '$src/index.ts'
       const pull = new Pull()
       pull.readable
       const opened = []
       try { for (;;) opened.push(openSync('/dev/null')) } catch {}
       const told = await pull.receive({ timeout: 30_000 }).catch((error) => error.message)
       console.log(told)`,
      { env: { CZMQ_EVENT_LOOP: 'poll' } },
    )
    assert.equal(outcome.stdout, 'cannot create a pipe: too many open files\n', outcome.stderr)
  })

  it('fails if the addon is required but missing', async () => {
    const outcome = await runCode(
      `import { liveHandles, Pull } from '$src/index.ts'
       try { new Pull() } catch (error) { console.log(error.code, liveHandles()) }`,
      { env: { CZMQ_EVENT_LOOP: 'addon', CZMQ_PREBUILD: '/nowhere' } },
    )
    assert.match(outcome.stdout, /^ERR_CZMQ_ADDON 0\n$/)
  })

  it('fails if CZMQ_EVENT_LOOP names an unknown backend', async () => {
    const outcome = await runCode(
      `import { Authenticator, liveHandles, Pull } from '$src/index.ts'
       for (const make of [() => new Pull(), () => new Authenticator()])
         try { make() } catch (error) { console.log(error.code, error.message, liveHandles()) }`,
      { env: { CZMQ_EVENT_LOOP: 'fallbak' } },
    )
    const message = "The environment variable CZMQ_EVENT_LOOP must be 'addon' or 'poll'. Received 'fallbak'"
    assert.equal(outcome.stdout, `ERR_INVALID_ARG_VALUE ${message} 0\n`.repeat(2), outcome.stderr)
  })
})
