import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'

describe('garbage collection of zcert', () => {
  it('frees unreferenced certificates, including modified ones', async () => {
    const { stdout, stderr } = await runCode(
      `
      import { setImmediate } from 'node:timers/promises'
      import { liveHandles, zcert } from '$src/index.ts'
      import { collectUntil } from '$test/helpers/gc.ts'
      const drop = () => {
        const cert = zcert.new()
        zcert.setMeta(cert, 'a', '1')
        zcert.setMeta(cert, 'a', '2')
        zcert.dup(cert)
      }
      for (let each = 0; each < 1000; each++) drop()
      await collectUntil(() => liveHandles() === 0)
      console.log(liveHandles())`,
      { execArgv: ['--expose-gc'] },
    )
    assert.equal(stdout.trim(), '0', stderr)
  })
})
