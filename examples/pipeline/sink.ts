import { Pull } from 'czmq'
import type { Worker } from './crew.ts'
import { type Answer, decodeAnswer, type Result } from './messages.ts'

/** Collects the replies of all workers. */
export class Sink {
  /** The results by file index, with a hole for each unfinished file. */
  readonly results: Result[] = []
  /** The number of finished files. */
  finished = 0
  readonly #socket = new Pull()

  /** Binds the socket, and returns the endpoint for the workers. */
  async bind(): Promise<string> {
    return this.#socket.bind('tcp://127.0.0.1:*')
  }

  /** Records replies until the sink is closed, and calls `onAnswer` after each. */
  async collect(workers: Worker[], onAnswer: () => void): Promise<void> {
    for await (const message of this.#socket) {
      const answer = decodeAnswer(message)
      const worker = answer && workers[answer.worker - 1]
      if (worker) this.#record(worker, answer)
      onAnswer()
    }
  }

  close(): void {
    this.#socket.close()
  }

  #record(worker: Worker, answer: Answer): void {
    worker.recordAnswer()
    // Ignore a late result from a lost worker, whose files have been reassigned
    if (answer.kind !== 'done' || !worker.files.delete(answer.result.file)) return
    this.results[answer.result.file] = answer.result
    this.finished++
    worker.done.files++
    worker.done.bytes += answer.result.bytes
  }
}
