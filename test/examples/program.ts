import assert from 'node:assert/strict'
import { type ChildProcessByStdio, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Readable, Writable } from 'node:stream'
import { exampleFile } from './pipeline-process.ts'

/** Milliseconds to wait for a line or an exit, with a margin for a busy machine. */
const DEADLINE_MS = 90_000

const runningPrograms = new Set<Program>()
const folders: string[] = []

/** A running example, with its output and exit status. */
export class Program {
  readonly name: string
  /** The lines on stdout so far. */
  readonly lines: string[] = []
  stderr = ''
  readonly child: ChildProcessByStdio<Writable, Readable, Readable>
  /** Exit code and signal. */
  readonly ended: Promise<[number | null, NodeJS.Signals | null]>
  #rest = ''
  #listeners = new Set<() => void>()
  #hasEnded = false

  constructor(name: string, args: string[]) {
    this.name = name
    this.child = spawn(process.execPath, [exampleFile(`${name}.ts`), ...args], { stdio: 'pipe' })
    this.ended = once(this.child, 'close') as Promise<[number | null, NodeJS.Signals | null]>
    this.child.stdin.on('error', () => undefined)
    this.child.stdout.setEncoding('utf8').on('data', (text: string) => this.#note(text))
    this.child.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.stderr += text
    })
    this.child.once('close', () => {
      this.#hasEnded = true
      runningPrograms.delete(this)
      this.#notifyListeners()
    })
    runningPrograms.add(this)
  }

  #note(text: string): void {
    const lines = (this.#rest + text).split('\n')
    this.#rest = lines.pop() ?? ''
    this.lines.push(...lines)
    this.#notifyListeners()
  }

  #notifyListeners(): void {
    for (const each of this.#listeners) each()
  }

  /** Writes a line to its stdin. */
  say(line: string | number): void {
    this.child.stdin.write(`${line}\n`)
  }

  /** Closes its stdin. */
  finish(): void {
    this.child.stdin.end()
  }

  /** Waits for a matching line from index `from` on. Returns its first group, or else the whole line. */
  async line(pattern: RegExp, from = 0): Promise<string> {
    return this.#waitFor(String(pattern), () => {
      const match = this.lines
        .slice(from)
        .map((each) => pattern.exec(each))
        .find(Boolean)
      return match && (match[1] ?? match[0])
    })
  }

  /** Waits until it has printed `count` lines. */
  async printed(count: number): Promise<string[]> {
    return this.#waitFor(`${count} lines`, () => (this.lines.length >= count ? [...this.lines] : null))
  }

  async #waitFor<Value>(what: string, look: () => Value | null | undefined): Promise<Value> {
    return new Promise((resolve, reject) => {
      const settle = (act: () => void): void => {
        clearTimeout(timer)
        this.#listeners.delete(listener)
        act()
      }
      const fail = (why: string): void => {
        settle(() =>
          reject(new Error(`${this.name} ${why} ${what}: ${this.lines.join('\n')}\n${this.stderr}`)),
        )
      }
      const listener = (): void => {
        const value = look()
        if (value !== null && value !== undefined) settle(() => resolve(value))
        else if (this.#hasEnded) fail('has ended without')
      }
      const timer = setTimeout(() => fail('has not printed'), DEADLINE_MS)
      this.#listeners.add(listener)
      listener()
    })
  }

  /** Kills it with SIGKILL, and waits until it has exited. */
  async kill(): Promise<void> {
    this.child.kill('SIGKILL')
    await this.ended
  }

  /** Sends a signal, and asserts that it exits cleanly. */
  async end(signal: NodeJS.Signals = 'SIGTERM', code = 0): Promise<void> {
    this.child.kill(signal)
    await this.endsWith(code)
  }

  /**
   * Waits until the program exits by itself, and asserts the exit code.
   *
   * @param mayWait - Allows the warning about a slow exit, for a program that ends with many queued messages.
   */
  async endsWith(code: number, { mayWait = false } = {}): Promise<void> {
    const timer = setTimeout(() => this.child.kill('SIGKILL'), DEADLINE_MS)
    const ending = await this.ended
    clearTimeout(timer)
    const stderr = mayWait ? this.stderr.replace(/^czmq: waiting for queued messages .*\n/, '') : this.stderr
    assert.deepEqual([...ending, stderr], [code, null, ''], `${this.name}: ${this.lines.join('\n')}`)
  }
}

/** Starts an example: `start('broker/worker', …)`. */
export function start(name: string, ...args: (string | number)[]): Program {
  return new Program(name, args.map(String))
}

/** Returns `ipc://` addresses in a new folder, which can be bound again after a program is killed. */
export function createIpcAddresses(count: number): string[] {
  const folder = newFolder()
  return Array.from({ length: count }, (_, index) => `ipc://${join(folder, String(index))}`)
}

/** Creates a folder. {@link endPrograms} removes it. */
export function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'czmq-example-'))
  folders.push(folder)
  return folder
}

/** Kills the programs that a failed test has left running, and removes the folders. Use it in `afterEach`. */
export async function endPrograms(): Promise<void> {
  await Promise.all([...runningPrograms].map(async (each) => each.kill()))
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true })
}
