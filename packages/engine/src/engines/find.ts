// Finds hosts through nameservers. Their engines join the container when a host appears, and leave with it.

import { randomUUID } from 'node:crypto'
import type { Context, NameChange } from '@czmq/remote'
import { ENGINES } from '../host/service-api.ts'
import { RemoteHost } from '../links/remote-host.ts'
import { EngineDied, TaskError } from '../schedule/errors.ts'
import { Engine } from './engine.ts'
import type { FindOptions } from './find-options.ts'
import { nothingFound, problemOf } from './find-problem.ts'
import { KnownHost } from './known-host.ts'
import { type Start, startEngines, startOf } from './start.ts'

/** The container that engines join and leave. */
interface Container {
  add(engines: Iterable<Engine>): void
  remove(engines: Iterable<Engine>): void
}

const CONNECT_TIMEOUT = 5000
const PATIENCE = 1000
/**
 * How long to wait for a host to report that its engines have exited. The host kills them after 5 seconds.
 */
const LONGEST_EXIT = 6000

export class HostSearch {
  readonly #options: FindOptions
  readonly #start: Start
  readonly #engines: Container
  readonly #context: Context
  readonly #connectTimeout: number
  readonly #known = new Map<string, KnownHost>()
  /** The hosts in use, with their engines. */
  readonly #hosts = new Map<RemoteHost, readonly Engine[]>()
  readonly #ended = new AbortController()
  /**
   * The reason why no nameserver could be queried; null if one responded, undefined while the query is
   * pending.
   */
  #problem: string | null | undefined
  /** Settles `start`: resolves when the first engines join, and rejects if none join in time. */
  #first: { resolve(): void; reject(reason: Error): void } | null = null
  #isLate = false

  private constructor(options: FindOptions, start: Start, engines: Container, context: Context) {
    this.#start = start
    this.#options = options
    this.#engines = engines
    this.#context = context
    this.#connectTimeout = options.connectTimeout ?? CONNECT_TIMEOUT
  }

  /**
   * Starts a search that continues until `close`. Resolves when the first engines have joined.
   *
   * @param engines the container to add engines to
   */
  static async start(options: FindOptions, engines: Container): Promise<HostSearch> {
    const start = startOf(options)
    // Imported lazily, so that programs with only local engines do not need the ZeroMQ C library
    const { Context } = await import('@czmq/remote')
    const { nameserver, certificate, connectTimeout = CONNECT_TIMEOUT, patience = PATIENCE } = options
    const context = new Context({
      ...{ nameserver, certificate, patience, linger: patience },
      // Connections must fail before the search times out, so that its error can give their reasons
      connectTimeout: connectTimeout / 2,
    })
    const search = new HostSearch(options, start, engines, context)
    await search.#begin()
    return search
  }

  async #begin(): Promise<void> {
    const first = new Promise<void>((resolve, reject) => {
      this.#first = { resolve, reject }
    })
    const deadline = setTimeout(() => {
      this.#isLate = true
      this.#giveUp()
    }, this.#connectTimeout)
    void this.#follow()
    void this.#findProblem()
    try {
      await first
    } catch (error) {
      await this.close()
      throw error
    } finally {
      clearTimeout(deadline)
    }
  }

  /** Queries the nameservers once, because `watch` does not report that they are unreachable. */
  async #findProblem(): Promise<void> {
    try {
      await this.#context.list({ interface: ENGINES })
      this.#problem = null
    } catch (error) {
      this.#problem = problemOf(error)
    }
    this.#giveUp()
  }

  /** Stops searching, closes the engines and disconnects from all hosts. */
  async close(): Promise<void> {
    this.#ended.abort()
    for (const host of this.#known.values()) host.forget()
    await Promise.all(
      [...this.#hosts].map(([host, engines]) => closeEngines(engines).then(() => host.leave())),
    )
    await this.#context.close()
  }

  async #follow(): Promise<void> {
    const { signal } = this.#ended
    for await (const change of this.#context.watch({ interface: ENGINES }, { signal })) this.#changed(change)
  }

  #changed({ type, record }: NameChange): void {
    const host = this.#known.get(record.service) ?? new KnownHost(record)
    host.record = record
    host.isGone = type === 'gone'
    this.#known.set(record.service, host)
    // Keep a host that is in use, because it may still be running even though its record is gone
    if (host.isGone && host.used === 0) this.#forget(host)
    else this.#fill()
  }

  #forget(host: KnownHost): void {
    host.forget()
    this.#known.delete(host.service)
  }

  /** Asks hosts to start engines until `count` is reached. */
  #fill(): void {
    const { count: wanted = Number.POSITIVE_INFINITY } = this.#options
    const hosts = [...this.#known.values()]
    for (const host of hosts) {
      const missing = wanted - hosts.reduce((sum, { used }) => sum + used, 0)
      const count = Math.min(missing, host.offers(this.#options))
      if (count > 0 && !this.#ended.signal.aborted) void this.#use(host, count)
    }
  }

  /** Uses a host's engines until the connection ends, then schedules a retry. */
  async #use(known: KnownHost, count: number): Promise<void> {
    const id = known.lost.pop() ?? randomUUID()
    known.used += count
    try {
      await this.#attach(known, count, id)
      known.problem = null
    } catch (error) {
      this.#failed(known, error)
    }
    known.used -= count
    known.lost.push(id)
    if (this.#ended.signal.aborted) return
    if (known.isGone && known.used === 0) this.#forget(known)
    else known.rest(() => this.#fill())
    this.#giveUp()
    // Other hosts may have spare engines
    this.#fill()
  }

  /** An error of `setup` ends the search, unless another host has provided engines. */
  #failed(known: KnownHost, error: unknown): void {
    const problem = problemOf(error)
    if (
      error instanceof TaskError ||
      (error instanceof EngineDied && (error.signal ?? error.exitCode) !== null)
    ) {
      if (this.#first !== null) this.#first.reject(error)
      else if (problem !== known.problem)
        process.emitWarning(`${known.service} is not used, because setup failed there: ${problem}`)
    }
    known.problem = problem
  }

  async #attach({ service }: KnownHost, count: number, id: string): Promise<void> {
    const { session } = this.#options
    const host = await RemoteHost.attach(this.#context, service, session ? { id, session } : { id })
    this.#hosts.set(host, [])
    let engines: Engine[] = []
    try {
      const engineQueues = await startEngines(this.#start, count, (receive) => host.connect(receive))
      engines = engineQueues.map((engineQueue) => Engine.of(engineQueue, this.#options.group))
      this.#engines.add(engines)
      this.#hosts.set(host, engines)
      this.#first?.resolve()
      this.#first = null
      await host.ending
      this.#engines.remove(engines)
      await Promise.race([host.ended, Promise.all(engines.map((engine) => engine.idle()))])
    } finally {
      await host.leave()
      this.#hosts.delete(host)
    }
  }

  /** Rejects `start` if the timeout has passed and no attempt is still in progress. */
  #giveUp(): void {
    const hosts = [...this.#known.values()]
    if (!this.#isLate || this.#problem === undefined || hosts.some(({ used }) => used > 0)) return
    this.#first?.reject(nothingFound(hosts, this.#problem, this.#options, this.#connectTimeout))
  }
}

/** Resolves when the engines have exited, so their files are complete and their output has arrived. */
function closeEngines(engines: readonly Engine[]): Promise<void> {
  return new Promise((resolve) => {
    const deadline = setTimeout(resolve, LONGEST_EXIT)
    void Promise.all(engines.map((engine) => engine.close())).then(() => {
      clearTimeout(deadline)
      resolve()
    })
  })
}
