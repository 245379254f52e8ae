import { type ChildProcess, spawn } from 'node:child_process'
import { join } from 'node:path'
import type { Cell } from './cell.ts'
import type { Credentials } from './credentials.ts'
import type { CellPlan } from './scope.ts'
import type { SidePlan } from './side.ts'

/** The argument of `sender-program.ts`. */
export interface SenderOrders {
  readonly folder: string
  readonly senders: { cell: CellPlan; plan: SidePlan; address: string }[]
}

/** A process that has the first sender of each cell, and exits when its input ends. */
export class RemoteSenders {
  readonly #cells: Cell[]
  readonly #child: ChildProcess
  #stdout = ''
  #stderr = ''
  #status: number | string | null = null

  constructor(cells: Cell[], { folder }: Credentials) {
    this.#cells = cells
    const senders = cells.flatMap(({ plan: cell, remote }) => (remote ? [{ cell, ...remote }] : []))
    const orders: SenderOrders = { folder, senders }
    // This file runs in its compiled form
    const program = join(import.meta.dirname, 'sender-program.js')
    this.#child = spawn(process.execPath, ['--no-warnings', program, JSON.stringify(orders)])
    this.#child.stdout?.on('data', (chunk) => {
      this.#stdout += chunk
    })
    this.#child.stderr?.on('data', (chunk) => {
      this.#stderr += chunk
    })
    this.#child.on('close', (code, signal) => {
      this.#status = code ?? signal
    })
  }

  awaitStart(): Promise<unknown> {
    return this.#expect(() => this.#lines.length > 0, 'the sender does not start')
  }

  /** Resolves when the process has exited, or has reported that it waits for its messages. */
  async beginExit(): Promise<void> {
    this.#child.stdin?.on('error', () => {}).end()
    // The namespaces wait for an explicit linger without a report
    const isSilent = this.#cells.some(({ plan }) => plan.setup.api === 'namespaces')
    const hasBegun = () =>
      this.#lines.length > 1 && (this.#status !== null || this.#stderr !== '' || isSilent)
    await this.#expect(hasBegun, 'the sender does not begin to exit')
    const sent: Record<string, string[]> = JSON.parse(this.#lines[1] ?? '{}')
    for (const cell of this.#cells) cell.queued = sent[cell.domain] ?? []
  }

  async checkExit(): Promise<void> {
    await this.#expect(() => this.#status !== null, 'the sender does not exit')
    // A rejected sender loses its messages
    const expected = /a handshake was refused.*fails the process/.test(this.#stderr) ? 1 : 0
    for (const cell of this.#cells)
      cell.check(this.#status === expected, `the sender ends with ${this.#status}`)
    if (this.#status !== expected) console.error(this.#stderr)
    this.#child.kill('SIGKILL')
  }

  get #lines(): string[] {
    return this.#stdout.split('\n').slice(0, -1)
  }

  #expect(condition: () => boolean, failure: string): Promise<unknown> {
    return Promise.all(this.#cells.map((cell) => cell.expect(condition, failure)))
  }
}
