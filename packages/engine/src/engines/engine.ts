import { type InspectOptions, inspect } from 'node:util'
import { checkText, checkTexts, checkValues } from '../common/checks.ts'
import type { EngineInfo } from '../message/message.ts'
import type { EngineQueue } from '../schedule/engine-queue.ts'
import { originOf, withAwaiters } from '../schedule/errors.ts'
import { checkTaskOptions, combined, type TaskOptions } from '../schedule/options.ts'
import { Pool } from '../schedule/pool.ts'
import { TaskQueue } from '../schedule/queue.ts'
import { Stream } from '../schedule/stream.ts'
import { Task } from '../schedule/task.ts'
import type { AnyFunction } from '../tasks/known.ts'
import type { Calls, Result, Speed, Variables, Yielded } from './calls.ts'
import { callOf, streamOf, taskOf } from './composing.ts'
import { namespaceOf } from './ns.ts'
import { readSources } from './sources.ts'

/** The counters and state of an engine. */
export interface EngineStatistics {
  /** Tasks, or items of a map, with a result. */
  done: number
  /** Those that have thrown, or died with their engine. */
  failed: number
  /** How often its process has died. Its end by `restart` or `close` does not count. */
  died: number
  /** Tasks that were sent to this engine, or are queued for it specifically. */
  waiting: number
  /** Milliseconds of work. */
  busyTime: number
  /** Bytes of memory of its process. */
  memory: number
}

type Values = Readonly<Record<string, unknown>>

/** What belongs to an engine, however many objects there are for it: `with` makes more. */
interface Own {
  readonly engineQueue: EngineQueue
  readonly queue: TaskQueue
  group: string
  engine: Engine | null
}

const owns = new WeakMap<EngineQueue, Own>()

function ownOf(engineQueue: EngineQueue): Own {
  const known = owns.get(engineQueue)
  if (known !== undefined) return known
  const pool = new Pool()
  pool.add(engineQueue)
  // Its order is fixed, so there is nothing to be gained by waiting
  const own: Own = {
    engineQueue,
    queue: new TaskQueue(pool, Number.POSITIVE_INFINITY),
    group: '',
    engine: null,
  }
  owns.set(engineQueue, own)
  return own
}

/** The queue of the tasks for this engine alone. */
export function ownQueueOf(engineQueue: EngineQueue): TaskQueue {
  return ownOf(engineQueue).queue
}

/**
 * An interpreter in a process of its own. It runs one task after the other, and keeps variables.
 *
 * @example
 * ```ts
 * await engine.set({ a: 5, b: 3 })
 * await engine.execute('import math; c = math.hypot(a, b)')
 * console.log(await engine.get('c'), await engine.ns.math.sqrt(9))
 * ```
 */
export class Engine implements Calls, AsyncDisposable {
  readonly #own: Own
  readonly #options: TaskOptions

  private constructor(own: Own, options: TaskOptions) {
    this.#own = own
    this.#options = options
  }

  /** @internal */
  static of(engineQueue: EngineQueue, group?: string): Engine {
    const own = ownOf(engineQueue)
    if (group !== undefined) own.group = group
    own.engine ??= new Engine(own, {})
    return own.engine
  }

