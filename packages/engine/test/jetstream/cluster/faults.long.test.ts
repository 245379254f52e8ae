// Runs a batch on a cluster of three servers, while servers, workers and the producer are restarted, killed and
// paused. Each fault occurs once, in a random order. For a longer run, set QUEUE_FAULT_ROUNDS and SEED.

import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { jetstreamManager } from '@nats-io/jetstream'
import { connect } from '@nats-io/transport-node'
import { Random, SEED } from '../../../../../test/helpers/random.ts'
import { until } from '../../../../../test/helpers/until.ts'
import { JetStreamQueue } from '../../../src/jetstream.ts'
import { type Program, useMachines } from '../../hosts/machines.ts'
import { range } from '../../items.ts'
import { describeWithNewNats, type Nats } from '../nats.ts'
import { Cluster } from './cluster.ts'
import { describeItem } from './report.ts'

const ROUNDS = Number(process.env.QUEUE_FAULT_ROUNDS ?? 1)
const TARGETS = ['server', 'worker', 'producer'] as const
const SIGNALS = ['SIGTERM', 'SIGKILL', 'SIGSTOP'] as const
/** The number of results to await after a fault. It exceeds the producer's window, so new tasks must run. */
const RESULTS_PER_STEP = 50
const STEP_TIMEOUT_MS = 120_000

type Signal = (typeof SIGNALS)[number]

const readLines = ({ out }: Program) => out.split('\n').slice(0, -1)

/** The cluster's programs, and the faults that they and the servers suffer. */
class Deployment {
  /** Each producer so far. The last one is running. */
  readonly producers: Program[] = []
  readonly #workers: Program[]
  readonly #cluster: Cluster
  readonly #random: Random
  readonly #launch: (role: string, ...args: string[]) => Program

  constructor(cluster: Cluster, random: Random, launch: (role: string, ...args: string[]) => Program) {
    this.#cluster = cluster
    this.#random = random
    this.#launch = launch
    this.#workers = [launch('worker'), launch('worker')]
    this.producers.push(launch('producer'))
  }

