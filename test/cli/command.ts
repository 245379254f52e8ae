import { type ChildProcessWithoutNullStreams, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** The command `czmq` as it is shipped, in processes of its own. */

const ROOT = join(import.meta.dirname, '../..')
const FOLDER = join(ROOT, 'build', `test-cli-${process.pid}`)
const DEADLINE = 60_000

let built = false

/** The path of cli.js, bundled when it is first asked for. */
export function cliPath(): string {
  const file = join(FOLDER, 'dist/cli.js')
  if (built) return file
  built = true
  process.once('exit', () => rmSync(FOLDER, { recursive: true, force: true }))
  execFileSync(process.execPath, ['scripts/compile/bundle/main.mjs', join(FOLDER, 'dist')], { cwd: ROOT })
  return file
}

/** A folder with a program `czmq`, to be put into PATH. */
export function binFolder(): string {
  const folder = join(FOLDER, 'bin')
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'czmq'), `#!/bin/sh\nexec "${process.execPath}" "${cliPath()}" "$@"\n`)
  chmodSync(join(folder, 'czmq'), 0o755)
  return folder
}

/** How the command ended, and what it wrote. */
export interface Ended {
  code: number | null
  signal: NodeJS.Signals | null
  stdout: string
  stderr: string
}

const running = new Set<Command>()

/** A running command. */
export class Command {
  readonly child: ChildProcessWithoutNullStreams
  readonly #closed: Promise<unknown[]>
  stdout = ''
  stderr = ''

  constructor(args: readonly string[], cwd?: string) {
    this.child = spawn(process.execPath, [cliPath(), ...args], { ...(cwd !== undefined && { cwd }) })
    this.child.stdout.setEncoding('utf8').on('data', (chunk) => {
      this.stdout += chunk
    })
    this.child.stderr.setEncoding('utf8').on('data', (chunk) => {
      this.stderr += chunk
    })
    // One that has ended reads no more
    this.child.stdin.on('error', () => undefined)
    this.#closed = once(this.child, 'close')
    running.add(this)
  }

  /** Waits until this has been printed, and answers its first group. */
  async prints(pattern: RegExp, from: 'stdout' | 'stderr' = 'stdout'): Promise<string> {
    const signal = AbortSignal.timeout(DEADLINE)
    for (;;) {
      const match = pattern.exec(this[from])
      if (match) return match[1] ?? match[0]
      if (this.child[from].closed || signal.aborted)
        throw new Error(`${pattern} was not printed; stdout: ${this.stdout}; stderr: ${this.stderr}`)
      const change = new AbortController()
      const options = { signal: AbortSignal.any([signal, change.signal]) }
      await Promise.race([once(this.child[from], 'data', options), once(this.child[from], 'close', options)])
        .catch(() => undefined)
        .finally(() => change.abort())
    }
  }

  /** Where it is bound. */
  async endpoint(): Promise<string> {
    return this.prints(/bound to (\S+)\n/, 'stderr')
  }

  /** Ends its input. */
  input(text: string | Uint8Array = ''): this {
    this.child.stdin.end(text)
    return this
  }

  /** Waits for its end. */
  async ended(): Promise<Ended> {
    const timer = setTimeout(() => this.child.kill('SIGKILL'), DEADLINE)
    const [code, signal] = await this.#closed
    clearTimeout(timer)
    running.delete(this)
    return {
      code: code as number | null,
      signal: signal as NodeJS.Signals | null,
      stdout: this.stdout,
      stderr: this.stderr,
    }
  }
}

/** Starts the command. */
export function czmq(...args: string[]): Command {
  return new Command(args)
}

/** Runs the command to its end, with nothing on stdin. */
export async function outcome(...args: string[]): Promise<Ended> {
  return czmq(...args)
    .input()
    .ended()
}

/** Kills what a failed test has left. */
export async function killLeft(): Promise<void> {
  for (const each of running) {
    each.child.kill('SIGKILL')
    await each.ended()
  }
}
