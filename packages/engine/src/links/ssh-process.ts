// Manages an ssh child process, and the bytes that it carries in both directions.

import { type ChildProcessByStdio, spawn } from 'node:child_process'
import type { Socket } from 'node:net'
import type { Readable, Writable } from 'node:stream'
import { atExit } from '../host/at-exit.ts'
import { keep, release } from '../host/keeper.ts'
import { LastLines } from '../host/output.ts'
import { APART } from '../host/platform.ts'

/** The exit status of ssh. */
export interface SshEnd {
  exitCode: number | null
  /** The last lines of its stderr. */
  words: string
  /** Set if ssh could not be spawned. */
  error?: NodeJS.ErrnoException
}

/** How long the remote side has to shut down before ssh is killed. */
const LONGEST_GOODBYE = 6000
/**
 * How long to wait for the pipes to close after exit. Subprocesses of ssh may keep them open indefinitely.
 */
const LONGEST_END = 500

export class SshProcess {
  /** Receives the data from the remote machine. */
  receive: (piece: Buffer) => void = () => {}
  readonly ended: Promise<SshEnd>
  readonly #process: ChildProcessByStdio<Writable, Readable, Readable>

  #isBusy = true

  constructor(command: string, args: readonly string[]) {
    // Ctrl-C in a terminal must reach only the program, which decides what happens to its engines
    this.#process = spawn(command, args, { stdio: ['pipe', 'pipe', 'pipe'], ...APART })
    this.ended = new Promise((resolve) => this.#listen(resolve))
  }

  write(pieces: readonly (Buffer | string)[]): void {
    const { stdin } = this.#process
    stdin.cork()
    for (const piece of pieces) stdin.write(piece)
    stdin.uncork()
  }

  /** Refs or unrefs the process. The connection keeps the program alive only while a reply is expected. */
  hold(isBusy: boolean): void {
    const { stdin, stdout, stderr } = this.#process
    this.#isBusy = isBusy
    const change = isBusy ? 'ref' : 'unref'
    this.#process[change]()
    for (const pipe of [stdin, stdout, stderr]) (pipe as unknown as Socket)[change]()
  }

  /** Stops the remote host, which also ends the connection. */
  async end(): Promise<void> {
    this.hold(true)
    this.#process.stdin.end()
    const patience = setTimeout(() => this.kill(), LONGEST_GOODBYE)
    await this.ended
    clearTimeout(patience)
  }

  kill(): void {
    this.#process.kill('SIGKILL')
  }

  #listen(resolve: (end: SshEnd) => void): void {
    const { pid, stdin, stdout, stderr } = this.#process
    const words = new LastLines()
    this.#process.on('error', (error) => {
      if (pid === undefined) resolve({ exitCode: null, words: '', error })
    })
    stdin.on('error', () => {})
    if (pid === undefined) return
    keep(pid)
    const forget = atExit({
      input: stdin,
      outputs: [[stdout, (piece) => this.receive(piece)]],
      isIdle: () => !this.#isBusy,
    })
    stdout.on('data', (piece: Buffer) => this.receive(piece))
    stderr.on('data', (piece: Buffer) => words.add(String(piece).replaceAll('\r', '').trimEnd()))
    this.#process.on('exit', () => {
      release(pid)
      forget()
      const end = setTimeout(() => {
        for (const pipe of [stdin, stdout, stderr]) pipe.destroy()
      }, LONGEST_END)
      this.#process.on('close', () => clearTimeout(end))
    })
    this.#process.on('close', (exitCode) => resolve({ exitCode, words: String(words) }))
  }
}
