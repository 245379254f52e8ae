// Engines without processes, for tests of the scheduler. They do nothing until the test lets them reply or die.

import { Engine } from '../../src/engines/engine.ts'
import { type StartableLink, type StartSettings, startEngines } from '../../src/engines/start.ts'
import { Engines } from '../../src/index.ts'
import type { Receiver } from '../../src/links/link.ts'
import { KIND, type OutgoingMessage, PROTOCOL_VERSION, TASK_KINDS } from '../../src/message/message.ts'

/** A job that an engine has received. Its result is its item, or the list of its items. */
export interface ReceivedJob {
  readonly engine: number
  readonly task: number
  readonly kind: number
  /** The first argument of a task or a built-in call, or the items of a batch. */
  readonly items: readonly unknown[]
  /** Whether the engine may end the batch early. */
  readonly hasLimit: boolean
}

export class SimulatedHost implements StartableLink {
  /** The jobs without a reply, in the order of their arrival. */
  jobs: ReceivedJob[] = []
  onJob: (job: ReceivedJob) => void = () => {}
  #receive: Receiver = () => {}
  #lastEngine = 0

  async startEngines(count: number, settings: StartSettings = {}): Promise<Engines> {
    const engineQueues = await startEngines(settings, count, (receive) => {
      this.#receive = receive
      return this
    })
    return new Engines(engineQueues.map((engineQueue) => Engine.of(engineQueue)))
  }

  start(): number {
    this.#becomeReady(++this.#lastEngine)
    return this.#lastEngine
  }

  async stop(): Promise<void> {}

  send({ kind, task, body, engine = 0 }: OutgoingMessage): void {
    if (kind === KIND.RESTART) queueMicrotask(() => this.kill(engine))
    if (!TASK_KINDS.has(kind)) return
    const [, args] = JSON.parse(String(body))
    const [first, limit] = kind === KIND.CALL ? [args] : args
    const job = {
      engine,
      task,
      kind,
      items: kind === KIND.LIST ? first : [first],
      hasLimit: limit !== undefined,
    }
    this.jobs.push(job)
    this.onJob(job)
  }

  /**
   * Finishes a job, whose items have taken `itemMs` each.
   *
   * @param maxItems the number of items after which a batch with a limit ends
   */
  reply(job: ReceivedJob, itemMs: number, maxItems?: number): void {
    const { engine, task, hasLimit } = job
    const items = hasLimit ? job.items.slice(0, maxItems) : job.items
    this.jobs.splice(this.jobs.indexOf(job), 1)
    const [kind, body] = job.kind === KIND.LIST ? [KIND.VALUES, [items, {}]] : [KIND.VALUE, items[0]]
    this.#emit({ kind, engine, task, time: itemMs * items.length }, body)
  }

  /** Replaces an engine's process, which has begun its first job. */
  kill(engine: number): void {
    const begun = this.jobs.filter((job) => job.engine === engine).slice(0, 1)
    this.jobs = this.jobs.filter((job) => job.engine !== engine)
    const death = { signal: 'SIGKILL', exitCode: null, output: '', final: false }
    this.#emit({ kind: KIND.DIED, engine }, { ...death, begun: begun.map(({ task }) => task) })
    this.#becomeReady(engine)
  }

  #becomeReady(engine: number): void {
    const info = { language: 'node', protocol: PROTOCOL_VERSION }
    queueMicrotask(() => this.#emit({ kind: KIND.READY, engine }, info))
  }

  #emit(header: { kind: number; engine: number; task?: number; time?: number }, body: unknown): void {
    this.#receive({ task: 0, time: 0, ...header, frames: [Buffer.from(JSON.stringify(body))] })
  }
}

let functionCount = 0

/** Returns a function whose duration the scheduler does not know yet. */
export function createEcho(): (item: number) => number {
  return new Function('item', `return item // ${++functionCount}`) as (item: number) => number
}
