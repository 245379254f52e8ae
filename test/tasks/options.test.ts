import assert from 'node:assert/strict'
import { TaskWorker } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { until } from '../helpers/until.ts'
import { Bed, echo, failureOf, Gate, range } from './bed.ts'

describePatched('the options and status of a Dispatcher', () => {
  it('retries a task in another worker, and end waits for its pause', async () => {
    await using bed = new Bed<string, string>()
    bed.serve(() => assert.fail('broken'))
    const result = bed.tasks.run('task', { retries: 1000 })
    await until(() => bed.tasks.status.workers[0]?.failed === 1)
    const { serving } = bed.serve(echo)
    await Promise.all([bed.tasks.end(), serving])
    assert.equal(await result, 'task')
  })

  it('fails with the error of the last attempt', async () => {
    await using bed = new Bed()
    let count = 0
    bed.serve(() => assert.fail(`failure ${++count}`), {}, new TaskWorker({ name: 'ada' }))
    await assert.rejects(bed.tasks.map([1], { retries: 1 }).toArray(), {
      code: 'ERR_CZMQ_TASK',
      message: 'Task 0 failed in the worker ada at 127.0.0.1 (attempt 2 of 2): failure 2',
    })
  })

  it("gives the error of a timeout the last attempt's error as its cause", async () => {
    await using bed = new Bed()
    // The timeout begins only when the loop asks for a result
    const outcomes = bed.tasks.map([1], { retries: 1000, timeout: 1 }).settled()
    bed.serve(() => assert.fail('broken'))
    await until(() => Number(bed.tasks.status.workers[0]?.failed) > 0)
    const { code, cause } = await failureOf(outcomes.next())
    assert.deepEqual([code, cause.code, cause.cause.message], ['EAGAIN', 'ERR_CZMQ_TASK', 'broken'])
    assert.equal(bed.tasks.status.waiting, 0)
  })

  it('fails a task at its timeLimit, aborts its handler, and goes on', async () => {
    await using bed = new Bed<string, string>()
    const gate = new Gate<string>()
    bed.serve(gate.handler, {}, new TaskWorker({ name: 'ada' }))
    const outcomes = await Array.fromAsync(bed.tasks.map(['a', 'b'], { timeLimit: 20 }).settled())
    assert.deepEqual(
      outcomes.map((each) => 'reason' in each && each.reason.message),
      [0, 1].map(
        (n) => `ETIMEDOUT: Task ${n} has exceeded its timeLimit of 20 ms in the worker ada at 127.0.0.1`,
      ),
    )
    await until(() => gate.aborted.length === gate.started.length)
    gate.open()
    assert.equal(await bed.tasks.run('c', { timeLimit: 60_000 }), 'c')
  })

  it('sends the waiting call with the highest priority first', async () => {
    await using bed = new Bed<number, number>()
    const calls = [0, 5, -3, 5, 1].map((priority, index) => bed.tasks.run(index, { priority }))
    const started: number[] = []
    bed.serve((index) => started.push(index))
    await Promise.all(calls)
    assert.deepEqual(started, [1, 3, 4, 0, 2])
  })

  for (const [name, options] of Object.entries({
    timeout: { timeout: 60_000 },
    timeLimit: { timeLimit: 60_000 },
    signal: { signal: new AbortController().signal },
  }))
    it(`sends a call with a ${name} without a batch`, async () => {
      await using bed = new Bed<number, number>()
      const raw = bed.connectRaw()
      const calls = Promise.all(range(200).map((n) => bed.tasks.run(n, n % 20 === 19 ? options : {})))
      await raw.join({ time: 0 })
      for (let count = 0; count < 200;) {
        const { id, tasks } = await raw.receive()
        assert.ok(tasks.length === 1 || tasks.every((n) => Number(n) % 20 !== 19), String(tasks))
        count += tasks.length
        await raw.socket.sendJson({ id, results: tasks, time: 0 })
      }
      assert.deepEqual(await calls, range(200))
    })

  it('has the tasks and workers in its status', async () => {
    await using bed = new Bed<number, number>()
    const { tasks } = bed
    const nothing = { waiting: 0, running: 0, slots: 0, workers: [] }
    assert.deepEqual(tasks.status, nothing)

    const gate = new Gate<number>()
    const handler: typeof gate.handler = (n, context) =>
      n === 4 ? assert.fail('no') : gate.handler(n, context)
    bed.serve(handler, { concurrency: 2 }, new TaskWorker({ name: 'ada' }))
    const calls = Promise.allSettled(range(5).map((n) => tasks.run(n)))
    await until(() => gate.started.length === 2)
    const ada = { name: 'ada', address: '127.0.0.1', userId: null, slots: 2, running: 2, done: 0, failed: 0 }
    assert.deepEqual(tasks.status, { waiting: 3, running: 2, slots: 2, workers: [ada] })

    gate.open()
    await calls
    assert.deepEqual(tasks.status, {
      ...nothing,
      slots: 2,
      workers: [{ ...ada, running: 0, done: 4, failed: 1 }],
    })
    tasks.close()
    assert.deepEqual(tasks.status, nothing)
  })
})
