import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import type { Readable, Writable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import { temporaryFolder } from '../../../../test/helpers/folder.ts'
import { decodeBody } from '../../src/message/decode.ts'
import { encode } from '../../src/message/encode.ts'
import { type ErrorBody, type IncomingMessage, KIND } from '../../src/message/message.ts'
import { MessageReader } from '../../src/message/reader.ts'
import { pack } from '../../src/message/writer.ts'

const SOURCE = fileURLToPath(new URL('../../src/runtime/engine.py', import.meta.url))

export interface Message {
  kind: number
  task: number
  value: unknown
}

export interface PythonOptions {
  args?: readonly string[]
  env?: Readonly<Record<string, string>>
  cwd?: string
}

/** A Python engine that a test drives with raw messages. */
export class PythonEngine {
  /** The messages that the engine has sent, in order. */
  readonly messages: Message[] = []
  readonly #process: ChildProcess
  readonly #tasks: Writable
  readonly #control: Writable
  readonly #reader = new MessageReader()
  readonly #waiting = new Set<() => void>()
  #last = 0
  #direct = ''

  private constructor(process: ChildProcess) {
    const pipe = (descriptor: number): unknown => process.stdio[descriptor]
    this.#process = process
    this.#tasks = pipe(3) as Writable
    this.#control = pipe(5) as Writable
    const answers = pipe(4) as Readable
    answers.on('data', (piece: Buffer) => this.#read(piece))
    for (const descriptor of [1, 2])
      (pipe(descriptor) as Readable).on('data', (text: Buffer) => {
        this.#direct += String(text)
        this.#wake()
      })
    for (const each of [this.#tasks, this.#control]) each.on('error', () => {})
    process.on('close', () => this.#wake())
  }

  static async start({ args = [], env, cwd }: PythonOptions = {}): Promise<PythonEngine> {
    const child = spawn('python3', [SOURCE, '--files', temporaryFolder(), ...args], {
      stdio: ['ignore', 'pipe', 'pipe', 'pipe', 'pipe', 'pipe'],
      env: { ...process.env, ...env },
      cwd,
    })
    return new PythonEngine(child).#ready()
  }

  async #ready(): Promise<PythonEngine> {
    await this.waitForMessage(({ kind }) => kind === KIND.READY)
    return this
  }

  /** The raw output of subprocesses and native code. */
  get direct(): string {
    return this.#direct
  }

  get pid(): number {
    return this.#process.pid ?? 0
  }

  #read(piece: Buffer): void {
    for (const { kind, task, frames } of this.#reader.read(piece) as IncomingMessage[])
      this.messages.push({ kind, task, value: decodeBody(frames) })
    this.#wake()
  }

  #wake(): void {
    for (const each of this.#waiting) each()
  }

  /** Resolves to the first matching message. */
  async waitForMessage(fits: (message: Message) => boolean): Promise<Message> {
    let found = this.messages.find(fits)
    while (found === undefined) {
      assert.equal(this.#process.exitCode ?? this.#process.signalCode, null, `it has ended: ${this.#direct}`)
      await this.#waitForChange()
      found = this.messages.find(fits)
    }
    return found
  }

  async untilDirect(text: string): Promise<void> {
    while (!this.#direct.includes(text)) await this.#waitForChange()
  }

  #waitForChange(): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        this.#waiting.delete(wake)
        resolve()
      }
      this.#waiting.add(wake)
    })
  }

  /** Sends a message, and returns the number of its task. */
  send(kind: number, content: unknown, task: number = ++this.#last): number {
    const frames: Uint8Array[] = []
    const body = JSON.stringify(encode(content, frames))
    for (const piece of pack({ kind, task, body, frames })) this.#tasks.write(piece)
    return task
  }

  /** Resolves to the reply for a task. */
  async waitForReply(task: number): Promise<Message> {
    const isAnswer = [KIND.VALUE, KIND.VALUES, KIND.ERROR, KIND.DROPPED] as number[]
    return this.waitForMessage((message) => message.task === task && isAnswer.includes(message.kind))
  }

  async #waitForValue(task: number): Promise<unknown> {
    const { kind, value } = await this.waitForReply(task)
    if (kind === KIND.ERROR) throw Object.assign(new Error(), value as ErrorBody)
    assert.notEqual(kind, KIND.DROPPED)
    return value
  }

  call(name: string, ...args: unknown[]): Promise<unknown> {
    return this.#waitForValue(this.send(KIND.CALL, [name, ...args]))
  }

  evaluate(code: string, values: object | null = null): Promise<unknown> {
    return this.call('evaluate', code, values)
  }

  execute(code: string, values: object | null = null): Promise<unknown> {
    return this.call('execute', code, values)
  }

  define(definition: object): number {
    return this.send(KIND.DEFINE, definition)
  }

  run(source: string | number, ...args: unknown[]): Promise<unknown> {
    const known = typeof source === 'number' ? source : this.define({ kind: 'python', code: source })
    return this.#waitForValue(this.send(KIND.RUN, [known, args]))
  }

  list(source: string, items: readonly unknown[]): Promise<unknown> {
    return this.#waitForValue(this.send(KIND.LIST, [this.define({ kind: 'python', code: source }), [items]]))
  }

  /** Cancels or interrupts a task. */
  control(kind: number, task: number): void {
    this.#control.write(new Uint8Array(new Float64Array([kind, task]).buffer))
  }

  /** The text that a task has printed. */
  getOutput(task?: number): string {
    return this.messages
      .filter((message) => message.kind === KIND.OUTPUT && (task === undefined || message.task === task))
      .map(({ value }) => (value as [string, string])[1])
      .join('')
  }

  /** Closes the connection, and returns the exit status. */
  async close(): Promise<number | null> {
    if (this.#process.exitCode !== null || this.#process.signalCode !== null) return this.#process.exitCode
    const ended = once(this.#process, 'exit')
    this.#tasks.destroy()
    this.#control.destroy()
    await ended
    return this.#process.exitCode
  }
}

/** Returns a factory for engines that are closed after each test. */
export function usePythonEngines(): (options?: PythonOptions) => Promise<PythonEngine> {
  let started: PythonEngine[] = []
  afterEach(async () => {
    await Promise.all(started.map((each) => each.close()))
    started = []
  })
  return async (options) => {
    const engine = await PythonEngine.start(options)
    started.push(engine)
    return engine
  }
}
