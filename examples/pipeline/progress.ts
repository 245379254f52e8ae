import type { WriteStream } from 'node:tty'

/** The minimum time between progress updates. */
const UPDATE_INTERVAL_MS = 50
const CLEAR_LINE = '\r\x1b[K'

/** Prints a heading and, on a terminal, a progress line. */
export class Progress {
  readonly #stream: Pick<WriteStream, 'write' | 'isTTY'>
  readonly #files: number
  #lastUpdate = 0

  constructor(stream: Pick<WriteStream, 'write' | 'isTTY'>, files: number) {
    this.#stream = stream
    this.#files = files
  }

  begin({ folder, workers }: { folder: string; workers: number }): void {
    this.#stream.write(
      `Hashing ${pluralize(this.#files, 'file')} of ${folder} with ${pluralize(workers, 'worker')}\n`,
    )
  }

  show(finished: number): void {
    const now = performance.now()
    if (!this.#stream.isTTY || now - this.#lastUpdate < UPDATE_INTERVAL_MS) return
    this.#lastUpdate = now
    const percent = Math.floor((100 * finished) / this.#files)
    this.#stream.write(`${CLEAR_LINE}${finished} of ${this.#files} files, ${percent} %`)
  }

  end(): void {
    if (this.#stream.isTTY && this.#lastUpdate > 0) this.#stream.write(CLEAR_LINE)
    this.#lastUpdate = 0
  }
}

function pluralize(number: number, noun: string): string {
  return number === 1 ? `1 ${noun}` : `${number} ${noun}s`
}
