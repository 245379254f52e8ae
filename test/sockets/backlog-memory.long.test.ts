import assert from 'node:assert/strict'
import { runChild } from '../helpers/child.ts'
import { describePatched } from '../helpers/patched.ts'
import { itIf } from '../helpers/skip.ts'

const { header } = process.report.getReport() as { header: { glibcVersionRuntime?: string } }
const itWithGlibc = itIf('glibc', header.glibcVersionRuntime !== undefined)

async function measure(scenario: 'pool' | 'kept', size: number): Promise<number> {
  const { code, stdout, stderr } = await runChild('test/sockets/children/backlog-memory.ts', {
    args: [scenario, String(size)],
  })
  assert.deepEqual({ code, stderr }, { code: 0, stderr: '' })
  return Number(stdout)
}

describePatched('the memory of a backlog', () => {
  itWithGlibc('is kept up to 16 MiB, and freed when the open sockets are idle', async () => {
    const pooled = await measure('pool', 30_000)
    assert.ok(pooled < 18 * 2 ** 20, `${pooled} bytes`)
  })

  // Without long reads, a frame holds a buffer of 8 KiB and its counters, which together take 18 KiB
  for (const size of [100, 1024, 8192])
    itWithGlibc(`is not held by one kept frame of ${size} bytes in a thousand`, async () => {
      const held = await measure('kept', size)
      assert.ok(held >= size / 2 && held < 20 * 1024, `${held} bytes for each frame`)
    })
})
