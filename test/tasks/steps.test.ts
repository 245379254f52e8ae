// Each seed mixes calls of `run` and `map`, cancellations, workers that join, leave or are closed in mid-task, and
// new dispatchers. All workers share this process, and calls have retries, time limits and priorities. Every call must
// get its own result. A task may run twice only if a socket was closed, or if it has a retry.

import assert from 'node:assert/strict'
import { setImmediate as nextIteration, setTimeout as sleep } from 'node:timers/promises'
import {
  type CzmqError,
  Dispatcher,
  type TaskContext,
  type TaskOptions,
  TaskWorker,
} from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { Random, SEED } from '../helpers/random.ts'
import { chooseRounds } from '../helpers/rounds.ts'

interface Item {
  readonly number: number
  readonly milliseconds: number
  /** How each attempt goes wrong, or only the first. */
  readonly fault: 'throws' | 'throws once' | 'hangs once' | null
  readonly mayRepeat: boolean
  readonly bytes: Buffer | null
}

const STEPS = 50
/** A busy machine can make any attempt exceed this limit, so calls with it have many retries. */
const LIMITED: TaskOptions = { timeLimit: 200, retries: 20 }

class Script {
  readonly #random: Random
  readonly #workers: { socket: TaskWorker<Item>; stop: AbortController }[] = []
  readonly #calls: Promise<unknown>[] = []
  readonly #services: Promise<void>[] = []
  #tasks = new Dispatcher<Item>()
  readonly #address = this.#tasks.bindSync('tcp://127.0.0.1:*')
  readonly #started = new Set<number>()
  #itemCount = 0
  #closedWorkers = 0
  repeatedTasks = 0

  constructor(random: Random) {
    this.#random = random
  }

