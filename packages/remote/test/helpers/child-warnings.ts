import assert from 'node:assert/strict'
import { runCode } from '../../../../test/helpers/child.ts'

/**
 * Runs statements in a child process, for warnings that a process emits only once. The statements can use
 * `serve(object, daemonOptions, contextOptions)`, which resolves to a proxy.
 *
 * @returns The lines that the statements print, and then a line for each warning, with its code and message.
 */
export async function runAndListWarnings(statements: string): Promise<string[]> {
  const program = `import * as remote from '@czmq/remote'
    const warnings = []
    process.removeAllListeners('warning').on('warning', (each) => warnings.push(each.code + ': ' + each.message))
    const closables = []
    async function serve(object, daemonOptions, contextOptions) {
      const heartbeat = { timeout: 60_000 }
      const daemon = await remote.Daemon.start({ address: 'tcp://127.0.0.1:*', heartbeat, ...daemonOptions })
      const com = new remote.Context({ timeout: 60_000, connectTimeout: 60_000, heartbeat, ...contextOptions })
      closables.push(com, daemon)
      daemon.provide('com.foo.it', object)
      return com.connect(daemon.address, 'com.foo.it')
    }
    ${statements}
    for (const each of closables) await each.close()
    for (const each of warnings) console.log(each)`
  const { code, stdout, stderr } = await runCode(program)
  assert.deepEqual({ code, stderr }, { code: 0, stderr: '' })
  return stdout.trimEnd().split('\n')
}
