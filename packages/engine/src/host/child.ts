// An engine as its host sees it: messages to it and from it, its output, and how a task is stopped that is no longer wanted.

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

/** How a process has ended. */
export type Death = Omit<DeathBody, 'final'>

export interface ChildListener {
  message(message: Incoming): void
  /** Text that came without a message: of native code, or of a program that a task has started. */
  text(stream: 'stdout' | 'stderr', text: string): void
  /** It has ended, and all that it had written was read. */
  died(death: Death): void
}

/** Messages of one turn of the event loop are written together up to this size. */
const TOGETHER = 1_000_000
const MOST_TOGETHER = 64
/** Milliseconds after which an interpreter that does not begin is taken for something else. */
const UNTIL_READY = 60_000

export class Child {
  /** Resolves when the process has ended and its listener knows. */
  readonly ended: Promise<void>
  readonly #process: EngineProcess
  readonly #name: string
  readonly #options: EngineOptions
  readonly #listener: ChildListener
  readonly #reader = new MessageReader()
  readonly #errors = new LastLines()

  readonly #stopping: Stopping
  readonly #start: PatientTimer
  /** Tasks without an answer, in the order in which they were sent. */
  readonly #unanswered = new Set<number>()
  /** Those of Node engines that are no longer wanted. */
  readonly #cancelled = new Set<number>()
  /** Tasks that had begun when it was told to end. Their answers may be incomplete, so they are discarded. */
  readonly #cutShort = new Set<number>()
  /** Kills it, if it was told to end. */
  #deadline: PatientTimer | null = null
  #isReady = false
  #hasEnded = false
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
    // Until it is ready its program waits for it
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
    // A program that makes thousands of tasks in one go keeps no engine waiting
    if (this.#unwritten.length >= MOST_TOGETHER) this.#write()
  }

  /** Stops a task: if it has not begun it never will; else its signal is aborted, it is interrupted, and at last the process is killed. */
  cancel(task: number): void {
    if (!this.#unanswered.has(task)) return
    this.pause(false)
    this.#control(KIND.CANCEL, task)
    if (this.#options.language === 'node') this.#cancelled.add(task)
    this.#stopping.stop(task)
  }

  /** Interrupts what runs. */
  interrupt(): void {
    for (const task of this.#running()) this.#stopping.interrupt(task)
  }

  /** Stops reading from it, or goes on. It then blocks when it prints. */
  pause(isPaused: boolean): void {
    this.#process.pause(isPaused && !this.isEnding)
  }

  /** Stops its tasks, and then lets the process exit as programs do. */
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

  /** SIGINT ends JavaScript that does not return. Where a task waits for a promise, the message does, which comes after it. */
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
    // The engine waits for this before it goes on: an interrupt that was on its way would have hit the next task
    if (this.#cancelled.delete(task)) this.#control(KIND.PROCEED, task)
    if (this.#unanswered.size > 0) return
    if (this.isEnding) this.#endMessages()
    else this.#process.hold(false)
  }

  #remember({ frames }: Incoming): void {
    const [stream, text] = JSON.parse(String(frames[0])) as [string, string]
    if (stream === 'stderr') this.#errors.write(text)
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
