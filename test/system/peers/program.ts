import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { temporaryFolder } from '../../helpers/folder.ts'

/** Runs ZeroMQ programs in other languages, which print their observations line by line. */

const DEADLINE_MS = 90_000

/** A peer in a process of its own. */
export class Program {
  readonly #child: ChildProcess
  readonly #lines: AsyncIterator<string>
  readonly #ended: Promise<unknown>

  constructor(file: string, args: readonly string[]) {
    const child = spawn(file, args, { stdio: ['pipe', 'pipe', 'inherit'] })
    this.#child = child
    this.#lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
    this.#ended = once(child, 'exit')
  }

  /** The next line. */
  async waitForLine(): Promise<string> {
    let timer: NodeJS.Timeout | undefined
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(() => reject(new Error(`nothing within ${DEADLINE_MS} ms`)), DEADLINE_MS)
    })
    const { value, done } = await Promise.race([this.#lines.next(), late]).finally(() => clearTimeout(timer))
    if (done) throw new Error('the peer has ended')
    return value
  }

  /** Writes a line to the program's stdin, and returns the next line of its output. */
  ask(line: string): Promise<string> {
    this.#child.stdin?.write(`${line}\n`)
    return this.waitForLine()
  }

  /** Closes its stdin, which ends it, and kills it if that fails. */
  async end(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return
    this.#child.stdin?.end()
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), DEADLINE_MS)
    await this.#ended
    clearTimeout(timer)
  }
}

/** Returns the Python interpreter that has the package zmq, or null if there is none. */
export function findPython(): string | null {
  const candidates = ['python3', '/usr/bin/python3']
  return candidates.find((each) => spawnSync(each, ['-c', 'import zmq']).status === 0) ?? null
}

let program = ''

/** Returns the path of the executable for peer.c, which is compiled on first use. */
export function compilePeer(): string {
  program ||= compileProgram(join(import.meta.dirname, 'peer.c'))
  return program
}

/** Compiles a C program that uses CZMQ, and returns the path of the executable. */
export function compileProgram(source: string): string {
  const executable = join(temporaryFolder(), 'peer')
  execFileSync('cc', ['-Wall', '-Werror', source, '-o', executable, '-lczmq', '-lzmq'], { stdio: 'inherit' })
  return executable
}
