import { Lines, type OutputLine } from '../host/output.ts'
import { tell } from '../schedule/callbacks.ts'
import type { EngineQueue } from '../schedule/engine-queue.ts'
import { isBlocked, keepLine, whenDrained, writeLine } from './terminal.ts'

/** The destination of the engines' output. */
export type Output = 'inherit' | 'ignore' | ((line: OutputLine) => void)

type Streams = Record<OutputLine['stream'], Lines>

/** Makes lines of what one engine prints. Tasks that run at the same time do not mix theirs. */
export class Printing {
  readonly #engineQueue: EngineQueue
  readonly #output: Output
  /** What has been printed by tasks that run; 0 is for what belongs to no task. */
  readonly #tasks = new Map<number, Streams>()

  #isPaused = false

  constructor(engineQueue: EngineQueue, output: Output) {
    this.#engineQueue = engineQueue
    this.#output = output
  }

  /** @param task number of the task that has printed it, or 0 */
  add(task: number, stream: OutputLine['stream'], text: string): void {
    if (this.#output === 'ignore') return
    const streams = this.#tasks.get(task) ?? this.#streamsOf(this.#engineQueue.nameOf(task))
    this.#tasks.set(task, streams)
    streams[stream].add(text)
  }

  /** A task has its answer, so its last line is complete. */
  ended(task: number): void {
    if (task === 0 || this.#tasks.size === 0) return
    this.#end(this.#tasks.get(task))
    this.#tasks.delete(task)
  }

  /** The process has ended. */
  end(): void {
    for (const streams of this.#tasks.values()) this.#end(streams)
    this.#tasks.clear()
    this.#isPaused = false
  }

  #end(streams: Streams | undefined): void {
    streams?.stdout.end()
    streams?.stderr.end()
  }

  #streamsOf(task: string | undefined): Streams {
    const { name: engine } = this.#engineQueue
    const lines = (stream: OutputLine['stream']) =>
      new Lines(
        (text, isProgress) =>
          this.#print({ engine, ...(task && { task }), stream, text, ...(isProgress && { progress: true }) }),
        () => keepLine(engine),
      )
    return { stdout: lines('stdout'), stderr: lines('stderr') }
  }

  #print(line: OutputLine): void {
    if (typeof this.#output === 'function') {
      tell(this.#output, line)
      return
    }
    writeLine(line)
    if (this.#isPaused || !isBlocked(line.stream)) return
    this.#pause(true)
    whenDrained(line.stream, () => this.#pause(false))
  }

  #pause(isPaused: boolean): void {
    this.#isPaused = isPaused
    this.#engineQueue.pause(isPaused)
  }
}
