import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Client } from './client.ts'
import type { Message } from './messages.ts'

const MAX_MISSED_PINGS = 10
const PORTS = { shell_port: 1, iopub_port: 2, stdin_port: 3, control_port: 4, hb_port: 5 }

/** An ipykernel in a child process. Its key and sockets are in a folder that other users cannot read. */
export class Kernel {
  readonly #folder = mkdtempDisposableSync(join(tmpdir(), 'jupyter-'))
  readonly #file = join(this.#folder.path, 'connection.json')
  readonly #client: Client
  readonly #python: string
  #child: ChildProcess | undefined
  #exit: Promise<unknown> | undefined
  /** Aborted when the current process has exited or is silent. */
  #life = AbortSignal.abort(new Error('the kernel has not started'))

  constructor(python: string) {
    const ip = join(this.#folder.path, 'kernel')
    const connection = { transport: 'ipc', ip, key: crypto.randomUUID(), ...PORTS }
    writeFileSync(this.#file, JSON.stringify({ ...connection, signature_scheme: 'hmac-sha256' }))
    this.#client = new Client(connection)
    this.#python = python
  }

  /** Starts the kernel, or restarts it without its variables. */
  async start(): Promise<void> {
    await this.#kill()
    const life = new AbortController()
    this.#life = life.signal
    // A detached kernel gets no Ctrl-C from the terminal. With JPY_PARENT_PID, it exits if this process is killed
    const env = { ...process.env, JPY_PARENT_PID: String(process.pid) }
    const args = ['-m', 'ipykernel_launcher', '-f', this.#file]
    const child = spawn(this.#python, args, { env, detached: true, stdio: ['ignore', 'ignore', 'inherit'] })
    child.once('error', (error) => life.abort(error))
    child.once('exit', (code, signal) =>
      life.abort(new Error(`the kernel has exited with ${signal ?? code}`)),
    )
    // A frozen kernel must not wake up and run code whose call has failed
    life.signal.addEventListener('abort', () => child.kill('SIGKILL'))
    this.#child = child
    this.#exit = new Promise((resolve) => child.once('close', resolve))

    await this.#client.waitUntilReady(life.signal)
    this.#client.waitForSilence(MAX_MISSED_PINGS, life.signal).then(
      () => life.abort(new Error('the kernel is silent')),
      (error: unknown) => life.abort(error),
    )
  }

  /** Yields the output of the code, and its `execute_reply`. Throws if the kernel dies. */
  execute(code: string): AsyncGenerator<Message> {
    const content = { code, silent: false, allow_stdin: false, stop_on_error: false }
    return this.#client.request('execute_request', content, this.#life)
  }

  /** Raises `KeyboardInterrupt` in the running code. */
  interrupt(): void {
    this.#child?.kill('SIGINT')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#kill()
    this.#client.close()
    this.#folder.remove()
  }

  async #kill(): Promise<void> {
    this.#child?.kill('SIGKILL')
    await this.#exit
  }
}
