// The host's side of one engine process: exchanges messages, captures output and stops cancelled tasks.

import { ANSWERS, type DeathBody, type Incoming, KIND, type Outgoing, TASKS } from '../message/message.ts'
import { MessageReader } from '../message/reader.ts'
import { pack } from '../message/writer.ts'
import { LONGEST_EXIT } from './at-exit.ts'
import { commandFor, startProblem } from './command.ts'
import { type End, EngineProcess } from './engine-process.ts'
import { folderFor, removeFolder } from './keeper.ts'
import type { EngineOptions } from './options.ts'
import { LastLines } from './output.ts'
import { PatientTimer } from './patient-timer.ts'
import { Stopping } from './stopping.ts'

/** Describes how a process ended. */
export type Death = Omit<DeathBody, 'final'>

export interface ChildListener {
  message(message: Incoming): void
  /** Receives raw output, which comes from native code or from a subprocess of a task. */
  text(stream: 'stdout' | 'stderr', text: string): void
  /** Called when the process has exited and all its output has been read. */
  died(death: Death): void
}

/** Pending messages are joined into one write up to this size. */
const TOGETHER = 1_000_000
const MOST_TOGETHER = 64
/** The time after which an interpreter that has not sent READY is killed. */
const UNTIL_READY = 60_000

export class Child {
  /** Resolves when the process has exited and the listener has been notified. */
  readonly ended: Promise<void>
  readonly #process: EngineProcess
  readonly #name: string
  readonly #options: EngineOptions
  readonly #listener: ChildListener
  readonly #reader = new MessageReader()
  readonly #errors = new LastLines()

  readonly #stopping: Stopping
  readonly #start: PatientTimer
  /** The tasks without a reply, in the order in which they were sent. */
  readonly #unanswered = new Set<number>()
  /** The cancelled tasks that need a PROCEED message. Only used for Node.js engines. */
  readonly #cancelled = new Set<number>()
  /**
   * The tasks that had started when shutdown began. Their replies may be incomplete, so they are discarded.
   */
  readonly #cutShort = new Set<number>()
  /** Kills the process if its shutdown takes too long. Null until shutdown begins. */
  #deadline: PatientTimer | null = null
  #isReady = false
  #hasEnded = false
  #unwritten: Buffer[] = []
  /** The reason why the host killed the process, if it malfunctioned. */
  #problem: string | undefined
  #resolveEnded: () => void = () => {}