  /** @internal */
  static queueOf(engine: Engine): EngineQueue {
    if (!(#own in Object(engine))) throw new TypeError(`${String(engine)} is not an engine`)
    return engine.#own.engineQueue
  }

  /** Its name in this program, such as `python-2`. */
  get name(): string {
    return this.#own.engineQueue.name
  }

  /** The group that it was started with; empty by default. */
  get group(): string {
    return this.#own.group
  }

  /** What the engine reported when it started. */
  get info(): Readonly<EngineInfo> {
    return this.#own.engineQueue.info
  }

  /** Whether it has anything to do. */
  get busy(): boolean {
    return this.#own.engineQueue.pending > 0 || this.#own.queue.length > 0
  }

  /** A copy of its counters and state. */
  get statistics(): EngineStatistics {
    const { engineQueue, queue } = this.#own
    return { ...engineQueue.statistics, waiting: engineQueue.pending + queue.length }
  }

  /**
   * The engine's variables, live: what is called runs there, and what is awaited is fetched.
   *
   * @example
   * ```ts
   * await engine.import('math')
   * console.log(await engine.ns.math.sqrt(9), await engine.ns.math.pi)
   * ```
   */
  // biome-ignore lint/suspicious/noExplicitAny: nobody can know the types of variables in another process
  get ns(): any {
    return namespaceOf(
      (path) => this.#call('look', path),
      (path, args) => this.#call('apply', path, args),
    )
  }

  async set(values: Values): Promise<void> {
    checkValues(values)
    await this.#call('set', values)
  }

  get<T = unknown>(name: string): Promise<T>
  get<T extends Variables = Record<string, unknown>>(names: readonly NoInfer<keyof T & string>[]): Promise<T>
  async get<T>(names: string | readonly string[]): Promise<T> {
    if (typeof names === 'string') checkText('name', names)
    else checkTexts('names', names)
    return this.#call('get', names)
  }

  names(): Promise<string[]> {
    return this.#call('names')
  }

  async clear(): Promise<void> {
    await this.#call('clear')
  }

  async evaluate<T = unknown>(code: string, values?: Values): Promise<T> {
    return this.#run('evaluate', code, values)
  }

  async execute(code: string, values?: Values): Promise<void> {
    await this.#run('execute', code, values)
  }

  async volatile<T extends Variables = Record<string, unknown>>(
    code: string,
    names: readonly NoInfer<keyof T & string>[],
    values?: Values,
  ): Promise<T> {
    checkTexts('names', names)
    return this.#run('volatile', code, names, values)
  }

  async import(module: string, name?: string): Promise<void> {
    checkText('module', module)
    if (name !== undefined) checkText('name', name)
    await this.#call('import', module, name ?? null)
  }

  async install(...files: (string | URL)[]): Promise<void> {
    await this.#call('install', await readSources(files))
  }

  async run<F extends AnyFunction>(task: F, ...args: Parameters<F>): Promise<Result<F>> {
    this.#checkAlive()
    const parts = taskOf(task, args, this.#options, this.run)
    try {
      return (await this.#own.queue.run(new Task(parts))) as Result<F>
    } catch (error) {
      throw withAwaiters(error)
    }
  }

  /** The items of a generator that runs in this engine. See {@link Engines.stream}. */
  stream<F extends AnyFunction>(task: F, ...args: Parameters<F>): AsyncIterableIterator<Yielded<F>> {
    this.#checkAlive()
    const opening = streamOf(task, args, this.#options, originOf(this.stream))
    return new Stream({ opening, queue: this.#own.queue, queueOf: ownQueueOf }) as AsyncIterableIterator<
      Yielded<F>
    >
  }

  async ping(): Promise<number> {
    const start = performance.now()
    await this.#call('ping')
    return performance.now() - start
  }

  async benchmark(): Promise<Speed> {
    const pings = [await this.ping(), await this.ping(), await this.ping()]
    return { network: Math.min(...pings), processor: await this.#call<number>('benchmark') }
  }

  async interrupt(): Promise<void> {
    this.#checkAlive()
    this.#own.engineQueue.interrupt()
  }

  async restart(): Promise<void> {
    this.#checkAlive()
    await this.#own.engineQueue.restart()
  }

  /** Resolves when the engine has nothing to do. */
  async idle({ signal }: { signal?: AbortSignal } = {}): Promise<void> {
    await this.#own.engineQueue.idle(signal)
  }

  /** The same engine, with other options for its tasks. */
  with(options: TaskOptions): Engine {
    checkTaskOptions(options)
    return new Engine(this.#own, combined(this.#options, options))
  }

  /** Ends the engine: its tasks are interrupted, and its process has 5 seconds to exit normally. */
  async close(): Promise<void> {
    await this.#own.engineQueue.close()
  }

  /** Calls {@link close}, for `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }

  /** What `console.log` shows. */
  [inspect.custom](_depth: number, options: InspectOptions): string {
    const { name, group, info, busy } = this
    return `Engine ${inspect({ name, ...(group && { group }), ...info, busy }, options)}`
  }

  /** Code, whose last argument are values for it. */
  #run<T>(name: string, code: string, ...rest: [...unknown[], Values | undefined]): Promise<T> {
    checkText('code', code)
    const values = rest.pop()
    if (values !== undefined) checkValues(values)
    return this.#call(name, code, ...rest, values ?? null)
  }

  #checkAlive(): void {
    const { name, isGone } = this.#own.engineQueue
    if (isGone)
      throw new Error(`The engine ${name} has ended: it was closed, or it died and could not be replaced`)
  }

  async #call<T>(name: string, ...args: unknown[]): Promise<T> {
    this.#checkAlive()
    const parts = callOf(name, args, this.#options, originOf(this.#call))
    return (await this.#own.queue.run(new Task(parts))) as T
  }
}
