import assert, { deepEqual, rejects } from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { Engines, module } from '../../src/index.ts'
import { JetStreamQueue } from '../../src/jetstream.ts'
import { describeNats } from './nats.ts'
import { Program } from './program.ts'
import type * as Tasks from './tasks.ts'

const { note, endProgram } = module<typeof Tasks>(new URL('./tasks.ts', import.meta.url))
const range = (length: number): number[] => Array.from({ length }, (_, index) => index)

describeNats('a JetStreamQueue whose processes are killed', function (nats) {
  this.timeout(180_000)
  const folder = freshFolder()

  /** How often each task ran. */
  function runs(file: string): Map<number, number> {
    const counts = new Map<number, number>()
    for (const line of readFileSync(file, 'utf8').trimEnd().split('\n'))
      counts.set(Number(line), (counts.get(Number(line)) ?? 0) + 1)
    return counts
  }

  it('loses no result when a worker, the reader and the server are killed', async () => {
    const options = nats().createQueueOptions({ ackWait: 1000 })
    const { name } = options
    const file = join(folder(), 'all')
    await using queue = await JetStreamQueue.open(options)
    await using engines = await Engines.start({ count: 2, output: 'ignore' })
    await using worker = new Program('worker.ts', nats().address, name)
    await using reader = new Program('reader.ts', nats().address, name, 'night', file, '400')
    // Let each worker finish some tasks before it is killed
    for (const value of range(60)) deepEqual(await reader.readLine(), String(value * 2))
    const end = new AbortController()
    const served = queue.serve(engines, { signal: end.signal })
    await worker.kill()
    for (const value of range(60)) deepEqual(await reader.readLine(), String((60 + value) * 2))
    await reader.kill()
    const items = range(400).map((value) => ({ file, value, time: 5 }))
    const seen: number[] = []
    for await (const result of queue.map(note, items, { id: 'night', window: 20 })) {
      if (seen.push(result) !== 100 && seen.length !== 200) continue
      await nats().kill()
      await nats().start()
    }
    deepEqual(
      seen,
      range(400).map((value) => value * 2),
    )
    end.abort()
    await served
    const counts = runs(file)
    deepEqual(
      [...counts.keys()].sort((one, other) => one - other),
      range(400),
    )
    // Only the killed worker's tasks run twice, and a few that were running when the server was killed
    const again = [...counts.values()].filter((times) => times > 1).length
    assert(again <= 40, `${again} tasks ran more than once`)
  })

  it('fails a task that keeps killing workers, after its last retry', async () => {
    const options = nats().createQueueOptions({ ackWait: 500 })
    await using queue = await JetStreamQueue.open(options)
    const file = join(folder(), 'deadly')
    const results = queue.map(endProgram, [{ file, value: 7 }], { id: 'deadly', retries: 1 }).toArray()
    const refused = rejects(results, {
      name: 'EngineDied',
      message: /lost \S+ of item 0\. Its worker disappeared in the last of 2 attempts$/,
    })
    // The task kills two workers in turn, and the third reports the failure
    await using _one = new Program('worker.ts', nats().address, options.name)
    await using _two = new Program('worker.ts', nats().address, options.name)
    await using _three = new Program('worker.ts', nats().address, options.name)
    await refused
    // A worker that stalls for longer than `ackWait` runs the task after the failure was reported
    await until(() => existsSync(file) && (runs(file).get(7) ?? 0) >= 2)
    deepEqual(runs(file), new Map([[7, 2]]))
  })
})