  /** @param name the name of the process's folder for installed source files */
  constructor(name: string, options: EngineOptions, listener: ChildListener) {
    this.#name = name
    this.#options = options
    this.#listener = listener
    this.ended = new Promise((resolve) => {
      this.#resolveEnded = resolve
    })
    this.#stopping = new Stopping({
      isRunning: (task) => this.#running().includes(task),
      interrupt: (task) => this.#interrupt(task),
      kill: () => this.kill(),
    })

    const command = commandFor(options, folderFor(name))
    this.#process = new EngineProcess(command, options, {
      answers: (piece) => this.#read(piece),
      text: (stream, text) => this.#printed(stream, text),
      failed: (error) => this.#failed(startProblem(error, command, options)),
      ended: (end) => this.#ended(end),
    })
    this.#start = new PatientTimer(UNTIL_READY, () =>
      this.#break(`${command.program} did not become ready in ${UNTIL_READY / 1000} s`),
    )
    // Keep the program alive until the engine is ready
    this.#process.hold(true)
  }

  get isEnding(): boolean {
    return this.#deadline !== null
  }

  send(message: Outgoing): void {
    if (!this.isEnding) this.#send(message)
  }

  #send(message: Outgoing): void {
    if (TASKS.has(message.kind)) {
      if (this.#unanswered.size === 0) this.#process.hold(true)
      this.#unanswered.add(message.task)
    }
    if (this.#unwritten.length === 0) queueMicrotask(() => this.#write())
    this.#unwritten.push(...pack(message))
    // Flush early, so that the engine can start while the program is still queueing thousands of tasks
    if (this.#unwritten.length >= MOST_TOGETHER) this.#write()
  }

  /**
   * Cancels a task. A queued task is dropped. For a running task, the steps are to abort its signal, to
   * interrupt it, and finally to kill the process.
   */
  cancel(task: number): void {
    if (!this.#unanswered.has(task)) return
    this.pause(false)
    this.#control(KIND.CANCEL, task)
    if (this.#options.language === 'node') this.#cancelled.add(task)
    this.#stopping.stop(task)
  }

  /** Interrupts the running tasks. */
  interrupt(): void {
    for (const task of this.#running()) this.#stopping.interrupt(task)
  }

  /** Pauses or resumes reading from the process. While paused, the engine blocks when it prints. */
  pause(isPaused: boolean): void {
    this.#process.pause(isPaused && !this.isEnding)
  }

  /** Cancels all tasks, and then lets the process exit normally. */
  end(): void {
    if (this.isEnding || this.#hasEnded) return
    this.#deadline = new PatientTimer(LONGEST_EXIT, () => {
      this.#printed(
        'stderr',
        `The engine was killed, because it did not end within ${LONGEST_EXIT / 1000} s\n`,
      )
      this.kill()
    })
    this.pause(false)
    this.#process.hold(true)
    for (const task of this.#running()) this.#cutShort.add(task)
    for (const task of this.#unanswered) this.cancel(task)
    this.interrupt()
    if (!this.#isReady) this.kill()
    else if (this.#unanswered.size === 0) this.#endMessages()
  }

  #endMessages(): void {
    this.#write()
    this.#process.endMessages()
  }

  kill(): void {
    this.#process.kill()
  }

  #running(): number[] {
    return [...take(this.#unanswered, this.#options.concurrency)]
  }

  /**
   * Interrupts a task. In Node.js, SIGINT stops synchronous code, and the INTERRUPT message that follows
   * stops a task that awaits a promise.
   */
  #interrupt(task: number): void {
    this.pause(false)
    if (this.#options.language === 'node') this.#process.interrupt()
    this.#control(KIND.INTERRUPT, task)
  }

  #control(kind: number, task: number): void {
    if (this.#options.language === 'node') this.#send({ kind, task, body: 'null' })
    else this.#process.control(new Uint8Array(new Float64Array([kind, task]).buffer))
  }

  #write(): void {
    const pieces = this.#unwritten
    if (pieces.length === 0) return
    this.#unwritten = []
    const size = pieces.reduce((sum, piece) => sum + piece.length, 0)
    this.#process.write(pieces.length === 1 || size > TOGETHER ? pieces : [Buffer.concat(pieces, size)])
  }

  #printed(stream: 'stdout' | 'stderr', text: string): void {
    if (stream === 'stderr') this.#errors.write(text)
    this.#listener.text(stream, text)
  }

  #read(piece: Buffer): void {
    if (this.#problem !== undefined) return
    let messages: Incoming[]
    try {
      messages = this.#reader.read(piece)
    } catch (error) {
      this.#break(`Its replies cannot be read. ${(error as Error).message}`)
      return
    }
    for (const message of messages) this.#heard(message)
  }

  #heard(message: Incoming): void {
    const { kind, task } = message
    if (kind === KIND.IMPORTING) {
      if (!this.isEnding) this.#stopping.importing(task)
      return
    }
    if (ANSWERS.has(kind)) {
      this.#answered(task)
      if (this.isEnding && kind !== KIND.DROPPED) this.#cutShort.add(task)
      if (this.isEnding) return
    } else if (kind === KIND.OUTPUT) this.#remember(message)
    else if (kind === KIND.READY) {
      if (this.isEnding) return
      this.#isReady = true
      this.#start.clear()
      this.#process.hold(this.#unanswered.size > 0)
    }
    this.#listener.message(message)
  }

  #answered(task: number): void {
    this.#unanswered.delete(task)
    this.#stopping.ended(task)
    // The engine waits for PROCEED, so that an interrupt still in flight cannot hit the next task
    if (this.#cancelled.delete(task)) this.#control(KIND.PROCEED, task)
    if (this.#unanswered.size > 0) return
    if (this.isEnding) this.#endMessages()
    else this.#process.hold(false)
  }

  #remember({ frames }: Incoming): void {
    const [stream, text] = JSON.parse(String(frames[0])) as [string, string]
    if (stream === 'stderr') this.#errors.write(text)
  }

  /** Kills a process that has malfunctioned, and records the reason. */
  #break(problem: string): void {
    this.#problem = problem
    this.kill()
  }

  #failed(error: Error): void {
    this.#end({ signal: null, exitCode: null, output: '', begun: [], problem: error.message })
  }

  #ended(end: End): void {
    const death: Death = {
      ...end,
      output: String(this.#errors),
      begun: [...new Set([...this.#cutShort, ...this.#running()])],
    }
    this.#end(this.#problem === undefined ? death : { ...death, problem: this.#problem })
  }

  #end(death: Death): void {
    this.#hasEnded = true
    this.#deadline?.clear()
    this.#start.clear()
    this.#stopping.end()
    removeFolder(this.#name)
    this.#listener.died(death)
    this.#resolveEnded()
  }
}

function* take(tasks: Iterable<number>, count: number): Iterable<number> {
  let taken = 0
  for (const task of tasks) {
    if (taken++ === count) return
    yield task
  }
}
