import type { Worker } from './crew.ts'
import { describeError, type Problem, readParts } from './files.ts'
import type { Part } from './messages.ts'

const PART_BYTES = 256 * 1024

/** Reads files and pushes them to the workers, part by part. */
export class Ventilator {
  /** Files that could not be read. */
  readonly problems: Problem[] = []
  readonly #folder: string
  readonly #paths: Buffer[]
  /** The unassigned files, as a stack. */
  readonly #waiting: number[]

  constructor(folder: string, paths: Buffer[]) {
    this.#folder = folder
    this.#paths = paths
    this.#waiting = paths.map((_, file) => file).reverse()
  }

  /** Pushes all files. The unfinished files of a lost worker are reassigned while any worker remains. */
  async distribute(workers: Worker[]): Promise<void> {
    let alive = workers
    while (this.#waiting.length > 0 && alive.length > 0) {
      await Promise.all(alive.map(async (worker) => this.#supply(worker)))
      alive = workers.filter(({ lossReason }) => lossReason === null)
    }
  }

  /** Feeds one worker until no files remain and it is idle, or until it is lost. */
  async #supply(worker: Worker): Promise<void> {
    try {
      for (const part of this.#partsFor(worker)) await worker.push(part)
      await worker.whenIdle()
    } catch (error) {
      if (worker.lossReason === null) throw error
      this.#waiting.push(...worker.files)
      worker.files.clear()
    }
  }

  /** Assigns files to the worker and yields their parts. Each part reuses the buffer of the previous one. */
  *#partsFor(worker: Worker): Generator<Part> {
    const buffer = Buffer.allocUnsafeSlow(PART_BYTES)
    for (let file = this.#waiting.pop(); file !== undefined; file = this.#waiting.pop()) {
      const path = this.#paths[file] ?? Buffer.alloc(0)
      worker.files.add(file)
      try {
        for (const part of readParts(this.#folder, path, buffer)) yield { file, ...part }
      } catch (error) {
        worker.files.delete(file)
        this.problems.push({ path, reason: describeError(error) })
      }
    }
  }
}
