import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface, type Interface } from 'node:readline'
import { TYPESCRIPT_FLAGS } from '../hosts/machines.ts'

/** Runs a program from this folder in a child process. */
export class Program implements AsyncDisposable {
  readonly #process: ChildProcess
  readonly #ended: Promise<unknown>
  readonly #lines: AsyncIterator<string>

  constructor(name: string, ...args: readonly string[]) {
    const file = join(import.meta.dirname, name)
    const program = spawn(process.execPath, [...TYPESCRIPT_FLAGS, file, ...args], {
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    this.#process = program
    this.#ended = once(program, 'exit')
    this.#lines = (createInterface({ input: program.stdout }) as Interface)[Symbol.asyncIterator]()
  }

  /** The next line that it prints. */
  async readLine(): Promise<string> {
    const { done, value } = await this.#lines.next()
    if (done) throw new Error('The program has ended')
    return value
  }

  async kill(): Promise<void> {
    this.#process.kill('SIGKILL')
    await this.#ended
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill()
  }
}
