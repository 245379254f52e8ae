import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'

/** Closes a daemon whose only cleanup never ends. */
const SHUTDOWN = `
  const { Context, current, Daemon } = await import('@czmq/remote')
  process.on('warning', ({ name, code }) => name === 'CleanupWarning' && console.log(code))
  const daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
  daemon.provide('com.foo.cart', { open: () => current().track({ close: () => new Promise(() => {}) }) })
  const com = new Context({ timeout: 60_000, connectTimeout: 60_000 })
  await com.connect(daemon.address, 'com.foo.cart').open()
  await daemon.close()
  console.log('closed')
  process.exit()`

const MOCKS = {
  'setTimeout is mocked': "mock.timers.enable({ apis: ['setTimeout'] })",
  'all timers were mocked and reset': 'mock.timers.enable(); mock.timers.reset()',
}

describe('the time limit of cleanup', () => {
  for (const [name, mocking] of Object.entries(MOCKS))
    it(`expires if ${name} before the import`, async () => {
      const program = `import { mock } from 'node:test'; ${mocking}; ${SHUTDOWN}`
      const args = ['--input-type=module', '--eval', program]
      const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 55_000 })
      assert.equal(stdout, 'CZMQ_REMOTE_CLEANUP_UNFINISHED\nclosed\n')
    })
})
