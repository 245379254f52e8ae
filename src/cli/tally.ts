import { readFileSync } from 'node:fs'
import { interruption } from './ending.ts'

/** The totals of transferred messages and bytes. */
export interface Totals {
  messages: number
  bytes: number
}

/** Counts messages and bytes, and can show the progress on a terminal once a second. */
export class ProgressCounter implements Totals {
  messages = 0
  bytes = 0
  readonly #start = performance.now()
  #timer: NodeJS.Timeout | null = null
  #isShown = false

  add(frames: readonly Uint8Array[]): void {
    this.messages++
    for (const { length } of frames) this.bytes += length
  }

  /**
   * Starts showing progress if stderr is a terminal. Does nothing if `dataStream` is a terminal too, because
   * progress and data would mix. If `count` is given, its totals are shown instead of this counter's own.
   */
  show(dataStream: { isTTY?: boolean }, quiet: boolean | undefined, count?: () => Totals): void {
    if (quiet || dataStream.isTTY || !process.stderr.isTTY) return
    this.#timer = setInterval(() => this.#draw(count?.() ?? this), 1000)
    this.#timer.unref()
    interruption.addEventListener('abort', () => this.hide(), { once: true })
  }

  /** Stops showing progress and erases the line. */
  hide(): void {
    if (this.#timer !== null) clearInterval(this.#timer)
    if (this.#isShown) process.stderr.write(`\r\x1b[K`)
    this.#isShown = false
  }

  #draw({ messages, bytes }: Totals): void {
    if (isInBackground()) return
    const seconds = (performance.now() - this.#start) / 1000
    const parts = [
      `${messages} messages`,
      `${(bytes / 1e6).toFixed(1)} MB`,
      `${Math.round(messages / seconds)} messages/s`,
    ]
    process.stderr.write(`\r\x1b[K${parts.join(', ')}`)
    this.#isShown = true
  }
}

/**
 * Whether the process is a background job (`czmq … &`). Progress output from such a job would disturb the
 * user's typing. Always false on systems other than Linux.
 */
function isInBackground(): boolean {
  try {
    // The fields after the name: state, parent, process group, session, terminal, foreground process group
    const [, , group, , , foreground] =
      readFileSync('/proc/self/stat', 'latin1').split(') ').at(-1)?.split(' ') ?? []
    return Number(foreground) > 0 && group !== foreground
  } catch {
    return false
  }
}
