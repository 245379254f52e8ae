import assert from 'node:assert/strict'
import { Pull, Push } from '../../src/index.ts'
import { createIpcAddresses, endPrograms, start } from './program.ts'

describe('the example of a pipeline with a kill signal', () => {
  afterEach(endPrograms)

  it('runs each task once, and stops the workers', async () => {
    const [tasks = '', results = '', control = ''] = createIpcAddresses(3)
    const workers = ['Ada', 'Bob'].map((name) =>
      start('pipeline-kill/worker', name, 1, tasks, results, control),
    )
    const sink = start('pipeline-kill/sink', 60_000, results, control)
    const ventilator = start('pipeline-kill/ventilator', 50, 2, tasks, results, control)
    await Promise.all([sink, ventilator, ...workers].map((each) => each.endsWith(0)))
    const done = workers.flatMap(({ lines }) => lines.map((each) => Number(each.split(' ').at(-1))))
    assert.deepEqual(
      done.sort((a, b) => a - b),
      Array.from({ length: 50 }, (_, index) => index + 1),
    )
    assert.equal(sink.lines.at(-1), 'sink: 50 results, missing: none')
  })

  it('fails if the number of tasks never arrives', async () => {
    const [results = '', control = ''] = createIpcAddresses(2)
    const sink = start('pipeline-kill/sink', 100, results, control)
    using worker = new Push({ linger: 0 })
    worker.connect(results)
    await worker.send(['result', 1, 'Ada'])
    await sink.endsWith(1)
    assert.equal(sink.lines.at(-1), 'sink: 1 results, missing: unknown')
  })

  it('stops a ventilator that has lost all its workers', async () => {
    const [tasks = '', results = '', control = ''] = createIpcAddresses(3)
    const sink = start('pipeline-kill/sink', 60_000, results, control)
    const worker = start('pipeline-kill/worker', 'Ada', 600_000, tasks, results, control)
    const ventilator = start('pipeline-kill/ventilator', 1_000_000, 1, tasks, results, control)
    await worker.line(/working on/)
    await worker.kill()
    await sink.end('SIGTERM', 1)
    await ventilator.endsWith(1)
  })

  it('lists the tasks that were lost with a worker, and stops the other workers', async () => {
    const [tasks = '', held = '', results = '', control = ''] = createIpcAddresses(4)
    // The test holds the results back, so that the sink's timeout cannot expire while Ada still works
    using collected = new Pull({ receiveTimeout: 60_000 })
    using forwarded = new Push({ linger: 0 })
    await collected.bind(held)
    forwarded.connect(results)
    const sink = start('pipeline-kill/sink', 4000, results, control)
    const stuck = start('pipeline-kill/worker', 'Bob', 600_000, tasks, held, control)
    const ada = start('pipeline-kill/worker', 'Ada', 0, tasks, held, control)
    const ventilator = start('pipeline-kill/ventilator', 20, 2, tasks, held, control)
    const lost = await stuck.line(/working on (.*)/)
    await ventilator.line(/are distributed/)
    await stuck.kill()
    // Expect 11 messages: the announcement of the number of tasks, and Ada's 10 results
    const messages: Buffer[][] = []
    while (messages.length < 11) messages.push(await collected.receive())
    await forwarded.sendMany(messages)
    await Promise.all([ventilator.endsWith(0), sink.endsWith(1), ada.endsWith(0)])
    const everySecond = (first: number) => Array.from({ length: 10 }, (_, index) => first + 2 * index)
    assert.equal(sink.lines.at(-1), `sink: 10 results, missing: ${everySecond(Number(lost)).join(' ')}`)
    assert.deepEqual(
      ada.lines,
      everySecond(3 - Number(lost)).map((task) => `Ada: working on ${task}`),
    )
  })
})
