import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { compiledPath } from '../../helpers/compiled.ts'
import { withoutExpectedReports } from './expected-reports.ts'
import type { Health, Target, VictimCommand, VictimReport } from './victims/report.ts'

const DEADLINE_MS = 90_000

/** The process under attack. It is separate, so that a crash is detected and does not end the tests. */
export class Victim {
  readonly #child: ChildProcess
  readonly #ending: Promise<unknown[]>
  #stderr = ''
  #health: (health: Health) => void = () => {}
  targets: readonly Target[] = []

  private constructor(program: string, args: string[]) {
    this.#child = fork(compiledPath(join('test/system/attacks/victims', program)), args, {
      execArgv: ['--expose-gc'],
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    })
    this.#ending = once(this.#child, 'close')
    for (const stream of [this.#child.stdout, this.#child.stderr])
      stream?.setEncoding('utf8').on('data', (text: string) => {
        this.#stderr += text
      })
  }

  /** Starts the process, and resolves when its sockets are bound. */
  static async start(program: string, ...args: string[]): Promise<Victim> {
    const victim = new Victim(program, args)
    await victim.#within('be ready', (resolve) => {
      victim.#child.on('message', (news: VictimReport) => {
        if ('health' in news) victim.#health(news.health)
        else {
          victim.targets = news.targets
          resolve(undefined)
        }
      })
    })
    return victim
  }

  async health(): Promise<Health> {
    return this.#within('answer', (resolve) => {
      this.#health = resolve
      this.#child.send('measure' satisfies VictimCommand, () => {})
    })
  }

  /** Ends the process. Resolves to its exit code, signal and unexpected output. */
  async end(): Promise<unknown> {
    if (this.#child.connected) this.#child.send('end' satisfies VictimCommand)
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), DEADLINE_MS)
    const [code, signal] = await this.#ending
    clearTimeout(timer)
    return { code, signal, printed: withoutExpectedReports(this.#stderr) }
  }

  /** Kills the process, after a test has failed. */
  kill(): void {
    this.#child.kill('SIGKILL')
  }

  /** Waits for `work`, but rejects if the process exits first. */
  async watch<Result>(work: Promise<Result>): Promise<Result> {
    const ended = this.#ending.then(([code, signal]) => {
      throw new Error(`the victim has ended: ${code} ${signal} ${this.#stderr}`)
    })
    return Promise.race([work, ended])
  }

  async #within<Result>(what: string, begin: (resolve: (value: Result) => void) => void): Promise<Result> {
    let timer: NodeJS.Timeout | undefined
    const work = new Promise<Result>((resolve, reject) => {
      timer = setTimeout(() => reject(new Error(`the victim does not ${what}: ${this.#stderr}`)), DEADLINE_MS)
      begin(resolve)
    })
    return this.watch(work).finally(() => clearTimeout(timer))
  }
}
