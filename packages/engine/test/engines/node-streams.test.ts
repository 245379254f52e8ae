import { equal, ok, rejects } from 'node:assert/strict'
import { collect } from '../items.ts'
import { describeEngines } from '../started.ts'

/**
 * Yields the number of interruptible scripts that have run. The engine's clock is faked, so that each script
 * takes 3 ms, as on a busy machine, and each step takes no time.
 */
async function* scriptCounts(length: number): AsyncGenerator<number> {
  const { prototype } = (await import('node:vm')).Script
  const run = prototype.runInThisContext
  let scripts = 0
  prototype.runInThisContext = function (options) {
    scripts++
    return run.call(this, options)
  }
  performance.now = () => 3 * scripts
  for (let step = 0; step < length; step++) yield scripts
}

describeEngines('a stream of a Node.js engine', { count: 1 }, (engines) => {
  it('stops running a fast generator in interruptible scripts, even if each script is slow to start', async () => {
    const counts = await collect(engines().stream(scriptCounts, 300))
    ok((counts[50] ?? 0) >= 50)
    equal(new Set(counts.slice(150)).size, 1)
  })

  it('fails with the error that a Readable emits before the first read, and keeps its engine', async () => {
    const open = async () => {
      const { Readable } = await import('node:stream')
      return new Readable().destroy(new Error('It cannot be opened'))
    }
    await rejects(collect(engines().stream(open)), { name: 'TaskError', message: 'It cannot be opened' })
    equal(engines().at(0)?.statistics.died, 0)
  })

  it('does not stream a string', async () => {
    await rejects(collect(engines().stream(() => 'ab')), /needs a generator/)
  })
})