  readonly #handle = (
    { number, milliseconds, fault, bytes, mayRepeat }: Item,
    context: TaskContext,
  ): unknown => {
    const isFirst = !this.#started.has(number)
    if (!isFirst && !mayRepeat) this.repeatedTasks++
    this.#started.add(number)
    if (fault === 'throws' || (fault === 'throws once' && isFirst)) throw new Error(`no ${number}`)
    const delay = fault === 'hangs once' && isFirst ? 600_000 : milliseconds
    return delay > 0 ? sleep(delay, [number, bytes], context) : [number, bytes]
  }

  #chooseOptions(): TaskOptions {
    return this.#random.pick({}, {}, { retries: 1 }, LIMITED)
  }

  #createItem({ retries, timeLimit }: TaskOptions): Item {
    const random = this.#random
    const number = ++this.#itemCount
    const milliseconds = random.chance(2) ? random.pick(1, 3, 30) : 0
    const possibleFault = timeLimit
      ? random.pick('hangs once', 'throws once')
      : random.pick('throws', retries ? 'throws once' : 'throws')
    const fault = random.chance(1) ? possibleFault : null
    return {
      number,
      milliseconds,
      fault,
      mayRepeat: timeLimit !== undefined || (retries !== undefined && fault !== null),
      bytes: random.chance(10) ? Buffer.from(`${number}`) : null,
    }
  }

  #check(item: Item | undefined, outcome: PromiseSettledResult<unknown>): void {
    const error = outcome.status === 'rejected' ? (outcome.reason as CzmqError) : null
    if (error?.code === 'ERR_CZMQ_WORKER_LOST') assert.ok(this.#closedWorkers >= 3)
    else if (error && error.code !== 'ERR_CZMQ_TASK') throw error
    else if (item?.fault === 'throws') assert.equal(String(error?.cause), `Error: no ${item.number}`)
    else assert.deepEqual('value' in outcome && outcome.value, [item?.number, item?.bytes])
  }

  /** Starts a call, which may fail only because of its signal or of its dispatcher's close. */
  #call(action: (tasks: Dispatcher<Item>, signal: AbortSignal) => Promise<void>): void {
    const [tasks, stop] = [this.#tasks, new AbortController()]
    if (this.#random.chance(20)) setTimeout(() => stop.abort(), this.#random.pick(0, 2, 20))
    const isExpected = (error: CzmqError) =>
      error === stop.signal.reason || (tasks.closed && error.code === 'EAGAIN')
    this.#calls.push(action(tasks, stop.signal).catch((error) => assert.ok(isExpected(error), error)))
  }

  run(): void {
    const options = { ...this.#chooseOptions(), priority: this.#random.pick(0, 0, -1, 5) }
    const item = this.#createItem(options)
    this.#call(async (tasks, signal) => {
      const [outcome] = await Promise.allSettled([tasks.run(item, { ...options, signal })])
      this.#check(item, outcome)
    })
  }

  map(): void {
    const random = this.#random
    const options = this.#chooseOptions()
    const items = Array.from({ length: random.pick(0, 1, 10, 300) }, () => this.#createItem(options))
    const ordered = random.chance(70)
    const limit = random.chance(25) ? 5 : Number.POSITIVE_INFINITY
    const input = random.chance(50) ? items : yieldSlowly(items)
    this.#call(async (tasks, signal) => {
      const seen = new Set<number>()
      for await (const outcome of tasks.map(input, { ...options, signal, ordered }).settled()) {
        assert.ok(ordered ? outcome.index === seen.size : !seen.has(outcome.index))
        assert.equal(outcome.item, items[outcome.index])
        this.#check(outcome.item, outcome)
        if (seen.add(outcome.index).size === limit) return
      }
      assert.equal(seen.size, items.length)
    })
  }

  join(): void {
    const routingId = this.#random.pick(undefined, `worker-${this.#services.length}`)
    const [socket, stop] = [new TaskWorker<Item>({ reconnectInterval: 5, routingId }), new AbortController()]
    socket.connect(this.#address)
    this.#workers.push({ socket, stop })
    const concurrency = this.#random.pick(1, 1, 3, 20)
    this.#services.push(socket.serve(this.#handle, { concurrency, signal: stop.signal }))
  }

  #takeWorker() {
    return this.#workers.splice(this.#random.below(this.#workers.length || 1), 1)[0]
  }

  leave(): void {
    this.#takeWorker()?.stop.abort()
  }

  close(): void {
    this.#takeWorker()?.socket.close()
    this.#closedWorkers++
  }

  restart(): void {
    this.#tasks.close()
    this.#tasks = new Dispatcher()
    this.#tasks.bindSync(this.#address)
  }

  /** One more worker finishes the calls, and then all leave. */
  async finish(): Promise<void> {
    this.join()
    try {
      await Promise.all(this.#calls)
    } finally {
      while (this.#workers.length > 0) this.leave()
      await Promise.all(this.#services)
      await this.#tasks.end()
    }
  }
}

async function* yieldSlowly(items: Item[]): AsyncGenerator<Item> {
  for (const item of items) yield item.number % 97 === 0 ? nextIteration(item) : item
}

describePatched('random steps with tasks', () => {
  const gentleSteps = ['join', 'join', 'join', 'leave', 'leave', 'run', 'run', 'map', 'map'] as const
  const allSteps = [...gentleSteps, 'close', 'close', 'close', 'restart'] as const

  for (let seed = SEED; seed < SEED + chooseRounds(4, 20); seed++) {
    const isGentle = seed % 2 === 0
    it(`give each call its result${isGentle ? ', and repeat no task,' : ''} with the seed ${seed}`, async () => {
      const random = new Random(seed)
      const script = new Script(random.fork())
      for (let step = 0; step < STEPS; step++) {
        script[isGentle ? random.pick(...gentleSteps) : random.pick(...allSteps)]()
        await random.pick<() => unknown>(
          () => {},
          nextIteration,
          () => sleep(1),
          () => sleep(8),
        )()
      }
      await script.finish()
      if (isGentle) assert.equal(script.repeatedTasks, 0)
    })
  }
})
