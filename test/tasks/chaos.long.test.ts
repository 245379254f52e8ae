// Each seed maps a mix of tasks while worker processes start late, leave, are killed or are frozen. The seed fixes the
// plan, but not the timing. `TASK_CHAOS_SEEDS` sets the number of seeds.

import assert from 'node:assert/strict'
import type { ChildProcess } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  Certificate,
  Context,
  type CzmqError,
  curveServer,
  Dispatcher,
  type TaskOutcome,
} from '../../src/index.ts'
import { type Outcome, runChild } from '../helpers/child.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { describePatched } from '../helpers/patched.ts'
import { Random, SEED } from '../helpers/random.ts'
import { itOnUnix } from '../helpers/unix.ts'
import { until } from '../helpers/until.ts'
import type { Item, Settings } from './children/chaos-worker.ts'

const DISTURBANCES = 5
const POISON = 40

/** Worker processes that are replaced when they exit. */
class Crew {
  /** The workers that have started, and have not been sent a signal. */
  readonly ready = new Set<ChildProcess>()
  readonly outcomes: Outcome[] = []
  /** The number of workers that were killed or frozen. */
  victims = 0
  readonly #children = new Set<ChildProcess>()
  readonly #supervisors: Promise<void>[]
  #isStopping = false

  constructor(size: number, createSettings: () => Settings) {
    this.#supervisors = Array.from({ length: size }, () => this.#supervise(createSettings))
  }

  async #supervise(createSettings: () => Settings): Promise<void> {
    while (!this.#isStopping) {
      const outcome = await runChild('test/tasks/children/chaos-worker.ts', {
        args: [JSON.stringify(createSettings())],
        onStart: (child) => this.#children.add(child.once('exit', () => this.ready.delete(child))),
        onOutput: (_, child) => this.ready.add(child),
      })
      if (!this.#isStopping) this.outcomes.push(outcome)
    }
  }

  /** Sends random signals at random times. */
  async disturb(random: Random, signals: [NodeJS.Signals, ...NodeJS.Signals[]]): Promise<void> {
    for (let count = 0; count < DISTURBANCES; count++) {
      await sleep(random.pick(0, 30, 300))
      await until(() => this.ready.size > 0 || this.#isStopping)
      const child = [...this.ready][random.below(this.ready.size)]
      const signal = random.pick(...signals)
      if (signal !== 'SIGTERM') this.victims++
      if (!child || !this.ready.delete(child) || !child.kill(signal) || signal !== 'SIGSTOP') continue
      await sleep(random.pick(200, 2500))
      if (child.kill('SIGCONT')) this.ready.add(child)
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopping = true
    for (const child of this.#children) child.kill('SIGKILL')
    await Promise.all(this.#supervisors)
  }
}

function createItem(random: Random, number: number, hasPoison: boolean): Item {
  const isPoison = hasPoison && number === POISON
  return {
    number,
    kind: isPoison ? 'poison' : random.chance(1) ? 'throws' : 'plain',
    milliseconds: random.chance(5) ? random.pick(1, 2, 5, 30, 100) : 0,
    bytes: Buffer.alloc(random.chance(1) ? random.pick(1, 5000, 300_000) : 0, number),
  }
}

function errorOf(outcome: TaskOutcome<unknown>): CzmqError | null {
  return outcome.status === 'rejected' ? (outcome.reason as CzmqError) : null
}

function checkOutcome({ number, kind, bytes }: Item, outcome: TaskOutcome<unknown>): void {
  const error = errorOf(outcome)
  if (kind === 'poison') assert.equal(error?.code, 'ERR_CZMQ_WORKER_LOST')
  else if (kind === 'throws') assert.equal(String(error?.cause), `Error: no ${number}`)
  else assert.deepEqual(outcome.status === 'fulfilled' ? outcome.value : error, [3 * number, bytes])
}

async function runSeed(random: Random, isGentle: boolean): Promise<void> {
  const log = join(temporaryFolder(), 'log')
  const certificate = random.chance(40) ? Certificate.generate() : null
  // A busy machine must not look like a frozen worker if no task may be repeated
  const heartbeatTimeout = isGentle ? 60_000 : 1500
  using context = new Context()
  using tasks = new Dispatcher<Item>({ context, heartbeatInterval: 100, heartbeatTimeout })
  if (certificate) curveServer(tasks, { certificate, allow: '*' })
  const address = await tasks.bind(random.pick('tcp://127.0.0.1:*', `ipc://${log}.socket`))

  const [ofItems, ofWorkers] = [random.fork(), random.fork()]
  const shared = { address, serverKey: certificate?.publicKey ?? null, heartbeatTimeout, log }
  const createSettings = () => ({
    ...shared,
    concurrency: ofWorkers.pick(1, 2, 16),
    sockets: ofWorkers.pick(1, 1, 3),
    isAsync: ofWorkers.chance(50),
  })
  await using crew = new Crew(random.pick(1, 2, 3), createSettings)

  const items: Item[] = []
  let isOver = false
  function* generate(): Generator<Item> {
    while (!isOver || items.length <= POISON) {
      const item = createItem(ofItems, items.length, !isGentle)
      items.push(item)
      yield item
    }
  }
  const ordered = random.chance(75)
  // The limit is never reached. It makes each task travel alone, with a timer that a loss must stop
  const limits = isGentle ? {} : random.pick({}, { retries: 1 }, { retries: 1, timeLimit: 120_000 })
  const disturbing = crew
    .disturb(random, isGentle ? ['SIGTERM'] : ['SIGTERM', 'SIGKILL', 'SIGSTOP'])
    .finally(() => {
      isOver = true
    })

  const seen = new Set<number>()
  let blamed = 0
  for await (const outcome of tasks.map(generate(), { ...limits, ordered }).settled()) {
    assert.ok(ordered ? outcome.index === seen.size : !seen.has(outcome.index), 'a result is misplaced')
    seen.add(outcome.index)
    if (outcome.index !== POISON && errorOf(outcome)?.code === 'ERR_CZMQ_WORKER_LOST') blamed++
    else checkOutcome(items[outcome.index] ?? assert.fail(), outcome)
  }
  await disturbing
  assert.equal(seen.size, items.length)
  assert.ok(2 * blamed <= crew.victims, 'a task is blamed only if two workers were lost with it alone')

  if (!isGentle) return
  assert.equal(readFileSync(log, 'latin1').split('\n').length - 1, items.length, 'tasks have run twice')
  for (const { code, stderr } of crew.outcomes) assert.deepEqual([code, stderr], [0, ''])
}

describePatched('tasks with workers that come and go', function () {
  this.timeout(180_000)
  for (let seed = SEED; seed < SEED + Number(process.env.TASK_CHAOS_SEEDS ?? 3); seed++) {
    const isGentle = seed % 3 === 0
    const title = isGentle ? 'run once if the workers only leave' : 'have one outcome each'
    itOnUnix(`${title}, with the seed ${seed}`, () => runSeed(new Random(seed), isGentle))
  }
})
