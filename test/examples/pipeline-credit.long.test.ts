import assert from 'node:assert/strict'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { CreditPipeline } from './credit-pipeline.ts'
import { endPrograms } from './program.ts'

const NEVER_MS = 600_000

describe('the credit-based pipeline example', () => {
  let pipeline: CreditPipeline

  beforeEach(async () => {
    // A link that is replaced loses its tasks
    process.env.LINK_TIMEOUT_MS = String(NEVER_MS)
    pipeline = new CreditPipeline()
    await pipeline.prepare('ada', 'bob', 'eve')
  })

  afterEach(async () => {
    delete process.env.LINK_TIMEOUT_MS
    await endPrograms()
    pipeline.close()
  })

  it('reassigns the tasks of killed and stuck workers', async () => {
    const [sink, ventilator] = [pipeline.sink(), pipeline.ventilator(30, 500)]
    const [killed, stuck] = [pipeline.worker('bob', NEVER_MS), pipeline.worker('eve', NEVER_MS)]
    await Promise.all([killed.line(/working on/), stuck.line(/working on/)])
    await killed.kill()
    pipeline.worker('ada', 0)
    await ventilator.endsWith(0)
    pipeline.assertDone(30)
    await sink.end()
  })

  it("reassigns a stopped worker's tasks at once, and rejects a worker whose key was removed", async () => {
    rmSync(join(pipeline.folder, 'clients', 'eve'))
    const [sink, ventilator] = [pipeline.sink(), pipeline.ventilator(500, NEVER_MS)]
    const [leaving, removed] = [pipeline.worker('bob', 100), pipeline.worker('eve', 0)]
    await sink.line(/by bob/)
    await leaving.end()
    assert.deepEqual(await removed.ended, [1, null])
    assert.match(removed.stderr, /has rejected this certificate/)
    const staying = pipeline.worker('ada', 0)
    await ventilator.endsWith(0)
    pipeline.assertDone(500)
    await staying.kill()
    const started = [...leaving.lines, ...staying.lines].filter((line) => line.includes('working on'))
    assert.equal(started.length, 500)
  })
})
