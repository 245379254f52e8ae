import assert from 'node:assert/strict'
import { runChild } from '../helpers/child.ts'
import { describePatched } from '../helpers/patched.ts'

describePatched('large received frames', () => {
  // V8 by itself marks its whole heap every 64 MiB, or 9 to 15 times here
  for (const kib of [256, 4096])
    it(`are freed without full garbage collections, at ${kib} KiB`, async () => {
      const { code, stdout, stderr } = await runChild('test/sockets/children/large-frames.ts', {
        args: [String(kib * 1024)],
        // The size of the young generation otherwise depends on how the program was loaded
        execArgv: ['--max-semi-space-size=1'],
      })
      assert.deepEqual({ code, stderr }, { code: 0, stderr: '' })
      assert.ok(Number(stdout) <= 4, `${stdout.trim()} full collections`)
    })
})
