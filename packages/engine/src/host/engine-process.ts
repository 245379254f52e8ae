// The process of an engine: its pipes, its signals and its end.

import { type ChildProcess, spawn } from 'node:child_process'
import type { Socket } from 'node:net'
import { StringDecoder } from 'node:string_decoder'
import { atExit } from './at-exit.ts'
import type { Command } from './command.ts'
import { environmentOf } from './environment.ts'
import { keep, release } from './keeper.ts'
import type { EngineOptions } from './options.ts'
import { PatientTimer } from './patient-timer.ts'
import { APART, isWindows, NO_PYTHON } from './platform.ts'

/** How a process has ended. */
export interface End {
  exitCode: number | null
  signal: string | null
}

export interface ProcessListener {
  /** Bytes of the engine's answers. */
  answers(piece: Buffer): void
  /** Text that did not come as a message: of native code, or of a program that a task has started. */
  text(stream: 'stdout' | 'stderr', text: string): void
  /** The system could not start it. */
  failed(error: NodeJS.ErrnoException): void
  /** It has ended, and all that it had written was read. */
  ended(end: End): void
}

type Pipe = Socket & { ref(): void; unref(): void }

/** A program that has left the engine's process group may hold its descriptors; it is not waited for. */
const LONGEST_END = 500

const STDOUT = 1
const STDERR = 2
const MESSAGES = 3
const ANSWERS = 4
const CONTROL = 5

export class EngineProcess {
  readonly #process: ChildProcess | null
  #wasKilled = false
  #isBusy = false
  #isPaused = false
  /** Whether it keeps the program running, as every process does at first. */
  #isHeld = true
  #isReleasing = false

  constructor(command: Command, options: EngineOptions, listener: ProcessListener) {
    this.#process = start(command, options, listener)
    if (this.#process?.pid === undefined) {
      this.#process?.on('error', (error) => listener.failed(error))
      return
    }
    keep(this.#process.pid)
    this.#listen(this.#process, this.#process.pid, listener)
    for (const descriptor of [STDOUT, STDERR, MESSAGES, CONTROL]) this.#pipe(descriptor)?.unref()
  }

  write(pieces: readonly Uint8Array[]): void {
    const pipe = this.#pipe(MESSAGES)
    if (pieces.length > 1) pipe?.cork()
    for (const piece of pieces) pipe?.write(piece)
    if (pieces.length > 1) pipe?.uncork()
  }

  /** The engine exits when it has read all messages. */
  endMessages(): void {
    const pipe = this.#pipe(MESSAGES)
    pipe?.write('', () => pipe.destroy())
  }

  pause(isPaused: boolean): void {
    if (isPaused === this.#isPaused || (isPaused && this.#alive() === undefined)) return
    this.#isPaused = isPaused
    for (const descriptor of [STDOUT, STDERR, ANSWERS])
      this.#pipe(descriptor)?.[isPaused ? 'pause' : 'resume']()
  }

  /** Writes to the second pipe, which Python reads while a task runs. */
  control(record: Uint8Array): void {
    this.#pipe(CONTROL)?.write(record)
  }

  /** Does nothing on Windows, where every signal kills. */
  interrupt(): void {
    const pid = this.#alive()
    if (pid !== undefined && !isWindows) process.kill(pid, 'SIGINT')
  }

  /** Ends it at once, and the programs that its tasks have started. */
  kill(): void {
    const pid = this.#alive()
    if (pid === undefined) return
    this.#wasKilled = true
    this.#setHeld(true)
    if (isWindows) this.#process?.kill('SIGKILL')
    else killGroup(pid)
  }

  /** Only an engine that has something to do keeps the program running, or one whose end is awaited. */
  hold(isBusy: boolean): void {
    this.#isBusy = isBusy
    if (isBusy || this.#wasKilled) this.#setHeld(true)
    else if (this.#isHeld && !this.#isReleasing) {
      this.#isReleasing = true
      // The program often has the next task as soon as it knows the last result
      setImmediate(() => {
        this.#isReleasing = false
        if (!this.#isBusy && !this.#wasKilled) this.#setHeld(false)
      })
    }
  }

  #setHeld(isHeld: boolean): void {
    if (isHeld === this.#isHeld) return
    this.#isHeld = isHeld
    const method = isHeld ? 'ref' : 'unref'
    this.#process?.[method]()
    this.#pipe(ANSWERS)?.[method]()
  }

  /** Its number, which can belong to another process once this one has ended. */
  #alive(): number | undefined {
    const child = this.#process
    return child?.exitCode === null && child.signalCode === null ? child.pid : undefined
  }

  #pipe(descriptor: number): Pipe | undefined {
    // There are none if this process has no descriptors left
    const pipes = this.#process?.stdio as readonly unknown[] | undefined
    return pipes?.[descriptor] as Pipe | undefined
  }

  #listen(child: ChildProcess, pid: number, listener: ProcessListener): void {
    for (const pipe of child.stdio) pipe?.on('error', () => {})
    const text = (stream: 'stdout' | 'stderr') => {
      const decoder = new StringDecoder()
      return (piece: Buffer) => listener.text(stream, decoder.write(piece))
    }
    const outputs = [
      [this.#pipe(ANSWERS) as Pipe, (piece: Buffer) => listener.answers(piece)],
      [this.#pipe(STDOUT) as Pipe, text('stdout')],
      [this.#pipe(STDERR) as Pipe, text('stderr')],
    ] as const
    for (const [pipe, receive] of outputs) pipe.on('data', receive)
    const forget = atExit({ input: this.#pipe(MESSAGES) as Pipe, outputs, isIdle: () => !this.#isBusy })
    // An error after the start is that of a signal, which nobody needs to know
    child.on('error', () => {})
    child.on('exit', () => {
      release(pid)
      forget()
      this.pause(false)
      if (!isWindows) killGroup(pid)
      const end = new PatientTimer(LONGEST_END, () => this.#destroyPipes())
      child.on('close', () => end.clear())
    })
    child.on('close', (exitCode, signal) => listener.ended({ exitCode, signal }))
  }

  #destroyPipes(): void {
    for (const pipe of this.#process?.stdio ?? []) pipe?.destroy()
  }
}

/** @returns null if Node.js refuses to start it, which the listener learns later, as it does of what the system refuses */
function start(command: Command, options: EngineOptions, listener: ProcessListener): ChildProcess | null {
  try {
    if (options.language === 'python' && NO_PYTHON !== null) throw new Error(NO_PYTHON)
    return spawn(command.program, command.args, {
      stdio: ['ignore', 'pipe', 'pipe', 'pipe', 'pipe', 'pipe'],
      // Ctrl-C in a terminal is for the program, which decides what becomes of its engines
      ...APART,
      env: environmentOf(options),
      cwd: options.cwd,
    })
  } catch (error) {
    queueMicrotask(() => listener.failed(error as NodeJS.ErrnoException))
    return null
  }
}

function killGroup(pid: number): void {
  try {
    process.kill(-pid, 'SIGKILL')
  } catch {
    // Nobody is left
  }
}
