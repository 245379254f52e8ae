import assert from 'node:assert/strict'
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

  it('lists the tasks that were lost with a worker, and stops the other workers', async () => {
    const [tasks = '', results = '', control = ''] = createIpcAddresses(3)
    const sink = start('pipeline-kill/sink', 4000, results, control)
    const stuck = start('pipeline-kill/worker', 'Bob', 600_000, tasks, results, control)
    const ada = start('pipeline-kill/worker', 'Ada', 0, tasks, results, control)
    const ventilator = start('pipeline-kill/ventilator', 20, 2, tasks, results, control)
    const lost = await stuck.line(/working on (.*)/)
    await stuck.kill()
    await ventilator.endsWith(0)
    await sink.endsWith(1)
    await ada.endsWith(0)
    const missing = (await sink.line(/missing: (.*)/)).split(' ')
    assert.ok(missing.includes(lost))
    const done = ada.lines.map((each) => each.split(' ').at(-1) ?? '')
    assert.equal(Number(await sink.line(/(\d+) results,/)) + missing.length, 20)
    assert.equal(new Set(done).size, done.length)
    // On a busy machine, a task may be done after the sink has given up on it
    const all = [...new Set([...done, ...missing])].map(Number).sort((a, b) => a - b)
    assert.deepEqual(
      all,
      Array.from({ length: 20 }, (_, index) => index + 1),
      'each is done or named',
    )
  })
})
