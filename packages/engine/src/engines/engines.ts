import { availableParallelism } from 'node:os'
import { type InspectOptions, inspect } from 'node:util'
import { checkNames, type OptionNames } from '../common/option-names.ts'
import { type Origin, originOf, withAwaiters } from '../schedule/errors.ts'
import { canRun, noEngine } from '../schedule/languages.ts'
import { MapRun } from '../schedule/map.ts'
import {
  checkMapOptions,
  checkTaskOptions,
  combined,
  type MapOptions,
  type TaskOptions,
} from '../schedule/options.ts'
import { Pool } from '../schedule/pool.ts'
import { TaskQueue } from '../schedule/queue.ts'
import type { Items } from '../schedule/source.ts'
import { Stream } from '../schedule/stream.ts'
import { Task } from '../schedule/task.ts'
import { AHEAD } from '../schedule/window.ts'
import { type AnyFunction, bound, type KnownFunction } from '../tasks/known.ts'
import { knownFunction } from '../tasks/source.ts'
import type { Result, Speed, Yielded } from './calls.ts'
import { streamOf, taskOf } from './composing.ts'
import { type Each, eachOf } from './each.ts'
import { Engine, ownQueueOf } from './engine.ts'
import { HostSearch } from './find.ts'
import { checkFind, type FindOptions } from './find-options.ts'
import { Results } from './results.ts'
import { checkSsh, type SshOptions, startBySsh } from './ssh.ts'
import { checkStart, type StartOptions, startLocal } from './start.ts'

/** Criteria for selecting engines. All of them must match. */
export interface EngineSearch {
  name?: string
  group?: string
  /** The machine's name. */
  host?: string
  language?: string
}

const SEARCH: OptionNames<EngineSearch> = { name: true, group: true, host: true, language: true }

/** What containers have in common that `with` has made. */
interface Own {
  readonly engines: Engine[]
  readonly pool: Pool
  readonly queue: TaskQueue
  /** Whoever has started engines ends them. */
  readonly started: Engine[]
  /** Where engines of other machines come from. */
  search: { close(): Promise<void> } | null
}

function newOwn(): Own {
  const pool = new Pool()
  return { engines: [], pool, queue: new TaskQueue(pool, AHEAD), started: [], search: null }
}

/**
 * Engines that share work: processes with interpreters of JavaScript or Python.
 *
 * @example
 * ```ts
 * await using engines = await Engines.start()
 * console.log(await engines.map((n: number) => n ** 2, [1, 2, 3]).toArray())
 * ```
 */
export class Engines implements Iterable<Engine>, AsyncDisposable {
  #own: Own = newOwn()
  #options: TaskOptions = {}

  /**
   * @param engines of other containers, which still own them
   * @throws TypeError if these are not engines
   */
  constructor(engines: Iterable<Engine> = []) {
    if (!(Symbol.iterator in Object(engines)))
      throw new TypeError(
        'new Engines() takes engines that are running. To start some, use await Engines.start(options)',
      )
    this.add(engines)
  }

  /**
   * Starts engines on this machine. They end with `close`, with `await using`, and with the program.
   *
   * @throws Error if the interpreter is missing, or with what an engine has written if it ends at once; the error of `setup`
   */
  static async start(options: StartOptions = {}): Promise<Engines> {
    checkStart(options)
    const engineQueues = await startLocal(options, options.count ?? availableParallelism())
    const engines = new Engines()
    engines.adopt(engineQueues.map((engineQueue) => Engine.of(engineQueue, options.group)))
    return engines
  }

  /**
   * Starts engines on other machines by `ssh` and its configuration, so hosts are whatever `ssh` accepts: `'n1'`, `'ada@n1'`. They end with
   * `close`, with `await using`, and with the program. `count` is for each host.
   *
   * @throws Error with what `ssh` says if a host cannot be reached, and with what to install if it has neither `czmq-engine` nor Python
   * @example
   * ```ts
   * await using engines = await Engines.ssh(['n1', 'n2'], { language: 'python' })
   * ```
   */
  static async ssh(hosts: readonly string[], options: SshOptions = {}): Promise<Engines> {
    checkSsh(hosts, options)
    const engineQueues = await startBySsh(hosts, options)
    const engines = new Engines()
    engines.adopt(engineQueues.map((engineQueue) => Engine.of(engineQueue, options.group)))
    return engines
  }

