import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { runCode } from '../../../../test/helpers/child.ts'
import { freshFolder } from '../../../../test/helpers/folder.ts'

describe('daemons that start at the same time on macOS', () => {
  const folder = freshFolder()

  it('get one ipc:// path only once, and can share its folder', async () => {
    const { stdout, stderr } = await runCode(
      `import { Daemon } from '@czmq/remote'
      import { context } from 'czmq'
      // With a context, daemons use libzmq, as they always do on macOS
      const start = (name) => Daemon.start({ address: 'ipc://' + process.argv[1] + '/' + name, context })
      // The native code is loaded for the real platform
      await (await start('first')).close()
      Object.defineProperty(process, 'platform', { value: 'darwin' })
      const results = await Promise.allSettled(['shared', 'shared', 'other'].map(start))
      for (const each of results) await each.value?.close()
      console.log(results.map((each) => each.reason?.code ?? 'started').sort().join())`,
      { args: [folder()], cwd: join(import.meta.dirname, '../..') },
    )
    assert.equal(stdout, 'EADDRINUSE,started,started\n', stderr)
    assert.deepEqual(
      readdirSync(folder()).filter((name) => !/^(first|shared|other)$/.test(name)),
      [],
    )
  })
})
