// Runs a queue's tasks on engines. Items and results stay encoded, because decoding would lose the values
// that JavaScript lacks, such as named arguments, tuples and whole floats.

import { anySignal } from '../common/any-signal.ts'
import { Engine } from '../engines/engine.ts'
import type { Engines } from '../engines/engines.ts'
import { KIND } from '../message/message.ts'
import { noEngine, speaks } from '../schedule/languages.ts'
import { combined, type TaskOptions } from '../schedule/options.ts'
import type { TaskQueue } from '../schedule/queue.ts'
import { Task } from '../schedule/task.ts'
import { boundTo, type EncodedArgs, type KnownFunction, register } from '../tasks/known.ts'
import type { TaskBody } from './payload.ts'

/**
 * How long a task waits for a local engine before it returns to the queue, where another worker can take it.
 */
const LONGEST_WAIT = 1000

/** The error for a task that found no free engine in time. */
export class NoEngineFree extends Error {}

export interface Ran {
  /** The body of the result, then the bytes of its arrays. */
  readonly frames: readonly Buffer[]
  /** The usual run time of such a task, in milliseconds. */
  readonly usual: number
}

/** A function bound to a batch's `args`. Engines keep it between the batch's tasks. */
interface Bound {
  readonly base: KnownFunction
  readonly uses: KnownFunction
  tasks: number
}

class EncodedTask extends Task {
  protected override resultOf(frames: readonly Buffer[]): unknown {
    return frames
  }
}

export class Runner {
  readonly #engines: Engines
  /**
   * Tasks wait in this queue and not in an engine, where they could be stuck after a task that never ends.
   */
  readonly #queue: TaskQueue
  readonly #options: TaskOptions
  readonly #bound = new Set<Bound>()

  constructor(engines: Engines) {
    const { queue, options } = engines.newQueue()
    this.#engines = engines
    this.#queue = queue
    this.#options = options
  }

  /** @throws TypeError if no engine runs the task's language */
  checkLanguage(body: TaskBody): void {
    const known = knownOf(body)
    const engineQueues = [...this.#engines].map(Engine.queueOf)
    if (!engineQueues.some((engineQueue) => speaks(known, engineQueue))) throw noEngine(known, engineQueues)
  }

  /** @throws NoEngineFree, or the task's error */
  async run(body: TaskBody, signal: AbortSignal): Promise<Ran> {
    const known = knownOf(body)
    const bound = body.use && this.#bind(known, body.use, body.args)
    const uses = bound?.uses ?? known
    const late = new AbortController()
    const own = { signal: anySignal(signal, late.signal), timeout: body.timeout ?? undefined }
    const task = new EncodedTask({
      ...{ kind: KIND.RUN, name: uses.name, uses, origin: {}, options: combined(this.#options, own) },
      ...{ body: `[${uses.id},[${body.item}]]`, frames: body.frames },
    })
    const timer = setTimeout(() => task.engineQueue === null && late.abort(new NoEngineFree()), LONGEST_WAIT)
    try {
      const frames = (await this.#queue.run(task)) as readonly Buffer[]
      return { frames, usual: uses.usual ?? Number.POSITIVE_INFINITY }
    } finally {
      clearTimeout(timer)
      if (bound) bound.tasks--
    }
  }

  #bind(base: KnownFunction, use: 'map' | 'starmap', args: EncodedArgs): Bound {
    let bound = [...this.#bound].find((each) => each.base === base && hasArgs(each.uses, use, args))
    if (bound === undefined) {
      this.release()
      bound = { base, uses: boundTo(base, use, args), tasks: 0 }
      this.#bound.add(bound)
    }
    bound.tasks++
    return bound
  }

  /** Lets the engines release the `args` that no task uses now. */
  release(): void {
    for (const bound of this.#bound) {
      if (bound.tasks > 0) continue
      this.#bound.delete(bound)
      for (const engine of this.#engines) Engine.queueOf(engine).forget(bound.uses)
    }
  }
}

/** Registers a task's function. Tasks with the same definition share one registration. */
function knownOf({ name, language, definition }: TaskBody): KnownFunction {
  return register({}, { name, language, source: JSON.stringify(definition), define: () => definition })
}

function hasArgs({ binding }: KnownFunction, use: string, { args, frames }: EncodedArgs): boolean {
  if (binding?.use !== use || binding.args !== args) return false
  return binding.frames.every((frame, index) => Buffer.compare(frame, frames[index] ?? Buffer.alloc(0)) === 0)
}
