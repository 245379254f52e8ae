// Manages an engine's child process: its pipes, signals and exit.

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

/** The exit status of a process. */
export interface End {
  exitCode: number | null
  signal: string | null
}

export interface ProcessListener {
  /** Receives a chunk of the engine's replies. */
  answers(piece: Buffer): void
  /** Receives raw output, which comes from native code or from a subprocess of a task. */
  text(stream: 'stdout' | 'stderr', text: string): void
  /** Called if the process could not be spawned. */
  failed(error: NodeJS.ErrnoException): void
  /** Called when the process has exited and all its output has been read. */
  ended(end: End): void
}

type Pipe = Socket & { ref(): void; unref(): void }

/**
 * How long to wait for the pipes to close after exit. A subprocess that has left the engine's process group
 * may keep them open indefinitely.
 */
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
  /** Whether the process keeps the event loop alive, as a new child process does. */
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

  /** Closes the message pipe. The engine exits after reading the remaining messages. */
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

  /** Writes to the control pipe, which a Python engine reads even while a task runs. */
  control(record: Uint8Array): void {
    this.#pipe(CONTROL)?.write(record)
  }

  /** Sends SIGINT. Does nothing on Windows, where every signal kills the process. */
  interrupt(): void {
    const pid = this.#alive()
    if (pid !== undefined && !isWindows) process.kill(pid, 'SIGINT')
  }

  /** Kills the process and any subprocesses that its tasks have started. */
  kill(): void {
    const pid = this.#alive()
    if (pid === undefined) return
    this.#wasKilled = true
    this.#setHeld(true)
    if (isWindows) this.#process?.kill('SIGKILL')
    else killGroup(pid)
  }

  /** Refs or unrefs the process. Only an engine that is busy or being killed keeps the program alive. */
  hold(isBusy: boolean): void {
    this.#isBusy = isBusy
    if (isBusy || this.#wasKilled) this.#setHeld(true)
    else if (this.#isHeld && !this.#isReleasing) {
      this.#isReleasing = true
      // Defer the unref, because the program often sends the next task right after a result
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

  /** Returns the pid, or undefined after exit, when another process may have reused it. */
  #alive(): number | undefined {
    const child = this.#process
    return child?.exitCode === null && child.signalCode === null ? child.pid : undefined
  }

  #pipe(descriptor: number): Pipe | undefined {
    // stdio is undefined if spawn ran out of file descriptors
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
    // After the spawn, errors only report a failure to send a signal, which can be ignored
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

/**
 * Spawns the process. If `spawn` throws, returns null and reports the error asynchronously, like any other
 * spawn failure.
 */
function start(command: Command, options: EngineOptions, listener: ProcessListener): ChildProcess | null {
  try {
    if (options.language === 'python' && NO_PYTHON !== null) throw new Error(NO_PYTHON)
    return spawn(command.program, command.args, {
      stdio: ['ignore', 'pipe', 'pipe', 'pipe', 'pipe', 'pipe'],
      // Ctrl-C in a terminal must reach only the program, which decides what happens to its engines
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
    // The process group no longer exists
  }
}
