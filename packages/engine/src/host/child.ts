// An engine as its host sees it: messages to it and from it, its output, and how a task is stopped that is no longer wanted.

import { type DeathBody, type Incoming, KIND, type Outgoing } from '../message/message.ts'
import { MessageReader } from '../message/reader.ts'
import { pack } from '../message/writer.ts'
import { commandFor, startProblem } from './command.ts'
import { type End, EngineProcess } from './engine-process.ts'
import { folderFor, removeFolder } from './keeper.ts'
import type { EngineOptions } from './options.ts'
import { LastLines, Lines } from './output.ts'
import { PatientTimer } from './patient-timer.ts'
import { Stopping } from './stopping.ts'

/** How a process has ended. */
export type Death = Omit<DeathBody, 'final'>

export interface ChildListener {
  message(message: Incoming): void
  /** A line that came without a message: of native code, or of a program that a task has started. */
  line(stream: 'stdout' | 'stderr', text: string): void
  /** It has ended, and all that it had written was read. */
  died(death: Death): void
}

/** Messages of one turn of the event loop are written together up to this size. */
const TOGETHER = 1_000_000
const MOST_TOGETHER = 64
/** Milliseconds after which an interpreter that does not begin is taken for something else. */
const UNTIL_READY = 60_000

const ANSWERS: ReadonlySet<number> = new Set([KIND.VALUE, KIND.VALUES, KIND.ERROR, KIND.DROPPED])
const TASKS: ReadonlySet<number> = new Set([KIND.RUN, KIND.LIST, KIND.CALL])

export class Child {
  /** Resolves when the process has ended and its listener knows. */
  readonly ended: Promise<void>
  readonly #process: EngineProcess
  readonly #name: string
  readonly #options: EngineOptions
  readonly #listener: ChildListener
  readonly #reader = new MessageReader()
  readonly #errors = new LastLines()
  readonly #lines: Readonly<Record<'stdout' | 'stderr', Lines>>
  readonly #stopping: Stopping
  readonly #start: PatientTimer
  /** Tasks without an answer, in the order in which they were sent. */
  readonly #unanswered = new Set<number>()
  /** Those of Node engines that are no longer wanted. */
  readonly #cancelled = new Set<number>()
  #unwritten: Buffer[] = []
  /** Why it was killed, unless a user wanted that. */
  #problem: string | undefined
  #resolveEnded: () => void = () => {}

  /** @param name the folder for its source files has it */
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
    this.#lines = { stdout: this.#linesOf('stdout'), stderr: this.#linesOf('stderr') }
    const command = commandFor(options, folderFor(name))
    this.#process = new EngineProcess(command, options, {
      answers: (piece) => this.#read(piece),
      text: (stream, text) => this.#lines[stream].add(text),
      failed: (error) => this.#failed(startProblem(error, command, options)),
      ended: (end) => this.#ended(end),
    })
    this.#start = new PatientTimer(UNTIL_READY, () =>
      this.#break(`${command.program} did not become ready in ${UNTIL_READY / 1000} s`),
    )
    // Until it is ready its program waits for it
    this.#process.hold(true)
  }

  send(message: Outgoing): void {
    if (TASKS.has(message.kind)) {
      if (this.#unanswered.size === 0) this.#process.hold(true)
      this.#unanswered.add(message.task)
    }
    if (this.#unwritten.length === 0) queueMicrotask(() => this.#write())
    this.#unwritten.push(...pack(message))
    // A program that makes thousands of tasks in one go keeps no engine waiting
    if (this.#unwritten.length >= MOST_TOGETHER) this.#write()
  }

  /** Stops a task: if it has not begun it never will; else its signal is aborted, it is interrupted, and at last the process is killed. */
  cancel(task: number): void {
    if (!this.#unanswered.has(task)) return
    this.#control(KIND.CANCEL, task)
    if (this.#options.language === 'node') this.#cancelled.add(task)
    this.#stopping.stop(task)
  }

  /** Interrupts what runs. */
  interrupt(): void {
    for (const task of this.#running()) this.#stopping.interrupt(task)
  }

  kill(): void {
    this.#process.kill()
  }

  #running(): number[] {
    return [...take(this.#unanswered, this.#options.concurrency)]
  }

  /** SIGINT ends JavaScript that does not return. Where a task waits for a promise, the message does, which comes after it. */
  #interrupt(task: number): void {
    if (this.#options.language === 'node') this.#process.interrupt()
    this.#control(KIND.INTERRUPT, task)
  }

  #control(kind: number, task: number): void {
    if (this.#options.language === 'node') this.send({ kind, task, body: 'null' })
    else this.#process.control(new Uint8Array(new Float64Array([kind, task]).buffer))
  }

  #write(): void {
    const pieces = this.#unwritten
    if (pieces.length === 0) return
    this.#unwritten = []
    const size = pieces.reduce((sum, piece) => sum + piece.length, 0)
    this.#process.write(pieces.length === 1 || size > TOGETHER ? pieces : [Buffer.concat(pieces, size)])
  }

  #linesOf(stream: 'stdout' | 'stderr'): Lines {
    return new Lines((text) => {
      if (stream === 'stderr') this.#errors.add(text)
      this.#listener.line(stream, text)
    })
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
    if (ANSWERS.has(message.kind)) this.#answered(message.task)
    else if (message.kind === KIND.OUTPUT) this.#remember(message)
    else if (message.kind === KIND.READY) {
      this.#start.clear()
      this.#process.hold(this.#unanswered.size > 0)
    }
    this.#listener.message(message)
  }

  #answered(task: number): void {
    this.#unanswered.delete(task)
    this.#stopping.ended(task)
    // The engine waits for this before it goes on: an interrupt that was on its way would have hit the next task
    if (this.#cancelled.delete(task)) this.#control(KIND.PROCEED, task)
    if (this.#unanswered.size === 0) this.#process.hold(false)
  }

  #remember({ frames }: Incoming): void {
    const [stream, text] = JSON.parse(String(frames[0])) as [string, string]
    if (stream === 'stderr') this.#errors.add(text.replace(/\n$/, ''))
  }

  /** It cannot go on. */
  #break(problem: string): void {
    this.#problem = problem
    this.kill()
  }

  #failed(error: Error): void {
    this.#end({ signal: null, exitCode: null, output: '', begun: [], problem: error.message })
  }

  #ended(end: End): void {
    for (const lines of Object.values(this.#lines)) lines.end()
    const death: Death = { ...end, output: String(this.#errors), begun: this.#running() }
    this.#end(this.#problem === undefined ? death : { ...death, problem: this.#problem })
  }

  #end(death: Death): void {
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
