// Runs a queue's tasks on engines. Items and results stay encoded, because decoding would lose the values
// that JavaScript lacks, such as named arguments, tuples and whole floats.

import { anySignal } from '../common/any-signal.ts'
import { Engine } from '../engines/engine.ts'
import type { Engines } from '../engines/engines.ts'
import { KIND } from '../message/message.ts'
import { createNoEngineError, supportsLanguage } from '../schedule/languages.ts'
import { mergeOptions, type TaskOptions } from '../schedule/options.ts'
import type { TaskQueue } from '../schedule/queue.ts'
import { Task } from '../schedule/task.ts'
import { bindEncoded, type EncodedArgs, type RegisteredFunction, register } from '../tasks/known.ts'
import type { TaskBody } from './payload.ts'

/**
 * How long a task waits for a local engine before it returns to the queue, where another worker can take it.
 */
const MAX_ENGINE_WAIT_MS = 1000

/** The error for a task that found no free engine in time. */
export class NoEngineFree extends Error {}

export interface RunResult {
  /** The body of the result, then the bytes of its arrays. */
  readonly frames: readonly Buffer[]
  /** The usual run time of such a task, in milliseconds. */
  readonly averageMs: number
}

/** A function bound to a batch's `args`. Engines keep it between the batch's tasks. */
interface BoundFunction {
  readonly base: RegisteredFunction
  readonly callee: RegisteredFunction
  tasks: number
}

class EncodedTask extends Task {
  protected override decodeResult(frames: readonly Buffer[]): unknown {
    return frames
  }
}

export class Runner {
  readonly #engines: Engines
  /**
   * The queue in which tasks wait until an engine is free. They are not sent to an engine in advance, where
   * they could be stuck behind a task that never ends.
   */
  readonly #queue: TaskQueue
  readonly #options: TaskOptions
  readonly #boundFunctions = new Set<BoundFunction>()

  constructor(engines: Engines) {
    const { queue, options } = engines.newQueue()
    this.#engines = engines
    this.#queue = queue
    this.#options = options
  }

  /** @throws TypeError if no engine runs the task's language */
  checkLanguage(body: TaskBody): void {
    const known = registerTaskFunction(body)
    const engineQueues = [...this.#engines].map(Engine.queueOf)
    if (!engineQueues.some((engineQueue) => supportsLanguage(known, engineQueue)))
      throw createNoEngineError(known, engineQueues)
  }

  /** @throws NoEngineFree, or the task's error */
  async run(body: TaskBody, signal: AbortSignal): Promise<RunResult> {
    const known = registerTaskFunction(body)
    const bound = body.use && this.#bind(known, body.use, body.args)
    const callee = bound?.callee ?? known
    const waitTimeout = new AbortController()
    const taskOptions = { signal: anySignal(signal, waitTimeout.signal), timeout: body.timeout ?? undefined }
    const task = new EncodedTask({
      ...{
        kind: KIND.RUN,
        name: callee.name,
        callee,
        origin: {},
        options: mergeOptions(this.#options, taskOptions),
      },
      ...{ body: `[${callee.id},[${body.item}]]`, frames: body.frames },
    })
    const timer = setTimeout(
      () => task.engineQueue === null && waitTimeout.abort(new NoEngineFree()),
      MAX_ENGINE_WAIT_MS,
    )
    try {
      const frames = (await this.#queue.run(task)) as readonly Buffer[]
      return { frames, averageMs: callee.averageMs ?? Number.POSITIVE_INFINITY }
    } finally {
      clearTimeout(timer)
      if (bound) bound.tasks--
    }
  }

  #bind(base: RegisteredFunction, use: 'map' | 'starmap', args: EncodedArgs): BoundFunction {
    let bound = [...this.#boundFunctions].find(
      (each) => each.base === base && hasArgs(each.callee, use, args),
    )
    if (bound === undefined) {
      this.release()
      bound = { base, callee: bindEncoded(base, use, args), tasks: 0 }
      this.#boundFunctions.add(bound)
    }
    bound.tasks++
    return bound
  }

  /** Lets the engines release the `args` that no task uses now. */
  release(): void {
    for (const bound of this.#boundFunctions) {
      if (bound.tasks > 0) continue
      this.#boundFunctions.delete(bound)
      for (const engine of this.#engines) Engine.queueOf(engine).forget(bound.callee)
    }
  }
}

/** Registers a task's function. Tasks with the same definition share one registration. */
function registerTaskFunction({ name, language, definition }: TaskBody): RegisteredFunction {
  return register({}, { name, language, source: JSON.stringify(definition), define: () => definition })
}

function hasArgs({ binding }: RegisteredFunction, use: string, { args, frames }: EncodedArgs): boolean {
  if (binding?.use !== use || binding.args !== args) return false
  return binding.frames.every((frame, index) => Buffer.compare(frame, frames[index] ?? Buffer.alloc(0)) === 0)
}
