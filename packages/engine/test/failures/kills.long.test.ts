import { deepEqual, equal, match, ok, rejects } from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '../../../../test/helpers/folder.ts'
import { EngineDied, Engines } from '../../src/index.ts'
import { describeBoth } from './tasks.ts'

/** Kills the engines in turn, at arbitrary points in their work. */
class Killer {
  deaths = 0
  readonly #engines: Engines
  readonly #killed = new Set<number>()
  readonly #timers: NodeJS.Timeout[] = []

  constructor(engines: Engines) {
    this.#engines = engines
  }

  /** Called for each result. Killing on a timer would cause more deaths on a busy machine. */
  count(result: number): void {
    if (result % 800 === 400) this.#timers.push(setTimeout(() => this.#kill(), Math.random() * 5))
  }

  stop(): void {
    for (const timer of this.#timers) clearTimeout(timer)
  }

  #kill(): void {
    const engine = [...this.#engines].find(({ info }) => !this.#killed.has(info.pid))
    if (engine === undefined) return
    this.#killed.add(engine.info.pid)
    process.kill(engine.info.pid, 'SIGKILL')
    this.deaths++
  }
}

describeBoth('engines that are killed', (language, tasks) => {
  let engines: Engines
  let killer: Killer
  let file: string
  // New engines for each test, because the last kill can come after the last result
  beforeEach(async () => {
    engines = await Engines.start({ language, count: 2 })
    killer = new Killer(engines)
    file = join(temporaryFolder(), 'numbers')
  })
  afterEach(async () => {
    killer.stop()
    await engines.close()
  })

  const begun = () => readFileSync(file, 'utf8').trimEnd().split('\n').map(Number)
  const entries = (length: number): [string, number][] =>
    Array.from({ length }, (_, number) => [file, number])

  it('lose at most one task per kill, and run every other task exactly once', async () => {
    const lost: number[] = []
    let read = 0
    for await (const result of engines
      .map(tasks.note, entries(6000), { ahead: 0, ordered: false })
      .settled()) {
      killer.count(read++)
      if (result.status === 'fulfilled') equal(result.value, result.index ** 2)
      else {
        ok(result.reason instanceof EngineDied, String(result.reason))
        equal(result.reason.signal, 'SIGKILL')
        match(result.reason.message, new RegExp(`item ${result.index}$`))
        lost.push(result.index)
      }
    }
    equal(read, 6000)
    ok(killer.deaths >= 3, `only ${killer.deaths} deaths`)
    ok(lost.length <= killer.deaths, `${lost.length} tasks lost by ${killer.deaths} deaths`)
    const numbers = begun()
    equal(new Set(numbers).size, numbers.length, 'a task ran twice')
    const all = new Set([...numbers, ...lost])
    equal(all.size, 6000)
  })

  it('lose no task if retries is set', async () => {
    let read = 0
    for await (const value of engines.map(tasks.note, entries(2400), { retries: 9 })) {
      equal(value, read ** 2)
      killer.count(read++)
    }
    equal(read, 2400)
    equal(new Set(begun()).size, 2400)
  })

  it('fail only the item that kills every engine, once its retries are used up', async () => {
    const items = Array.from({ length: 400 }, (_, number) => number)
    // Teach the scheduler that the function is short, so that items are batched
    await engines.map(tasks.dieOf13, items.slice(100)).toArray()
    const died = () => [...engines].reduce((sum, { statistics }) => sum + statistics.died, 0)
    const before = died()
    for await (const result of engines.map(tasks.dieOf13, items, { retries: 1 }).settled()) {
      if (result.index === 13) ok(result.status === 'rejected' && result.reason instanceof EngineDied)
      else deepEqual(result.status === 'fulfilled' && result.value, result.index * 2)
    }
    equal(died() - before, 2)
  })

  it('fail the running call, but not the calls queued after it', async () => {
    const deadly = rejects(engines.run(tasks.die, true), EngineDied)
    const others = Array.from({ length: 50 }, () => engines.run(tasks.die, false))
    await deadly
    equal((await Promise.all(others)).length, 50)
  })
})