  get #producer(): Program {
    return this.producers.at(-1) as Program
  }

  /** The number of items that have been read. */
  get readCount(): number {
    return Math.max(...this.producers.map((producer) => readLines(producer).length))
  }

  /** Waits for new results, and fails if a program has ended by itself. */
  async progress(fault: string): Promise<void> {
    const wanted = this.readCount + RESULTS_PER_STEP
    const hasProgressed = () => {
      for (const { process, err } of [...this.#workers, this.#producer])
        if (!process.killed) equal(process.exitCode ?? process.signalCode, null, `After ${fault}: ${err}`)
      return this.readCount >= wanted
    }
    await this.#until(`results after ${fault}`, hasProgressed)
  }

  /** Waits for a condition. A failure names the step, and describes the item that `reader` waits for. */
  async #until(step: string, condition: () => boolean, reader = this.#producer): Promise<void> {
    try {
      await until(condition, { timeout: STEP_TIMEOUT_MS, interval: 50, description: step })
    } catch (error) {
      const state = await describeItem(this.#cluster, readLines(reader).length)
      const warnings = [reader, ...this.#workers].map(({ err }) => err).join('')
      throw new Error(`${(error as Error).message}\n${state}\n${warnings}`)
    }
  }

  /** Waits for a program's exit, and checks its exit code. */
  async #expectExit(step: string, program: Program, code: number | null): Promise<void> {
    const reader = this.#workers.includes(program) ? this.#producer : program
    await this.#until(step, track(program.ended), reader)
    equal(await program.ended, code, `${step}: ${program.err}`)
  }

  async #end(role: string, program: Program, signal: Signal): Promise<void> {
    program.process.kill(signal)
    await this.#expectExit(`the exit of a ${role} after ${signal}`, program, signal === 'SIGTERM' ? 0 : null)
  }

  /** Stops or pauses a random server, checks that the batch continues, and brings the server back. */
  async server(signal: Signal): Promise<void> {
    const server = this.#cluster.servers[this.#random.below(3)] as Nats
    if (signal === 'SIGSTOP') server.signal(signal)
    else await this.#until(`the exit of a server after ${signal}`, track(server.kill(signal)))
    await this.progress(`${signal} of a server`)
    if (signal === 'SIGSTOP') server.signal('SIGCONT')
    else await server.start()
    await this.#cluster.whenHealthy()
  }

  /** Stops or pauses a random worker. The other worker must take over its tasks. */
  async worker(signal: Signal): Promise<void> {
    await this.#until('the start of the workers', () => this.#workers.every(({ out }) => out !== ''))
    const index = this.#random.below(2)
    const worker = this.#workers[index] as Program
    if (signal === 'SIGSTOP') await pause(worker, () => this.progress('SIGSTOP of a worker'))
    else {
      await this.#end('worker', worker, signal)
      this.#workers[index] = this.#launch('worker')
    }
  }

  /** Pauses the producer, or replaces it with a new producer, which must resume the batch. */
  async producer(signal: Signal): Promise<void> {
    if (signal === 'SIGSTOP') await pause(this.#producer, () => delay(500))
    else {
      await this.#end('producer', this.#producer, signal)
      this.producers.push(this.#launch('producer'))
    }
  }

  /** Restarts the producer with a finite number of items. Resolves to that number when the producer exits. */
  async finish(): Promise<number> {
    await this.#end('producer', this.#producer, 'SIGKILL')
    const count = this.readCount + 2 * RESULTS_PER_STEP
    this.producers.push(this.#launch('producer', String(count)))
    await this.#expectExit(`all ${count} results of the last producer`, this.#producer, 0)
    for (const worker of this.#workers) if (worker.out !== '') await this.#end('worker', worker, 'SIGTERM')
    return count
  }

  /** Resolves to the lines of a program that only reads the stored results. */
  async readStored(): Promise<string[]> {
    const reader = this.#launch('reader')
    await this.#expectExit('all results of the reader', reader, 0)
    return readLines(reader)
  }
}

/** Pauses a program during `meanwhile`. Uses `process.kill`, because `child.kill` would set `killed`. */
async function pause(
  { process: { pid = Number.NaN } }: Program,
  meanwhile: () => Promise<void>,
): Promise<void> {
  process.kill(pid, 'SIGSTOP')
  await meanwhile().finally(() => process.kill(pid, 'SIGCONT'))
}

/** Returns a condition that is true once the promise has resolved. */
function track(promise: Promise<unknown>): () => boolean {
  let isResolved = false
  void promise.then(() => {
    isResolved = true
  })
  return () => isResolved
}

function planFaults(random: Random) {
  const faults = TARGETS.flatMap((target) => SIGNALS.map((signal) => ({ target, signal })))
  return range(ROUNDS)
    .flatMap(() => faults.map((fault) => ({ ...fault, order: random.next() })))
    .sort((one, other) => one.order - other.order)
}

describeWithNewNats('a JetStreamQueue on a cluster', function () {
  this.timeout(ROUNDS * 600_000)
  const { program } = useMachines()

  it('gives each item one result, whatever happens to servers, workers and the producer', async () => {
    const random = new Random(SEED)
    await using cluster = await Cluster.start()
    await cluster.whenHealthy()
    const servers = cluster.servers.map(({ address }) => address).join()
    const launch = (role: string, ...args: string[]) =>
      program(join(import.meta.dirname, 'member.ts'), role, servers, ...args)
    const deployment = new Deployment(cluster, random, launch)
    await deployment.progress('the start')
    for (const { target, signal } of planFaults(random)) {
      await deployment[target](signal)
      await deployment.progress(`${signal} of a ${target}`)
    }
    const count = await deployment.finish()

    const stored = await deployment.readStored()
    equal(stored.length, count)
    for (const [item, line] of stored.entries())
      match(line, new RegExp(item % 50 === 7 ? `^${item} .*item ${item}$` : `^${item} \\{"item":${item},`))
    // Each producer must have read the stored results in order, and no result of a duplicate run
    for (const lines of deployment.producers.map(readLines)) deepEqual(lines, stored.slice(0, lines.length))
    equal(readLines(deployment.producers.at(-1) as Program).length, count)
  })

  it('replicates all streams if only the program that has created the queue sets replicas', async () => {
    await using cluster = await Cluster.start()
    await cluster.whenHealthy()
    const options = (cluster.servers[0] as Nats).createQueueOptions()
    await (await JetStreamQueue.open({ ...options, replicas: 3 })).close()
    await using queue = await JetStreamQueue.open(options)
    await queue.submit((value: number) => value, [1], { id: 'a' })
    await using nats = await connect({ servers: options.servers as string })
    const { streams } = await jetstreamManager(nats)
    for (const kind of ['tasks', 'results', 'sizes'])
      equal((await streams.info(`czmq-${options.name}-${kind}`)).config.num_replicas, 3, kind)
  })

  it('refuses new batches until its streams have the requested replicas', async () => {
    await using cluster = await Cluster.start()
    await cluster.whenHealthy()
    const options = (cluster.servers[0] as Nats).createQueueOptions({ name: 'jobs' })
    const same = (value: number) => value
    await using single = await JetStreamQueue.open(options)
    await single.submit(same, [1], { id: 'stored' })

    await using queue = await JetStreamQueue.open({ ...options, replicas: 3 })
    await using nats = await cluster.connect()
    const { streams } = await jetstreamManager(nats, { timeout: 60_000 })
    equal(await queue.submit(same, [1], { id: 'stored' }), 1)
    for (const name of ['czmq-jobs-tasks', 'czmq-jobs-results']) {
      const advice = new RegExp(
        `has 1 of the 3 requested replicas. Run "nats stream edit ${name} --replicas 3"`,
      )
      await rejects(queue.submit(same, [1], { id: 'new' }), advice)
      await streams.update(name, { num_replicas: 3 })
    }
    equal(await queue.submit(same, [1], { id: 'new' }), 1)
  })
})
