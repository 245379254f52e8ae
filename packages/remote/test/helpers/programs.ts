import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'

export const RUNNER: string = join(import.meta.dirname, '../../../../scripts/test/program.mjs')
const READ_TIMEOUT_MS = 90_000

/** A child process whose output is read line by line. */
export class Program {
  readonly process: ChildProcess
  readonly #lines: AsyncIterator<string>
  readonly #ended: Promise<unknown>

  constructor(file: string, args: readonly string[], cwd?: string) {
    this.process = spawn(file, args, {
      stdio: ['pipe', 'pipe', 'inherit'],
      ...(cwd !== undefined && { cwd }),
    })
    const { stdout } = this.process
    if (!stdout) throw new Error('the program has no output')
    this.#lines = createInterface({ input: stdout })[Symbol.asyncIterator]()
    this.#ended = once(this.process, 'exit')
  }

  /** Resolves to the next line of output. */
  async readLine(): Promise<string> {
    let timer: NodeJS.Timeout | undefined
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(() => reject(new Error(`nothing within ${READ_TIMEOUT_MS} ms`)), READ_TIMEOUT_MS)
    })
    const { value, done } = await Promise.race([this.#lines.next(), late]).finally(() => clearTimeout(timer))
    if (done) throw new Error('the program has ended')
    return value
  }

  /** Writes a line to stdin. */
  writeLine(line: string): void {
    this.process.stdin?.write(`${line}\n`)
  }

  /** Waits for the process to exit, and resolves to its exit code. */
  async waitForExit(): Promise<number | null> {
    await this.#ended
    return this.process.exitCode
  }

  /** Kills the process. */
  async close(): Promise<void> {
    if (this.process.exitCode === null && this.process.signalCode === null) this.process.kill('SIGKILL')
    await this.#ended
  }
}

/** Starts a TypeScript program. */
export function startTypeScript(path: string, args: readonly string[] = [], cwd?: string): Program {
  return new Program(process.execPath, [RUNNER, path, ...args], cwd)
}

/** Returns a Python interpreter that has the package zmq, or null if none has it. */
export function findPython(): string | null {
  const candidates = ['python3', '/usr/bin/python3']
  return candidates.find((each) => spawnSync(each, ['-c', 'import zmq']).status === 0) ?? null
}