  /**
   * Uses engines on other machines, whose hosts (`czmq-engine`) are registered at a nameserver. Engines join and leave with
   * their hosts, even during a `map`. They end with `close`, unless they belong to a `session`. Until `close`, they keep the
   * program alive.
   *
   * @throws Error if no host has accepted this program within `connectTimeout`, with what was tried
   * @example
   * ```ts
   * await using engines = await Engines.find({ nameserver: 'tcp://n0:2012#<key>', certificate: 'ada', tags: ['gpu'] })
   * ```
   */
  static async find(options: FindOptions): Promise<Engines> {
    checkFind(options)
    const engines = new Engines()
    engines.#own.search = await HostSearch.start(options, engines)
    return engines
  }

  /** Without those that were closed elsewhere, or have died and could not be replaced. */
  get #present(): Engine[] {
    return this.#own.engines.filter((engine) => !Engine.queueOf(engine).isGone)
  }

  /** The number of engines. */
  get length(): number {
    return this.#present.length
  }

  /** The engine at an index; from the end if it is negative. */
  at(index: number): Engine | undefined {
    return this.#present.at(index)
  }

  /** Some of the engines. They end with the container that has started them. */
  slice(start?: number, end?: number): Engines {
    return new Engines(this.#present.slice(start, end))
  }

  /** The engines that match all criteria. */
  where(search: EngineSearch): Engines {
    checkNames(search, SEARCH)
    const { name, group, host, language } = search
    const fits = (wanted: string | undefined, value: string) => wanted === undefined || wanted === value
    return new Engines(
      this.#present.filter(
        (engine) =>
          fits(name, engine.name) &&
          fits(group, engine.group) &&
          fits(host, engine.info.host) &&
          fits(language, engine.info.language),
      ),
    )
  }

  /** @internal Adds engines that end with this container. */
  adopt(engines: readonly Engine[]): void {
    this.#own.started.push(...engines)
    this.add(engines)
  }

  /** @internal A queue of tasks for these engines that gives them no work in advance, and the options of `with`. */
  newQueue(): { queue: TaskQueue; options: TaskOptions } {
    return { queue: new TaskQueue(this.#own.pool, 0), options: this.#options }
  }

  /** Adds engines, which immediately take part in running work. */
  add(engines: Iterable<Engine>): void {
    for (const engine of engines) {
      if (this.#own.pool.engineQueues.has(Engine.queueOf(engine))) continue
      this.#own.engines.push(engine)
      this.#own.pool.add(Engine.queueOf(engine))
    }
  }

  /** Removes engines. They finish what they have, and get no more. */
  remove(engines: Iterable<Engine>): void {
    for (const engine of [...engines]) {
      const engineQueue = Engine.queueOf(engine)
      const index = this.#own.engines.findIndex((each) => Engine.queueOf(each) === engineQueue)
      if (index === -1) continue
      this.#own.engines.splice(index, 1)
      this.#own.pool.remove(engineQueue)
    }
  }

  /** Yields the engines. */
  [Symbol.iterator](): IterableIterator<Engine> {
    return this.#present[Symbol.iterator]()
  }

  /**
   * Runs a function on the engine that is free first.
   *
   * @returns what it returns; rejects with a {@link TaskError} if it throws
   */
  async run<F extends AnyFunction>(task: F, ...args: Parameters<F>): Promise<Result<F>> {
    const parts = taskOf(task, args, this.#options, this.run)
    try {
      return (await this.#own.queue.run(new Task(parts))) as Result<F>
    } catch (error) {
      throw withAwaiters(error)
    }
  }

  /**
   * Runs a function for each item, on all engines. Items are taken as results are read, so there may be any number of them.
   *
   * @throws TypeError if the function cannot be sent, or no engine has its language
   * @example
   * ```ts
   * for await (const hash of engines.map(hashFile, files, { progress: console.log })) console.log(hash)
   * ```
   */
  map<Item, F extends (item: Item, ...rest: never[]) => unknown>(
    task: F,
    items: Iterable<Item> | AsyncIterable<Item>,
    options: MapOptions = {},
  ): Results<Result<F>> {
    checkMapOptions(options)
    const known = knownFunction(task as AnyFunction)
    const uses = options.args?.length ? bound(known, 'map', options.args) : known
    return this.#map(uses, items, options, originOf(this.map))
  }

  /**
   * Like {@link map}, but each item is a list of arguments.
   *
   * @example
   * ```ts
   * console.log(await engines.starmap((a: number, b: number) => a * b, [[2, 3], [4, 5]]).toArray())
   * ```
   */
  starmap<F extends AnyFunction>(
    task: F,
    items: Iterable<readonly Parameters<F>[number][]> | AsyncIterable<readonly Parameters<F>[number][]>,
    options: MapOptions = {},
  ): Results<Result<F>> {
    checkMapOptions(options)
    return this.#map(
      bound(knownFunction(task), 'starmap', options.args),
      items,
      options,
      originOf(this.starmap),
    )
  }

  #map<T>(uses: KnownFunction, items: Items, options: MapOptions, origin: Origin): Results<T> {
    const { pool } = this.#own
    if (![...pool.engineQueues].some((each) => canRun(uses, each))) throw noEngine(uses, pool.engineQueues)
    return new Results(new MapRun(pool, uses, items, combined(this.#options, options), origin))
  }

  /**
   * The items of a generator that runs on the engine that is free first. It begins when they are first asked for, and is at most
   * 64 items ahead of the reader. Leaving the loop closes the generator.
   *
   * @throws TypeError if the function or an argument cannot be sent
   * @example
   * ```ts
   * function* count(end: number) {
   *   for (let each = 0; each < end; each++) yield each
   * }
   * for await (const each of engines.stream(count, 3)) console.log(each)
   * ```
   */
  stream<F extends AnyFunction>(task: F, ...args: Parameters<F>): AsyncIterableIterator<Yielded<F>> {
    const opening = streamOf(task, args, this.#options, originOf(this.stream))
    return new Stream({ opening, queue: this.#own.queue, queueOf: ownQueueOf }) as AsyncIterableIterator<
      Yielded<F>
    >
  }

  /** The same engines, with options for all tasks. */
  with(options: TaskOptions): Engines {
    checkTaskOptions(options)
    const same = new Engines()
    same.#own = this.#own
    same.#options = combined(this.#options, options)
    return same
  }

  /** The same call on each engine, at the same time. */
  get each(): Each {
    return eachOf([...this], this.#options, true)
  }

  /** The same call on one engine after the other. */
  get inTurn(): Each {
    return eachOf([...this], this.#options, false)
  }

  /**
   * The engines in the order of their speed, the fastest first. Those that do not respond are left out.
   *
   * @param by `'processor'` by default, or `'network'` for latency
   */
  async fastest(by: keyof Speed = 'processor'): Promise<Engines> {
    if (by !== 'processor' && by !== 'network')
      throw new TypeError(`Engines are compared by 'processor' or 'network', not by ${String(by)}`)
    const speeds = (await this.inTurn.benchmark()).flatMap((each) =>
      each.status === 'fulfilled' ? [{ engine: each.engine, time: each.value[by] }] : [],
    )
    return new Engines(speeds.sort((one, other) => one.time - other.time).map(({ engine }) => engine))
  }

  /** Ends the engines that were started with this container: their tasks are interrupted, and each has 5 seconds to exit normally. */
  async close(): Promise<void> {
    const started = this.#own.started.splice(0)
    await Promise.all([this.#own.search?.close(), ...started.map((engine) => engine.close())])
    this.remove(started)
  }

  /** Calls {@link close}, for `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }

  /** What `console.log` shows. */
  [inspect.custom](_depth: number, options: InspectOptions): string {
    return `Engines ${inspect([...this], options)}`
  }
}
