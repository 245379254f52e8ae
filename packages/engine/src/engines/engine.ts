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
  /** The number of tasks and map items that succeeded. */
  done: number
  /** The number of tasks and map items that threw, or whose engine died. */
  failed: number
  /** The number of times its process has died, not counting `restart` and `close`. */
  died: number
  /** The number of unfinished tasks that were sent to this engine, or are queued for this engine only. */
  waiting: number
  /** The time spent running tasks, in milliseconds. */
  busyTime: number
  /** The resident memory of its process, in bytes. */
  memory: number
}

type Values = Readonly<Record<string, unknown>>

/** The state that an `Engine` shares with the copies that `with` returns. */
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
  // These tasks cannot go to another engine, so they are all sent immediately
  const own: Own = {
    engineQueue,
    queue: new TaskQueue(pool, Number.POSITIVE_INFINITY),
    group: '',
    engine: null,
  }
  owns.set(engineQueue, own)
  return own
}

/** Returns the queue for tasks that must run on this engine. */
export function ownQueueOf(engineQueue: EngineQueue): TaskQueue {
  return ownOf(engineQueue).queue
}

/**
 * An interpreter in its own process. It runs tasks in sequence, and keeps its variables between them.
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

  /** The engine's name in this program, such as `python-2`. */
  get name(): string {
    return this.#own.engineQueue.name
  }

  /** The `group` option that the engine was started with; empty by default. */
  get group(): string {
    return this.#own.group
  }

  /** The information that the engine reported when it started. */
  get info(): Readonly<EngineInfo> {
    return this.#own.engineQueue.info
  }

  /** Whether the engine has running or queued tasks. */
  get busy(): boolean {
    return this.#own.engineQueue.pending > 0 || this.#own.queue.length > 0
  }

  /** A snapshot of the engine's counters and state. */
  get statistics(): EngineStatistics {
    const { engineQueue, queue } = this.#own
    return { ...engineQueue.statistics, waiting: engineQueue.pending + queue.length }
  }

  /**
   * A proxy for the engine's variables. Calling a member runs it in the engine, and awaiting a member fetches
   * its value.
   *
   * @example
   * ```ts
   * await engine.import('math')
   * console.log(await engine.ns.math.sqrt(9), await engine.ns.math.pi)
   * ```
   */
  // biome-ignore lint/suspicious/noExplicitAny: the types of variables in another process are unknown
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

  /** Runs a generator in this engine and yields its items. See {@link Engines.stream}. */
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

  /** Resolves when the engine has finished all its tasks. */
  async idle({ signal }: { signal?: AbortSignal } = {}): Promise<void> {
    await this.#own.engineQueue.idle(signal)
  }

  /** Returns a view of the same engine that applies these options to its tasks. */
  with(options: TaskOptions): Engine {
    checkTaskOptions(options)
    return new Engine(this.#own, combined(this.#options, options))
  }

  /** Stops the engine. Its tasks are interrupted, and its process has 5 seconds to exit normally. */
  async close(): Promise<void> {
    await this.#own.engineQueue.close()
  }

  /** Calls {@link close}, for `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }

  /** Formats the engine for `console.log`. */
  [inspect.custom](_depth: number, options: InspectOptions): string {
    const { name, group, info, busy } = this
    return `Engine ${inspect({ name, ...(group && { group }), ...info, busy }, options)}`
  }

  /** Sends a call that runs code. The last argument holds the variables to set first. */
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
