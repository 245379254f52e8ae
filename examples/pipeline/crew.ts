import { type ChildProcess, spawn } from 'node:child_process'
import { EventEmitter, once } from 'node:events'
import { join } from 'node:path'
import { Push } from 'czmq'
import { END, encodePart, type Part } from './messages.ts'

const WORKER_PROGRAM = join(import.meta.dirname, 'worker.ts')
/** How long a worker may take to exit before it is killed. */
const EXIT_TIMEOUT_MS = 10_000
/**
 * The limit of unanswered messages per worker: enough to keep it busy, but few enough to share the work
 * fairly.
 */
const MAX_IN_FLIGHT = 8

/** The main process's handle for a worker process. */
export class Worker extends EventEmitter<{ answer: [] }> {
  readonly number: number
  readonly process: ChildProcess
  /** The files that the worker has been given but has not finished. */
  readonly files = new Set<number>()
  /** The totals of the files that the worker has finished. */
  readonly done = { files: 0, bytes: 0 }
  /** The socket that pushes file parts to the worker. */
  readonly #jobs: Push
  /** The number of replies outstanding. It starts at 1, for the worker's `ready` message. */
  #unanswered = 1
  readonly #loss = new AbortController()

  constructor(number: number, process: ChildProcess, jobs: Push) {
    super()
    this.number = number
    this.process = process
    this.#jobs = jobs
    process.once('error', (error) => this.lose(`could not be started: ${error.message}`))
    process.once('exit', (code, signal) =>
      this.lose(signal ? `was ended by ${signal}` : `ended with exit code ${code}`),
    )
  }

  /** The reason why the worker was lost, or `null` while it is alive. */
  get lossReason(): string | null {
    return this.#loss.signal.aborted ? String(this.#loss.signal.reason) : null
  }

  /** Kills the worker and marks it as lost. Only the first reason is kept. */
  lose(reason: string): void {
    this.#loss.abort(reason)
    this.process.kill('SIGKILL')
    this.#jobs.close()
  }

  get owesAnswers(): boolean {
    return this.#unanswered > 0
  }

  recordAnswer(): void {
    this.#unanswered--
    this.emit('answer')
  }

  /** Pushes a part once the worker has capacity for it. Rejects if the worker is lost. */
  async push(part: Part): Promise<void> {
    await this.#waitForBacklog(MAX_IN_FLIGHT - 1)
    await this.#jobs.send(encodePart(part), { signal: this.#loss.signal })
    this.#unanswered++
  }

  /** Resolves when no replies are outstanding. Rejects if the worker is lost. */
  async whenIdle(): Promise<void> {
    await this.#waitForBacklog(0)
  }

  async #waitForBacklog(max: number): Promise<void> {
    while (this.#unanswered > max) await once(this, 'answer', { signal: this.#loss.signal })
  }

  /** Sends the end message, and resolves when the worker has exited. */
  async stop(): Promise<void> {
    const end = once(this.process.removeAllListeners('exit'), 'exit')
    const killTimer = setTimeout(() => this.process.kill('SIGKILL'), EXIT_TIMEOUT_MS)
    this.#jobs.trySend(END)
    await end
    clearTimeout(killTimer)
    this.#jobs.close()
  }
}

/** Starts the workers, which are killed when this process exits. */
export async function startWorkers(size: number, resultsEndpoint: string): Promise<Worker[]> {
  const numbers = Array.from({ length: size }, (_, index) => index + 1)
  const workers = await Promise.all(numbers.map(async (number) => startWorker(number, resultsEndpoint)))
  process.once('exit', () => {
    for (const { process } of workers) process.kill('SIGKILL')
  })
  return workers
}

/** Starts a worker with its own PUSH socket, so that its files are known if it dies. */
async function startWorker(number: number, resultsEndpoint: string): Promise<Worker> {
  // No linger, so that messages for a lost worker cannot keep this process alive
  const jobs = new Push({ linger: 0 })
  const jobsEndpoint = await jobs.bind('tcp://127.0.0.1:*')
  const args = [String(number), String(process.pid), jobsEndpoint, resultsEndpoint]
  const child = spawn(process.execPath, [...process.execArgv, WORKER_PROGRAM, ...args], {
    stdio: ['ignore', 'ignore', 'inherit'],
  })
  return new Worker(number, child, jobs)
}
