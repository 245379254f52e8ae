import assert from 'node:assert/strict'
import { runChild, runCode } from '../helpers/child.ts'
import { itIf } from '../helpers/skip.ts'
import { hasAddon } from '../helpers/tools.ts'
import { WITH_AND_WITHOUT_ADDON } from './ends.ts'

describe('closing sockets, monitors and workers in any order', function () {
  this.timeout(180_000)

  for (const [name, env] of WITH_AND_WITHOUT_ADDON) {
    it(`neither stalls other sockets nor leaks a monitored socket (${name})`, async () => {
      const { code, stdout, stderr } = await runChild('test/sockets/children/closing-order.ts', {
        env,
        execArgv: ['--expose-gc'],
      })
      assert.deepEqual(
        { code, stdout },
        { code: 0, stdout: 'workers\nmonitors\ncontext\ncollected\n' },
        stderr,
      )
    })
  }

  itIf('the addon', hasAddon)(
    'leaves nothing that blocks exit if workers are terminated while they create authenticators',
    async () => {
      const worker = `
      const { parentPort } = require('node:worker_threads')
      import('$src/index.ts').then(({ Authenticator, Context }) => {
        for (let count = 0; ; count++) {
          const context = new Context()
          new Authenticator({ context }).close()
          context.close()
          if (count === 0) parentPort.postMessage('running')
        }
      })`
      const outcome = await runCode(`
      import { once } from 'node:events'
      import { Worker } from 'node:worker_threads'
      import '$src/index.ts'
      for (let count = 0; count < 6; count++) {
        const worker = new Worker(${JSON.stringify(worker)}, { eval: true, execArgv: [] })
        await once(worker, 'message')
        await worker.terminate()
      }`)
      assert.deepEqual([outcome.code, outcome.signal], [0, null], outcome.stderr)
    },
  )
})
