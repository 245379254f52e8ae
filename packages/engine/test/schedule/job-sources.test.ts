import { deepEqual, ok } from 'node:assert/strict'
import { setImmediate as settle } from 'node:timers/promises'
import { Random, SEED } from '../../../../test/helpers/random.ts'
import { chooseRounds } from '../../../../test/helpers/rounds.ts'
import type { Engine, Engines } from '../../src/index.ts'
import { collect, range } from '../items.ts'
import { createEcho, SimulatedHost } from './simulated-engines.ts'

/** Lets the engines work until `work` has finished, and fails if the scheduler stalls or takes too many steps. */
async function drive<T>(
  host: SimulatedHost,
  work: Promise<T>,
  step: () => void,
  maxSteps = 20_000,
): Promise<T> {
  let isFinished = false
  const finish = () => {
    isFinished = true
  }
  work.then(finish, finish)
  for (let steps = 0, idleSteps = 0; !isFinished; steps++) {
    ok(steps < maxSteps, 'The work has not had its turn')
    idleSteps = host.jobs.length > 0 ? 0 : idleSteps + 1
    ok(idleSteps < 100, 'Work is waiting, but the engines have no jobs')
    if (host.jobs.length > 0) step()
    await settle()
  }
  return work
}

async function* yieldSlowly<T>(items: readonly T[], random: Random): AsyncGenerator<T> {
  for (const item of items) {
    if (random.chance(20)) await settle()
    yield item
  }
}

async function runRandomMap(engines: Engines, random: Random): Promise<void> {
  const items = range(random.pick(0, 1, 3, 40, 300))
  const ordered = random.chance(50)
  const options = {
    ordered,
    window: random.pick(undefined, 1, 8),
    ahead: random.pick(undefined, 0, 1, Number.POSITIVE_INFINITY),
  }

  const source = random.chance(30) ? yieldSlowly(items, random) : items
  const results: number[] = []
  for await (const result of engines.map(createEcho(), source, options)) {
    results.push(result)
    if (random.chance(5)) await settle()
  }
  deepEqual(ordered ? results : results.sort((one, other) => one - other), items)
}

async function runRandomTasks(engines: Engines, random: Random): Promise<void> {
  const target = random.pick<Engines | Engine>(engines, engines.at(-1) as Engine, engines.slice(0, 1))
  const retrying = target.with({ retries: 1000 })
  const echo = createEcho()
  const items = range(1 + random.below(20))
  deepEqual(await Promise.all(items.map((item) => retrying.run(echo, item))), items)
}

/** Keeps the engines full in a random way, until `signal` is aborted. */
async function keepBusy(engines: Engines, random: Random, signal: AbortSignal): Promise<void> {
  const echo = createEcho()
  const engine = engines.at(0) as Engine
  function* endless() {
    while (!signal.aborted) yield 0
  }
  const repeat = (call: () => Promise<unknown>) =>
    Promise.all(
      range(4).map(async () => {
        while (!signal.aborted) await call()
      }),
    )

  await random.pick<() => Promise<unknown>>(
    () => collect(engines.map(echo, endless())),
    () => collect(engines.map(echo, endless(), { ahead: Number.POSITIVE_INFINITY, window: 8 })),
    () => repeat(() => engines.run(echo, 0)),
    () => repeat(() => engine.run(echo, 0)),
    // Like the requests of streams, these calls have no known duration
    () => repeat(() => engine.run(createEcho(), 0)),
  )()
}

describe('the scheduler, with generated work', () => {
  const seeds = range(chooseRounds(20, 300)).map((round) => SEED + round)

  async function forEachSeed(test: (host: SimulatedHost, random: Random) => Promise<void>): Promise<void> {
    for (const seed of seeds)
      await test(new SimulatedHost(), new Random(seed)).catch((cause) => {
        throw new Error(`Failed with SEED=${seed}`, { cause })
      })
  }

  it('returns each result once, while engines end batches early, die and are replaced', () =>
    forEachSeed(async (host, random) => {
      const settings = { concurrency: random.pick(1, 1, 3), maxTasks: random.pick(undefined, undefined, 50) }
      const engines = (await host.startEngines(1 + random.below(3), settings)).with({ retries: 1000 })
      const work = range(1 + random.below(6)).map(() =>
        random.pick(runRandomMap, runRandomMap, runRandomTasks)(engines, random.fork()),
      )

      const itemMs = random.pick(0.01, 1, 30)
      await drive(host, Promise.all(work), () => {
        const job = host.jobs[random.below(host.jobs.length)]
        if (job === undefined) return
        if (random.chance(2)) host.kill(job.engine)
        else host.reply(job, random.chance(5) ? 100 * itemMs : itemMs, random.pick(undefined, 1, 7))
      })
    }))

  it('gives each map and task its turn beside endless work', () =>
    forEachSeed(async (host, random) => {
      const engines = await host.startEngines(1, { concurrency: random.pick(1, 1, 2) })
      const itemMs = random.pick(0.5, 3, 30)
      const step = () => host.jobs[0] && host.reply(host.jobs[0], itemMs)
      const stop = new AbortController()
      const endless = Promise.all(
        range(1 + random.below(3)).map(() => keepBusy(engines, random, stop.signal)),
      )
      for (const _ of range(20)) await settle(step())

      const echo = createEcho()
      const map = engines.map(echo, [1, 2, 3], { ahead: random.pick(0, 1, 10) }).toArray()
      const results = await drive(host, Promise.all([map, engines.run(echo, 4)]), step, 200)
      deepEqual(results, [[1, 2, 3], 4])
      stop.abort()
      await drive(host, endless, step)
    }))

  it('sends set before the tasks that follow it, however busy the engine is', () =>
    forEachSeed(async (host, random) => {
      const engines = await host.startEngines(1, { concurrency: random.pick(1, 2) })
      const engine = engines.at(0) as Engine
      const sent: unknown[] = []
      host.onJob = ({ items }) => sent.push(...items.filter((item) => item !== 0))

      const echo = createEcho()
      const earlier = range(random.below(6)).map(() =>
        random.pick<Pick<Engines, 'run'>>(engine, engines).run(random.pick(echo, createEcho()), 0),
      )
      const work = [...earlier, engine.set({ a: 1 }), engines.run(echo, 1), engines.map(echo, [1]).toArray()]
      await drive(host, Promise.all(work), () => host.jobs[0] && host.reply(host.jobs[0], 30))
      deepEqual(sent, [{ a: 1 }, 1, 1])
    }))
})
