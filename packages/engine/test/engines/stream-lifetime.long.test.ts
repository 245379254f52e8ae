import { deepEqual, equal, match, notEqual, rejects } from 'node:assert/strict'
import { once } from 'node:events'
import { Engines } from '../../src/index.ts'
import { waitForExit } from '../exit.ts'
import { collect } from '../items.ts'
import { assertNoLeftovers } from '../leftovers.ts'
import { postponeKills } from '../timers.ts'

function* pids(): Generator<number> {
  for (let row = 0; row < 200; row++) yield process.pid
}

async function readNextPid(stream: AsyncIterator<number>): Promise<number> {
  return (await stream.next()).value
}

describe('a finished stream', () => {
  it('leaves nothing in its signal', async () => {
    await using engines = await Engines.start({ count: 1 })
    await assertNoLeftovers((signal) => collect(engines.with({ signal }).stream(() => [1])))
  })
})

describe('an engine that reaches maxTasks or maxMemory with open streams', () => {
  postponeKills()

  it('sends new work to a new process, and stops the old process after its last stream', async () => {
    await using engines = await Engines.start({ count: 1, maxTasks: 2 })
    const [one, two, three] = [engines.stream(pids), engines.stream(pids), engines.stream(pids)]
    const old = await readNextPid(one)
    equal(await readNextPid(two), old)
    const successor = await readNextPid(three)
    notEqual(successor, old)
    for (let row = 1; row < 150; row++)
      deepEqual([await readNextPid(one), await readNextPid(three)], [old, successor])
    await one.return?.()
    deepEqual(await collect(two), Array(199).fill(old))
    await waitForExit(old)
    equal(await engines.run(() => process.pid), successor)
    await engines.close()
    await waitForExit(successor)
  })

  it("fails only the old process's streams if the old process dies", async () => {
    await using engines = await Engines.start({ count: 1, maxTasks: 1 })
    const [one, two] = [engines.stream(pids), engines.stream(pids)]
    const [old] = [await readNextPid(one), await readNextPid(two)]
    process.kill(old, 'SIGKILL')
    await rejects(collect(one), { name: 'EngineDied', signal: 'SIGKILL' })
    equal((await collect(two)).length, 199)
  })

  it("serves the old process's streams while the new process is busy, and fails them on restart()", async () => {
    await using engines = await Engines.start({ count: 1, maxTasks: 2 })
    const [one, two] = [engines.stream(pids), engines.stream(pids)]
    await Promise.all([readNextPid(one), readNextPid(two)])
    const stop = new AbortController()
    const endless = rejects(engines.with({ signal: stop.signal }).run(() => new Promise(() => {})))
    equal((await collect(one)).length, 199)
    stop.abort()
    await endless
    await engines.at(0)?.restart()
    await rejects(collect(two), { name: 'EngineDied' })
    equal(await engines.run(() => 1), 1)
  })

  it('keeps serving its streams while its last task is running', async () => {
    await using engines = await Engines.start({ count: 1, concurrency: 2, maxTasks: 2 })
    const stream = engines.stream(pids)
    const old = await readNextPid(stream)
    const stop = new AbortController()
    const endless = rejects(engines.with({ signal: stop.signal }).run(() => new Promise(() => {})))
    deepEqual(await collect(stream), Array(199).fill(old))
    stop.abort()
    await endless
    notEqual(await engines.run(() => process.pid), old)
  })

  it("fails the old process's streams on close()", async () => {
    await using engines = await Engines.start({ count: 1, maxTasks: 1 })
    const stream = engines.stream(pids)
    await readNextPid(stream)
    await engines.close()
    await rejects(collect(stream), /It was closed before the task finished/)
  })

  it('can be restarted while the new process starts', async () => {
    await using engines = await Engines.start({ count: 1, maxTasks: 1 })
    await readNextPid(engines.stream(pids))
    await engines.at(0)?.restart()
    equal(await engines.run(() => 1), 1)
  })

  it('warns if maxMemory is below the size of a new engine', async () => {
    const warned = once(process, 'warning')
    await using _engines = await Engines.start({ count: 1, maxMemory: 200_000 })
    match(String((await warned)[0]), /maxMemory is 200000 bytes, but a new engine already takes \d+/)
  })
})
