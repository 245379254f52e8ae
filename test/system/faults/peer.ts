import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { compiledPath } from '../../helpers/compiled.ts'
import { until } from '../../helpers/until.ts'
import { withDeadline } from './fault.ts'

const runningPeers = new Set<Peer>()

/** Options for starting a peer process. */
export interface PeerOptions {
  /** The path of the program in the repository. */
  program?: string
  args?: string[]
  /** A command prefix, for example `['ip', 'netns', 'exec', 'host']`. */
  by?: string[]
  env?: NodeJS.ProcessEnv
  /** Options of Node. */
  execArgv?: string[]
}

/** Another process, which prints lines and can be stopped and killed. */
export class Peer {
  readonly #child: ChildProcess
  /** All lines that it has printed. */
  readonly lines: string[] = []
  #rest = ''
  #read = 0
  #wake: () => void = () => undefined

  constructor({
    program = 'test/system/faults/children/fault-peer.ts',
    args = [],
    by = [],
    env,
    execArgv = [],
  }: PeerOptions) {
    const [command = '', ...more] = [...by, process.execPath, ...execArgv, compiledPath(program), ...args]
    this.#child = spawn(command, more, {
      stdio: ['pipe', 'pipe', 'inherit'],
      env: { ...process.env, ...env },
    })
    this.#child.stdin?.on('error', () => undefined)
    this.#child.stdout?.setEncoding('utf8').on('data', (text: string) => this.#take(text))
    this.#child.once('close', () => this.#wake())
    runningPeers.add(this)
  }

  #take(text: string): void {
    const lines = (this.#rest + text).split('\n')
    this.#rest = lines.pop() ?? ''
    this.lines.push(...lines)
    this.#wake()
  }

  get pid(): number {
    return this.#child.pid ?? 0
  }

  get ended(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null
  }

  /** Waits for the next unread line. */
  async line(): Promise<string> {
    while (this.#read >= this.lines.length) {
      if (this.ended) throw new Error(`${this.#child.spawnargs.join(' ')} ended: ${this.#child.exitCode}`)
      await withDeadline(
        `a line of ${this.#child.spawnargs.join(' ')}`,
        new Promise<void>((resolve) => {
          this.#wake = resolve
        }),
      )
    }
    return this.lines[this.#read++] ?? ''
  }

  /** Waits until it has printed a line. */
  async waitForLine(line: string): Promise<void> {
    await until(() => this.lines.includes(line) || this.ended, { description: `${this.pid} prints ${line}` })
    if (!this.lines.includes(line))
      throw new Error(`it ended before it said ${line}: ${this.lines.join(' ')}`)
  }

  sendLine(line: string): void {
    this.#child.stdin?.write(`${line}\n`)
  }

  /** Sends SIGSTOP, and resolves when the process has stopped. */
  async stop(): Promise<void> {
    this.#child.kill('SIGSTOP')
    await until(() => / T /.test(readFileSync(`/proc/${this.pid}/stat`, 'utf8')), {
      description: `${this.pid} has stopped`,
    })
  }

  /** Sends SIGCONT. */
  resume(): void {
    this.#child.kill('SIGCONT')
  }

  /** Sends SIGKILL, and resolves when the process has exited and all its output was read. */
  async kill(): Promise<void> {
    this.#child.kill('SIGKILL')
    await this.end()
  }

  /** Waits until the process exits. */
  async end(): Promise<number | null> {
    if (!this.ended || !this.#child.stdout?.destroyed)
      await withDeadline(() => `its end; it has said: ${this.lines.join(', ')}`, once(this.#child, 'close'))
    runningPeers.delete(this)
    return this.#child.exitCode
  }
}

/** Kills all peers that are still running. */
export async function endPeers(): Promise<void> {
  for (const each of runningPeers) await each.kill()
}
